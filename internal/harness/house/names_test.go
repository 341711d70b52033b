package house

import (
	"testing"
)

func specCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	return map[string]ruleCase{
		"the model lacks an action": {
			edit(t, "model/vsr/action.go", "\tActionStallTruncate\n", ""),
			"spec/VSR.tla:1: actions: Next takes StallTruncate, which model/vsr does not name",
		},
		"the model has an action too many": {
			edit(t, "model/vsr/action.go", "\tactionEnd\n", "\tActionExtra\n"),
			"model/vsr/action.go:9: actions: Extra is not an action of Next in spec/VSR.tla",
		},
		"the trace format lacks an action in its list": {
			edit(t, "traces/action.go", "Request, ActionStallTruncate}", "Request}"),
			"spec/VSR.tla:1: actions: Next takes StallTruncate, which traces: Actions() does not",
		},
		"the trace format has a constant with another name": {
			edit(t, "traces/action.go", `= "StallTruncate"`, `= "Stalled"`),
			`spec/VSR.tla:1: actions: Next takes StallTruncate, which traces: Actions() does not`,
		},
		"the core emits an action that is none": {
			edit(t, "impl/vsr/replica.go", "type R", "const ActionX Action = \"X\"\n\ntype R"),
			"impl/vsr/replica.go:9: actions: X is not an action of Next",
		},
		"an action names a function that does not exist": {
			edit(t, "spec/Normal.tla", "Replica.onRequest", "Replica.onAsk"),
			"spec/Normal.tla:4: spec-pointers: ClientRequest names impl/vsr Replica.onAsk, which",
		},
		"an action names a package that does not exist": {
			edit(t, "spec/Normal.tla", "impl/vsr has none", "impl/core has none"),
			"spec/Normal.tla:9: spec-pointers: StallTruncate names the package impl/core",
		},
		"an action names no Go code": {
			edit(t, "spec/Normal.tla", "Go: ", "See "),
			"spec/Normal.tla:4: spec-pointers: ClientRequest names no Go code",
		},
		"an invariant without a mutant": {
			edit(t, "spec/VSR.tla", "Mutant narrow breaks it.", "Mutant broad breaks it."),
			"spec/VSR.tla:13: invariants: the comment of Agreement names no mutant",
		},
		"an excuse without a reason in the spec": {
			edit(t, "spec/VSR.tla", "No mutant breaks it: it guards", "No mutant. It guards"),
			"spec/VSR.tla:16: invariants: the comment of TypeOK names no mutant",
		},
		"a mutant and an excuse": {
			edit(t, "spec/manifest/VSR.json", `"VSR.Order"`, `"VSR.Agreement": "well", "VSR.Order"`),
			"spec/VSR.tla:13: invariants: Agreement names a mutant and says why there is none",
		},
		"an invariant that is not defined": {
			edit(t, "spec/cfg/VSR/ci.cfg", "  Order", "  Order Lost"),
			"spec/VSR.tla:1: invariants: a cfg lists Lost, which is not defined",
		},
		"no manifest": {
			without(t, "spec/manifest/PartitionLog.json"),
			"spec/manifest/PartitionLog.json:1: invariants: does not exist",
		},
		"a mutant without a cfg": {
			without(t, "spec/cfg/VSR/bug-ack_early.cfg"),
			"spec/VSR.tla:5: mutants: mutant ack_early has no cfg, expected spec/cfg/VSR/*bug-ack",
		},
		"a cfg of no mutant": {
			with(t, "spec/cfg/VSR/bug-broad-synced.cfg", "Bugs = {\"broad\"}\n"),
			"spec/cfg/VSR/bug-broad-synced.cfg:1: mutants: broad is not a member of BugNames",
		},
		"a cfg that does not switch its mutant on": {
			edit(t, "spec/cfg/VSR/bug-narrow.cfg", `{"narrow"}`, `{}`),
			"spec/cfg/VSR/bug-narrow.cfg:1: mutants: does not switch on narrow",
		},
	}
}

func tableCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	row := "| ask | 4.1 | R1 | `ClientRequest` | `vsr.ClientRequest` | `Replica.onRequest` " +
		"| `ClientRequest` | - (no Core) |\n"
	change := func(old, replacement string) map[string]string {
		return edit(t, tablePath, old, replacement)
	}
	return map[string]ruleCase{
		"no table": {
			change("TLA+ action", "action"),
			tablePath + ":1: trace-table: has no table with the columns step | VRR",
		},
		"a column is missing": {
			change("| VRR |", "| paper |"),
			tablePath + `:5: trace-table: the table has no column "VRR"`,
		},
		"an action without a row": {
			change(row, ""),
			tablePath + ":5: trace-table: ClientRequest has no row",
		},
		"an action with two rows": {
			change(row, row+row),
			tablePath + ":8: trace-table: ClientRequest has a second row",
		},
		"a row of no action": {
			change(row, row+"| x | 1 | R1 | Gone | - (none) | - (none) | - (none) | - (none) |\n"),
			tablePath + ":8: trace-table: Gone is not an action of Next",
		},
		"a row of too few cells": {
			change(row, row+"| x | 1 |\n"),
			tablePath + ":8: trace-table: the row has 2 cells, expected 8",
		},
		"a model function that does not exist": {
			change("`vsr.ClientRequest`", "`vsr.Ask`"),
			tablePath + `:7: trace-table: Ask in the column "model function" does not exist`,
		},
		"a core handler that does not exist": {
			change("`Replica.onRequest`", "`Replica.onRequest`, `Replica.onAsk`"),
			tablePath + `:7: trace-table: Replica.onAsk in the column "core handler" does`,
		},
		"a trace action of another row": {
			change("| `ClientRequest` | - (no", "| `StallTruncate` | - (no"),
			tablePath + `:7: trace-table: StallTruncate in the column "trace action" does`,
		},
		"an action of Core that does not exist": {
			change("- (no Core)", "`Ask`"),
			tablePath + `:7: trace-table: Ask in the column "action of Core" does`,
		},
		"a dash without a reason": {
			change("- (mutants only)", "-"),
			tablePath + `:8: trace-table: the column "core handler" names nothing`,
		},
		"an empty cell": {
			change("| R6 |", "| |"),
			tablePath + `:8: trace-table: the column "rule" of StallTruncate is empty`,
		},
	}
}

func ruleMapCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	return map[string]ruleCase{
		"a rule without a test": {
			edit(t, rulesPath, "- Test:", "- See:"),
			rulesPath + `:3: rule-map: R1 has no line "- Test: "`,
		},
		"an action that has moved to another module": {
			edit(t, rulesPath, "spec/Normal.tla", "spec/VSR.tla"),
			rulesPath + ":5: rule-map: R1: spec/VSR.tla does not define ClientRequest",
		},
		"an entry with neither link nor reason": {
			edit(t, rulesPath, "none, because asking is always safe", "none"),
			rulesPath + ":6: rule-map: R1: Property leads nowhere",
		},
		"a function that has moved to another file": {
			edit(t, rulesPath, "vsr/replica.go", "vsr/doc.go"),
			rulesPath + ":8: rule-map: R1: impl/vsr/doc.go does not define Replica.onRequest",
		},
		"a rule with a mutant that does not exist": {
			edit(t, rulesPath, "ack_early", "ack_late"),
			rulesPath + ":10: rule-map: R1: ack_late is no mutant",
		},
	}
}
