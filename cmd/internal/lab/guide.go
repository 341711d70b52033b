//go:build linux

package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
)

// operateGuide has the commands that the scenarios kubernetes and tls-move run.
const operateGuide = "docs/broker/deploy.md"

// labFence begins the blocks that only the lab runs.
const labFence = "console in=lab"

// readBlocks returns the blocks with a fence in the section of a page that has a heading.
func readBlocks(page, heading, fence string) (blocks []string, err error) {
	text, err := os.ReadFile(page)
	_, section, _ := strings.Cut(string(text), "\n"+heading+"\n")
	for level := 2; level <= strings.Count(heading, "#"); level++ {
		section, _, _ = strings.Cut(section, "\n"+strings.Repeat("#", level)+" ")
	}
	block := regexp.MustCompile("(?s)```" + fence + "\n(.*?)```")
	for _, found := range block.FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, found[1])
	}
	return blocks, err
}

// blocksOf is readBlocks for the guide. It ends the trial unless there are so many.
func (c *cluster) blocksOf(heading, fence string, count int) []string {
	blocks, err := readBlocks(operateGuide, heading, fence)
	c.must(err)
	if len(blocks) != count {
		c.must(fmt.Errorf("%q in %s has %d blocks of the kind %q, expected %d", heading, operateGuide,
			len(blocks), fence, count))
	}
	return blocks
}
