package scenario

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
)

// checksumPrefix begins the first line of a saved session. Many commands only print "ok", so the
// output alone does not show that one of them is missing or has changed.
const checksumPrefix = "# Saved by the playground. Checksum of the commands: "

// checksumLine returns the first line for a scenario.
func checksumLine(blocks []block) string {
	sum := crc32.NewIEEE()
	for _, b := range blocks {
		for _, c := range b.commands {
			fmt.Fprintln(sum, c)
		}
	}
	return fmt.Sprintf("%s%08x", checksumPrefix, sum.Sum32())
}

// save returns a scenario with its checksum and its output.
func save(text string) (string, error) {
	result, err := Run("scenario", text)
	if err != nil {
		return "", err
	}
	blocks, err := parse("", text)
	return checksumLine(blocks) + "\n" + result.Output, err
}

// compare returns where a scenario first differs from what it has recorded of itself, or "". One
// that was written by hand may have recorded nothing.
func compare(text string) (string, error) {
	blocks, err := parse("", text)
	if err != nil {
		return "", err
	}
	if slices.ContainsFunc(blocks, func(b block) bool { return len(b.expected) > 0 }) {
		result, err := Run("", text)
		if err != nil {
			return "", err
		}
		if !result.Passed() {
			return fmt.Sprintf("line %.400s", strings.TrimPrefix(result.Differences[0], ":")), nil
		}
	}
	want := checksumLine(blocks)
	for i, line := range strings.Split(text, "\n") {
		if strings.HasPrefix(line, checksumPrefix) && strings.TrimSpace(line) != want {
			return fmt.Sprintf("its commands have changed since it was saved; if you have edited "+
				"them, delete the checksum in line %d", i+1), nil
		}
	}
	return "", nil
}
