package sim

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/verdict/coverage"
)

// UncommonSeeds is the number of seeds from which a range must contain every expected event.
const UncommonSeeds = 500

// RequiredOf returns a copy of a table that expects only what a range of so many seeds must
// contain. About 5 % of the seeds stop a commit walk at a body with another checksum.
func RequiredOf(table coverage.Table, seeds uint64) coverage.Table {
	table = slices.Clone(table)
	for i, row := range table {
		if seeds < UncommonSeeds && row.Name == vsr.StopChecksumMismatch.String() {
			table[i].Expected = false
		}
	}
	return table
}
