// Package groups is the deterministic part of a node's runtime. The broker and package replicate
// both run on it, in a real process (package process) and in the simulator.
//
// A [Node] hosts one replica of each [Group]. A group passes a request to its host or forwards it
// to the primary, and returns the reply (forward.go). [Group.Attempt] repeats a request until its
// outcome is known (ask.go). What a request means is decided by the group's [Service].
//
// One failure detector serves all groups (peers.go), and routes messages around a broken link
// (relay.go). Each group steers its view away from nodes that are down or shutting down, and
// towards its preferred node (steer.go). A [Schedule] ticks only the groups that are awake
// (schedule.go, sleep.go). The group [First] never sleeps, because its ticks drive the detector and
// the cluster clock (clock.go).
//
// The first group also orders the versions of the member list (members.go). Each group then moves
// to the new voters by itself (change.go).
//
// The package starts no goroutine, opens no socket and reads no clock. It gets all of these from
// its [Environment], and nothing depends on map order.
//
// # Invariants
//
//   - A directory that replaces a lost one stays marked until it holds the log of the first group
//     again. In a group that may have had a log on the lost disk, its replica joins no quorum until
//     it holds the log of a current view (R16). Mutant broker_replaced_is_fresh breaks this.
//   - A primary is awake while a backup that it can reach lags, and a backup is awake while it
//     suspects its primary's node (R24).
//   - A request is forwarded at most once.
//   - A caller is told that its request was not accepted only if no log can contain it (R18).
//     Mutant broker_retry_not_accepted breaks this.
package groups
