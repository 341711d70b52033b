// Package roster decides which data directory may act as a replica (R29).
//
// The protocol assumes that a replica either keeps its disk or knows that it has lost it. A blank
// directory that was formatted as new breaks that assumption, and so does an old directory that
// returns after its replacement. Each directory therefore has a random identifier and a generation,
// and remembers those of its peers. Two nodes exchange a [Card] before any message, and a node
// admits another directory for a peer only if its generation is higher.
//
// Only a directory that was formatted as a replacement raises its generation, and only until a
// view-change quorum of voters has recorded it. It cannot adopt a log before then (R16).
//
// A copy of a member's configuration on an empty machine looks like a replacement too. A node
// therefore records a directory only if it has answered at the member's address, and admits no
// second process while it is connected to one there (R32).
//
// A roster is a set of empty files, one for each replica, named directory-REPLICA-GENERATION-ID. A
// name cannot be torn, and needs no checksum. The files are in a folder that release 0.2.0 accepts
// and leaves alone, so that a node keeps its identity through a downgrade.
//
// Source: R29, R32; spec/Roster.tla, spec/MemberList.tla.
package roster
