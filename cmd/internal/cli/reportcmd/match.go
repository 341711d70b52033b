package reportcmd

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// mismatches returns nothing if the shards are exactly those of one run. Otherwise it returns
// a failed check that says why not, followed by the failures that the shards report.
func mismatches(shards []shard) []runner.Check {
	first := shards[0]
	index, err := mismatch(shards)
	if err == nil {
		return nil
	}
	again := fmt.Sprintf("%s --shard %d/%d --json", first.Whole.Command, index, first.Shard.Count)
	checks := []runner.Check{runner.Errored("report/shards", "merge", again, err)}
	failed := func(c runner.Check) bool { return c.Status == runner.Failed }
	for _, s := range shards {
		checks = append(checks, lists.Filter(s.Checks, failed)...)
	}
	return checks
}

// mismatch returns the first problem, and the index of a shard that it concerns.
func mismatch(shards []shard) (index int, err error) {
	first, files := shards[0], map[int]string{}
	modules := map[string]string{}
	reference := first // It becomes the first shard that has recorded its files.
	for _, s := range shards {
		index = min(s.Shard.Index, first.Shard.Count)
		for _, field := range [][3]string{
			{"command line", s.Whole.Command, first.Whole.Command},
			{"number of shards", strconv.Itoa(s.Shard.Count), strconv.Itoa(first.Shard.Count)},
			{"build (SHA-256 of the executable)", s.Whole.Build, first.Whole.Build},
			{
				"list of jobs (does only one machine have the source tree?)", s.Whole.Plan,
				first.Whole.Plan,
			},
		} {
			if field[1] != field[2] {
				return index, fmt.Errorf("shard %s in %s has another %s: found %q, but %s has %q",
					s.Shard, s.file, field[0], field[1], first.file, field[2])
			}
		}
		if other, repeated := files[index]; repeated {
			return index, fmt.Errorf("shard %s is repeated, in %s and in %s; keep one", s.Shard,
				other, s.file)
		}
		files[index] = s.file
		if len(reference.Whole.Files) == 0 {
			reference = s
		}
		if err := compareFiles(s, reference); err != nil {
			return index, err
		}
		if s.Spec == nil {
			continue
		}
		for module, hash := range s.Spec.Modules {
			if other, known := modules[module]; known && other != hash {
				return index, fmt.Errorf("shard %s in %s checked another version of module %s",
					s.Shard, s.file, module)
			}
			modules[module] = hash
		}
	}
	var missing []string
	for i := first.Shard.Count; i >= 1; i-- {
		if _, found := files[i]; !found {
			index, missing = i, append([]string{strconv.Itoa(i)}, missing...)
		}
	}
	if len(missing) > 0 {
		return index, fmt.Errorf("found %d of %d shards; missing: %s", len(files),
			first.Shard.Count, strings.Join(missing, ", "))
	}
	return 0, nil
}

// compareFiles returns an error unless two shards have read the same modules and cfgs. A cfg that
// only one of them has shifts the shares, so that no shard may check some other cfg.
func compareFiles(s, other shard) error {
	own, others := s.Whole.Files, other.Whole.Files
	if len(own) == 0 {
		return nil
	}
	const remedy = "give all shards the same files"
	for _, path := range slices.Sorted(maps.Keys(own)) {
		if others[path] == "" {
			return fmt.Errorf("shard %s in %s has read %s, which shard %s has not; %s", s.Shard, s.file,
				path, other.Shard, remedy)
		} else if others[path] != own[path] {
			return fmt.Errorf("shard %s in %s has read another version of %s than shard %s; %s", s.Shard,
				s.file, path, other.Shard, remedy)
		}
	}
	if len(others) > len(own) {
		return compareFiles(other, s)
	}
	return nil
}
