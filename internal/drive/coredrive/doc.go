// Package coredrive plays the runs of spec/CoreRuns.tla on production cores.
//
// The validator (package corecheck) judges the steps that the code has chosen, so it cannot notice
// a step that the code fails to take. Here Core chooses. For each step of a run, a search looks for
// inputs with which the cores take it: messages, timers and the completions of their disks. The
// validator judges every input that the search tries.
//
//   - The cores must follow a correct run to its end.
//   - They must follow the run of a mutant up to its bad step, and must refuse that step.
//   - A core with the built-in defect of that mutant must be rejected. That shows that the search
//     has offered the input which the correct core refuses.
//
// The cores have the server's options, the pre-vote and seals, whatever the cfg of the run says.
//
// play.go chooses among the behaviours of a run, search.go finds the inputs for one step, and
// world.go tries an input on a fork of the cluster. runs.go lists what certain runs must show, and
// the runs that the cores cannot follow. verdict.go and job.go judge a play, and report it.
//
// # Limits
//
// A run leaves choices open, such as the log that a boot finds, and the cores need to follow only
// one of its behaviours. The search is greedy, so it can miss inputs that exist. For a mutant
// without a built-in defect, a refusal may therefore mean only that it found none.
package coredrive
