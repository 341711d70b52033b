// Package groups is the deterministic part of a node's runtime. The broker and package replicate
// both run on it, in a real process (package process) and in the simulator.
//
// A [Node] has one replica of each [Group], which is one replicated log. A host (package replica)
// runs that replica. A group passes a request to its host or forwards it to the primary, and
// returns the reply (forward.go). A [Submission] repeats a request until its outcome is known, and
// [Group.Ask] waits for that outcome. The group's [Service] interprets the requests.
//
// One failure detector serves all groups (peers.go), and routes messages around a broken link
// (relay.go). Each group steers its view away from nodes that are down or shutting down, and
// towards its preferred node (steer.go). A [Schedule] ticks only the groups that are awake
// (schedule.go, sleep.go). The group [First], which has the broker's metadata, never sleeps,
// because its ticks drive the detector and the cluster clock (clock.go).
//
// The package starts no goroutine, opens no socket and reads no clock. It gets all of these from
// its [Environment], and nothing depends on map order.
//
// # Invariants
//
//   - A directory that replaces a lost one stays marked as such until it holds the first group's
//     log. In a group that may have had a log on the lost disk, its replica joins no quorum until
//     it holds the log of a current view (R16). Mutant broker_replaced_is_fresh breaks this.
//   - A node holds its groups until it has heard its peers (ages.go). If its directory is an old
//     copy, each replica distrusts its log, and takes its view from the other voters (R40;
//     old_copy.go, recall.go, strangers.go).
//   - A primary is awake while a backup that it can reach lags, and a backup is awake while it
//     suspects its primary's node (R24).
//   - A request is forwarded at most once.
//   - A caller is told that its request was not accepted only if no log can contain it (R18).
//     Mutant broker_retry_not_accepted breaks this.
//
// # Sleep and failover
//
// Each of the broker's partitions is a group. An idle one gets no ticks and sends no heartbeats. A
// backup whose state has not changed for 200 ms reports its commit number, and sleeps if the
// primary confirms it. The primary sleeps once it has confirmed that number to each backup that it
// can reach. Any message or request wakes a replica.
//
// A shard, which is one event loop of the node, may have many awake partitions. It then gives each
// its ticks in batches of up to 100 ms. A partition gets every tick at once while it changes its
// view or its members, and on a backup at which a consumer waits for messages.
//
// The view change skips a view whose primary is on a node that the detector rules out. A request
// that waits at another node is sent again as soon as the new view starts. A node without a quorum
// ends its waiting requests at once, so that their clients move. A node that reaches a quorum but
// not a group's primary, as in a chain of links, ends the requests to that group after about 3 s.
// If that is the metadata group, it also ends the requests to partitions that need newer metadata.
//
// The n voters take turns as primary, in the order of their node numbers. Group g prefers the voter
// at place (g - 1) mod n in that order, and moves its primary there by ordinary view changes: at
// its creation, and after each minute in which no node has come or gone. A primary hands over only
// if both nodes are stable and the preferred replica is up to date, and only a few primaries do so
// at a time. The metadata group has no preferred node, except during a change of members.
//
// These times are for the default tick. A shorter tick does not lower the delays that the detector
// tolerates, 0.4 s for a silence and 0.2 s for a wait in a queue, because the noise of a busy
// machine would exceed them. At feature level 1 there is no pre-vote and no relay, and a heartbeat
// does not report whom its sender hears.
//
// # Changes of members
//
// No node directs a change, so a crash cannot leave a change half done. The metadata's log orders
// the versions of the member list (members.go), and each group then moves to the new voters by
// itself (change.go). Each node also stores the newest version in a file, and passes it to peers
// that have an older one. Those peers cannot rely on the log, because they might not know the
// voters of the metadata group itself.
//
//  1. An operator's request adds a learner, which does not vote yet, or names a voter that leaves.
//  2. A learner fetches eight groups at a time. Once it has caught up in all, it proposes the next
//     version, with an epoch in which it votes. An epoch is a range of views with one set of
//     voters.
//  3. The primary of each group prepares a no-op. If every new voter acknowledges that within a
//     second, the primary prepares the change. It waits half a second for the group's preferred
//     node, so that the preferred node can lead the first view. The cluster moves at most 14 groups
//     at a time. A group counts as moving until it has committed in the new epoch, or for 10 s.
//  4. A node that has seen a commit of the new epoch in every group proposes to retire the older
//     epochs. That version drops the nodes which only they needed.
//
// A group that is created meanwhile begins in the new epoch. A cluster adds an epoch with the same
// voters by itself when a group has used half of its epoch's views.
//
// # Keep upgrades working
//
// A cluster runs two releases during an upgrade, so a new message, operation or stored format needs
// a feature level. The table in docs/older-releases.md lists the levels. If the last of them is not
// released yet (that page also lists the releases), use that level. Otherwise raise LevelMax in
// groups/node.go, and in metadata/level.go for the broker or engine/levels.go for the library. Add
// a row to that table, and update the level in the commands and output of docs/broker/upgrade.md.
// Name the level with a constant, like failoverLevel in peers.go.
//
//   - A message between nodes: send it only if Node.Holds reports its level.
//   - A message between replicas: the core in impl/vsr does not know the level, so give it an input
//     that enables the message, like EnablePreVote. Declare the input in input.go, handle it in
//     Replica.dispatch, and add a method to Host. Call that method once from Group.Tick, when
//     Node.Holds reports the level. Add the core's new fields to key.go and to the list in
//     key_test.go.
//   - A new operation, which is a kind of request to a state machine: never change what a released
//     one does. Add another, and use it only once Levels.Enabled has reached its level. Add it to
//     the workloads of internal/sim/nodes.
//
// Two kinds of addition need no level. A message between two nodes that an older peer can do
// without may depend on the revision of the handshake instead, as those about ages do (package
// transport). A file that an older release can ignore goes into a folder named incoming (package
// datadir).
//
// # Feature levels (R25)
//
// A feature level is a set of operations, messages and stored formats. A node holds a level once it
// has pinned the level and shut out older builds (steps 2 and 3 below). Nodes use a level's
// operations only once the metadata log records that all nodes hold it. A node sends a level's
// messages once it holds the level itself, because it then has no contact with older builds. When a
// node executes the proposal of a level, it:
//
//  1. exits if its build lacks the level;
//  2. pins the level durably in its data directory, so that no older build starts there;
//  3. stops sending to peers whose handshake lacks the level, and refuses their connections;
//  4. and only then has the log record that it holds the level.
//
// Each step is needed. Without the log's record, an old build would skip an operation that the
// others execute. Without the pin, a node could be downgraded after the log has recorded that it
// holds the level. Without the check in the handshake, an old build could join on a replaced disk.
//
// The rule assumes that a node with a replaced disk pins the level again before it is downgraded,
// and before another disk is replaced.
package groups
