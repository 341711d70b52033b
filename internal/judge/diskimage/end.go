package diskimage

import (
	"path"
	"slices"
)

// The functions of this file describe what lies beyond the log that a boot can read without a gap.

// legible returns the batches before the first unreadable one.
func legible(fates []Fate) []Fate {
	if i := slices.IndexFunc(fates, func(f Fate) bool { return !f.Health.Legible() }); i >= 0 {
		return fates[:i]
	}
	return fates
}

// IsCutAtTheEnd reports whether a file has no room for a sector where that log ends.
func IsCutAtTheEnd(m Image, fates []Fate) bool {
	if read := len(legible(fates)); read < len(fates) {
		return len(m[fates[read].File]) < fates[read].offset+SectorBytes
	}
	return len(fates[len(fates)-1].behind(m)) < SectorBytes
}

// HasStraySector reports whether the WAL's files have a sector of a live batch outside that log.
func HasStraySector(m Image, fates []Fate) bool {
	written := map[string]bool{}
	for _, f := range fates {
		for sector := range slices.Chunk(f.bytes, SectorBytes) {
			written[string(sector)] = !IsZero(sector)
		}
	}
	used := map[string]int{} // The bytes that the log takes in each file.
	for _, f := range legible(fates) {
		used[f.File] = f.offset + len(f.bytes)
	}
	for name, file := range m {
		for sector := range slices.Chunk(file[used[name]:], SectorBytes) {
			if path.Ext(name) == ExtLive && written[string(sector)] {
				return true
			}
		}
	}
	return false
}
