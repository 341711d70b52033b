// Package sample is test support: it writes small logs in the format of Apache
// Iggy's simulator, so that the import and its checks can be tested or tried without a cluster.
//
// [Cluster] is a scripted, correct cluster, and [Defects] lists the violations that can be injected
// into its log. Equal scripts give equal lines, and a log without a defect breaks no rule.
package sample
