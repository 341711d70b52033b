// Package admission decides whose member list a node believes (R31).
//
// A node takes a newer member list from its peers, because it may have missed a change while it was
// down. A machine of an earlier cluster with the same name and key also has a list, and often one
// with a higher version. A node that believed it would follow the wrong members, or stop as
// removed.
//
// Two nodes are of one cluster if their lists have the same identity. A node has no identity before
// its cluster is founded, below feature level 3, and on a disk that was just formatted. It then
// goes by the directories that the two nodes remember (package roster):
//
//   - If the node has admitted the peer's directory before, they are of one cluster.
//   - Otherwise neither may remember another directory in the other's place, and the newer list
//     must have both as members.
//   - A directory that has met a quorum may hold another cluster's log, so it takes no identity
//     from such a peer.
//   - A replacement is admitted in any place, so that test shows it nothing. It believes a list
//     only if enough voters hold that list to recover from ([Backed]). So does a node that joins.
//
// The package does no I/O of its own. Package transport calls it in each handshake.
//
// Source: R31; spec/MemberList.tla.
package admission
