package scenario

import (
	"fmt"
	"hash/crc32"
	"strings"
)

// checksumPrefix begins the first line of a saved session. Many commands only print "ok", so the
// output alone does not show that one of them is missing or has changed.
const checksumPrefix = "# Saved by the playground. Checksum of the commands: "

// checksumLine returns the first line for a scenario.
func checksumLine(text string) (string, error) {
	blocks, err := parse("", text)
	sum := crc32.NewIEEE()
	for _, b := range blocks {
		for _, c := range b.commands {
			fmt.Fprintln(sum, c)
		}
	}
	return fmt.Sprintf("%s%08x", checksumPrefix, sum.Sum32()), err
}

// save returns a scenario with its checksum and its output.
func save(text string) (string, error) {
	result, err := Run("scenario", text)
	if err != nil {
		return "", err
	}
	first, err := checksumLine(text)
	return first + "\n" + result.Output, err
}

// compare returns where a scenario first differs from what it has recorded of itself, or "".
func compare(text string) (string, error) {
	result, err := Run("", text)
	if err != nil {
		return "", err
	}
	if !result.Passed() {
		return fmt.Sprintf("line %.400s", strings.TrimPrefix(result.Differences[0], ":")), nil
	}
	want, err := checksumLine(text)
	if strings.HasPrefix(text, checksumPrefix) && !strings.HasPrefix(text, want) {
		return "its commands have changed since it was saved; if you have edited them, delete the " +
			"checksum in line 1", err
	}
	return "", err
}
