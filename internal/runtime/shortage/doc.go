// Package shortage counts the replicas of a node that cannot catch up for lack of disk space.
//
// The hosts of package replica report to a [Gauge], and the broker and the library read it for
// their alerts. The storage embeds the gauge under an unexported alias, and so gains no exported
// name.
package shortage
