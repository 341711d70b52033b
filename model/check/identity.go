package check

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/spec"
)

// releasedHashes lists, by module, the hashes that releases wrote into saved searches.
// Such a search stays valid although the module changes, because a released cfg keeps its
// state graph. The tests in cmd/tidy/compat enforce that promise.
var releasedHashes = map[string][]string{
	"VSR":              {"8d198b3def04bc27abad7eac6b9960299ea42254867f0b630bbea7e450966c9f"},
	"Refinement":       {"c3a6a12809918dc1c2e31e30bc76dd9d0c6bcc2f5a005a687c8cf037083a1d9d"},
	"AtomicViewChange": {"145f3e85803a6039567f8011d89048ad38bd72ef3df66b25f85f53e7013e353e"},
	"PartitionLog":     {"2471adf35daa2400ee65f16dfeb582c49e642d47b0aef178d86ef30ba41c39ab"},
	"Journal":          {"1be1f86560294bbf67cdb843703af5b077728e8e13e8fa4f9ba922ed70c351e3"},
	"JournalGroups":    {"1f6bee01f92e483aa0d9a36f3334d497ab0ea66c470af4d60e3fe20d32b9f060"},
	"Sessions":         {"5da2cdfd9df1dcabf847a7053c37a81841ec1e4b132ec92d7a861a8dcc268770"},
	"Transfer":         {"f1e80f507ca4bd7af249a0d991290b7a3726e8fbe01af7957763a22e81d51aef"},
	"Merge":            {"93db6df8d465a4e3d72cf27ce6eaa02feccc48d3a076bffe9579128f72780c7b"},
	"Reads":            {"686836fa3d9d85b9716cc5c92a1628ea574e6f4fd1233704965abaefe80557a1"},
	"Retention":        {"849abaddf2dc1beffdbc1ce46c89b05b12831181b3a29e7acdbbe8162314ecf9"},
	"LogSpace":         {"e8fca9545b22cafe4d5c56f698e17cde9ecf36b9cfb597742f4cea0d45be6ac6"},
	"ConsumerGroups":   {"8a1c9dac2aff1b69ca2fd906581e5e80bc2c740ae395da40d16c2fabf6f27cd3"},
}

var (
	savedIdentity = regexp.MustCompile(`^(.*), spec sha256 ([0-9a-f]+), constants (.*)$`)
	assignment    = regexp.MustCompile(`\w+ = (\{[^}]*\}|\S+)`)
)

// identity names what a saved search explored: the cfg, its mutants, the meaning of its
// module, and its constants.
func identity(cfg spec.Cfg, bug string) string {
	bugs := cfg.Bugs()
	if bug != "" {
		bugs = []string{bug}
	}
	return fmt.Sprintf("cfg %s of module %s, bugs {%s}, spec sha256 %s, constants %s", cfg.Name,
		cfg.Module, strings.Join(bugs, ", "), spec.MeaningSHA256(cfg.Module),
		strings.Join(strings.Fields(cfg.Config.Constants.String()), " "))
}

// isReleasedIdentity reports whether a release saved a search of cfg under that identity.
// The cfg may have gained constants since, as these switch off the newer behaviour.
func isReleasedIdentity(saved string, cfg spec.Cfg, bug string) bool {
	then := savedIdentity.FindStringSubmatch(saved)
	now := savedIdentity.FindStringSubmatch(identity(cfg, bug))
	if then == nil || now == nil || then[1] != now[1] ||
		!slices.Contains(releasedHashes[cfg.Module], then[2]) {
		return false
	}
	constants := assignment.FindAllString(now[3], -1)
	return !slices.ContainsFunc(assignment.FindAllString(then[3], -1), func(old string) bool {
		return !slices.Contains(constants, old)
	})
}
