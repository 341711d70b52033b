//go:build !linux

package main

import (
	"fmt"
	"os"
)

func main() {
	fmt.Println("SKIPPED: the lab needs the namespaces of Linux")
	os.Exit(3)
}
