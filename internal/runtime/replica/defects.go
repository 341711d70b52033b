package replica

import "fmt"

// Defects is a set of built-in mutants: rules broken on purpose, so that a test can show that the
// checkers notice.
type Defects uint16

// The defects that a host and its storage can have.
const (
	// DefectReportBeforeFlush reports prepares and state records as stored before they are synced,
	// whatever the policy (R3, R2).
	DefectReportBeforeFlush Defects = 1 << iota
	// DefectExecuteTwice executes every seventh op a second time (R5).
	DefectExecuteTwice
	// DefectNoSessions executes duplicate requests too (R18).
	DefectNoSessions
	// DefectSessionsVolatile leaves the client table out of checkpoints (R18; iggy#3767).
	DefectSessionsVolatile
	// DefectLocalReads answers linearizable reads like local ones (R19).
	DefectLocalReads
)

var defectNames = []struct {
	defect Defects
	name   string
}{
	{DefectReportBeforeFlush, "report_before_flush"},
	{DefectExecuteTwice, "execute_twice"},
	{DefectNoSessions, "no_sessions"},
	{DefectSessionsVolatile, "sessions_volatile"},
	{DefectLocalReads, "local_reads"},
}

// Has reports whether a defect is switched on.
func (d Defects) Has(defect Defects) bool { return d&defect != 0 }

// DefectNames lists the names of all defects.
func DefectNames() []string {
	names := make([]string, len(defectNames))
	for i, d := range defectNames {
		names[i] = d.name
	}
	return names
}

// ParseDefect returns the defect with the given mutant name.
func ParseDefect(name string) (Defects, error) {
	for _, d := range defectNames {
		if d.name == name {
			return d.defect, nil
		}
	}
	return 0, fmt.Errorf("mutant %q: expected one of %v", name, DefectNames())
}
