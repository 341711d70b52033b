// Package coredrive plays runs of spec/Core.tla on real hosts. Each host has the server's boot,
// WAL and superblock, on a disk in memory. The validator (package corecheck) judges every event.
//
// The validator alone judges only the steps that the code has chosen. Here Core chooses. A [Step]
// is an action of Core with its choices, and cause.go has the inputs that make a host take each
// action. A Restart of Core says what the boot finds, so crash.go turns that report into a [Crash],
// and damage.go carries the crash out. After each adoption of a log the driver also boots a copy of
// the disk. Each run ends with a fair network, on which the hosts must execute every op.
//
// The steps come from three sources:
//
//   - A script (script.go) is a run of spec/CoreRuns.tla or a mutant's counterexample. The hosts
//     must follow a correct script to its end. They must follow that of a mutant up to its bad
//     step, and refuse that step. If the core has a built-in defect for the mutant, the script must
//     expose it.
//   - A walk (walk.go) takes each next step at random from those that Core enables.
//   - A stored run (the folder runs) is what [Shrink] makes of a failing walk or script. It stays
//     the same test when the weights of the walks or the code of the hosts change.
//
// In a walk or a stored run, a step that no host takes is no failure, because a harmless change of
// timing would then fail every stored run. The one exception is the repair of a body (R8). A stored
// run can therefore stop reaching its situation unnoticed, so each has a patch mutant in
// internal/verify/mutants that it must catch. A stored run is undecided if one of its faults
// strikes nothing, such as the corruption of an op that the disk lacks.
//
// # Format of a stored run
//
// Text behind a # is a comment. The first other line has the settings, and each further line has
// one step:
//
//	# A backup repairs a body, and finds it after a restart (R14).
//	run version=1 replicas=3
//	Request r0
//	BeginAdopt r1 view=1 op=1@0
//	Restart r1 marker corrupt_body=1@0
//
// The settings are the fields of [Run]: replicated, checkpoints, and voters=r0,r1 once for each
// epoch. Version 2 adds down=r1. That replica stops permanently after the last step, and the others
// must then execute a new write alone.
//
// A step has an action of Core, its replica, and its choices peer, view, op and votes. The name 2@1
// stands for op 2 of view 1, and the view 1.2 is view 2 of epoch 1. A Restart has the fields of its
// [Crash] instead, which "viewstamp trace play --help" lists.
//
// # Limits
//
// There is one group, and the hosts have the server's options and the highest feature level. No WAL
// file is released, no disk operation fails except for lack of space, no shutdown is clean, and no
// timeout ends a view. A walk has three voters, and no full disk. The node simulator has all of
// those, and finds more bugs.
//
// A script leaves choices open, such as the log that a boot finds, and the hosts need to follow
// only one of its behaviours. For a mutant without a built-in defect, a refusal may mean only that
// the driver lacks the deciding input.
package coredrive
