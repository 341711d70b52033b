//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// section is a part of the manual whose commands a scenario runs.
type section struct {
	// page is a path from the root of the source tree.
	page string
	// heading is the whole line of a heading of the second level.
	heading string
}

// kubernetesGuide is the page that the scenario kubernetes follows.
const kubernetesGuide = "docs/broker/kubernetes.md"

// The sections that the scenarios kubernetes and tls-move follow.
var (
	installSection = section{kubernetesGuide, "## Install"}
	scaleSection   = section{kubernetesGuide, "## Scale"}
	setUpSection   = section{"docs/broker/deploy.md", "## Set up the nodes"}
	moveSection    = section{"docs/broker/security.md", "## Move clients to TLS"}
	renewSection   = section{"docs/broker/security.md", "## Renew certificates"}
)

// labFence begins the blocks that only the lab runs.
const labFence = "console in=lab"

// readBlocks returns the section's blocks that have a fence, from the source tree at root.
func (s section) readBlocks(root, fence string) (blocks []string, err error) {
	page, err := os.ReadFile(filepath.Join(root, s.page))
	_, text, _ := strings.Cut(string(page), "\n"+s.heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	block := regexp.MustCompile("(?s)```" + fence + "\n(.*?)```")
	for _, found := range block.FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, found[1])
	}
	return blocks, err
}

// blocksOf returns a section's blocks that have a fence. It ends the trial on another count.
func (c *cluster) blocksOf(s section, fence string, count int) []string {
	blocks, err := s.readBlocks(".", fence)
	c.must(err)
	if len(blocks) != count {
		c.must(fmt.Errorf("%q in %s has %d blocks of the kind %q, expected %d", s.heading, s.page,
			len(blocks), fence, count))
	}
	return blocks
}
