// Package mergedrive is a differential test of the merge in a view change (R12, R15).
// It gives the same votes to the production core ([vsr.Votes.Decide]) and to the model of
// MergeVote.tla ([merge.Rules.Decide]). Both must return the same outcome, log, commit number and
// open ops.
package mergedrive
