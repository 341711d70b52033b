// Package scenario runs scenario files, which list commands and their expected
// output. The commands act on production cores with simulated disks (see [internal/sim]). A
// scenario therefore runs neither the server's boot nor its WAL; package coredrive does.
//
// # Format
//
// A file consists of blocks separated by empty lines. A block has one command on each line, then a
// line of four dashes, then the expected output. Lines that begin with # are comments. A block of
// only comments explains what follows.
//
//	cluster server
//	----
//	r0 normal primary view=0 log_view=0 op_head=0 commit=0/0
//	...
//
//	request n=2
//	settle
//	----
//	r0 ClientRequest op=1
//	...
//
// The commands:
//
//	cluster [mutant=NAME]     start the cluster, optionally with a mutant that breaks a rule
//	        [server]          run with the server's options, and print FAILED at the first step
//	                          that spec/Core.tla refuses; it includes early_prepare, and a
//	                          backup acknowledges no op above one that it lacks (R3); it
//	                          includes seals; a new cluster of servers also has pre_vote
//	        [level=4|5]       with server: the feature level; 4 has no seals; default 5
//	        [replicas=N]      the voters; default 3
//	        [learners=N]      with server: further replicas, which follow the log and do not vote
//	        [policy=NAME]     with server: persisted (the default) or replicated
//	        [suffix=N]        committed headers that a view change carries; with few of them,
//	                          and checkpoints, a lagging replica needs state transfer
//	        [chunk=N]         bytes of a checkpoint sent at a time
//	        [early_prepare]   as in the server: a primary sends a prepare while it writes it
//	                          (R23), and backups learn the commit number from prepares
//	        [pre_vote]        as in the server: a replica that times out asks a quorum before
//	                          it leaves its view (R26); mutant=no_pre_vote switches it off
//	        [seals]           as in the server: a replica votes only in a sealed view (R38);
//	                          mutant=vote_without_seal switches it off
//	        [stepwise]        for the playground: disks answer within each command, backups
//	                          time out sooner, and invariants are checked after each step
//	request [n=N] [to=rI]     send N writes to the primary, or to rI
//	drop COMMAND [from=rI] [to=rI] [op=N]
//	                          drop matching packets from now on ("any" matches every command)
//	heal                      stop dropping packets
//	delay COMMAND [...]       hold packets, matched as for drop, until the next deliver
//	duplicate COMMAND [...]   deliver matching packets now, and again at the next deliver
//	deliver [quiet]           deliver the held packets, oldest first, and stop holding
//	read rI [local]           read the last written key at rI: linearizable, or local
//	hold rI [disk|reads]      pause the state machine of rI, or its writes, or its disk reads
//	release rI                resume everything that is paused at rI
//	settle [quiet]            deliver and finish everything in flight, oldest first
//	tick [n=N] [quiet]        run N ticks at every replica, settling after each
//	                          (quiet: do not print a line for each event)
//	leave rI                  make rI start a view change, then settle
//	elect rI                  change views until rI is the primary
//	crash rI | restart rI     (a crash loses unfinished writes)
//	wipe rI                   stop rI and give it an empty disk
//	lose_power rI             crash rI; under policy=replicated it also loses the prepares since
//	                          its last sync, and no longer trusts its log
//	lose_tail rI op=N         with server: crash rI; its WAL loses op N and all that follows,
//	                          and it no longer trusts its log
//	no_space rI               fail the held writes of rI that a full log would give up
//	voters rI rJ ...          with server: ask the primary to make these the voters
//	rot rI op=N               corrupt the stored body of op N at rI
//	checkpoint rI             make rI take a checkpoint and release the log below it
//	state                     print the state of every replica
//	check KEY[=VALUE]...      caught_up, head=N, view=N, answered=N, no_second_vote
//
// Commands for single steps, of which the playground's sessions consist:
//
//	step [n=N]                N times: execute a committed op, or else deliver the oldest
//	                          packet, or else let time pass until one replica acts
//	step until=ACTION [at=rI] step until that action, for at most N steps (default 100);
//	                          until=quiet stops when nothing is in flight
//	receive COMMAND [...] [nth=N] [copy]
//	                          deliver one packet in flight, matched as for drop, or a copy of it
//	lose COMMAND [...] [nth=N]
//	                          drop one packet in flight
//	cut rI rJ | mend rI rJ    start and stop dropping all packets between two replicas
//	timeout rI                make rI give up on its view; a primary or a recovering
//	                          replica fires its next timer instead
//
// A command that cannot be carried out is an error that names file and line. So is an argument that
// its command does not take.
//
// Release 0.6.0 ran "cluster server" without seals. A file that names no level, and has its
// expected output only at level 4, therefore still passes; see [Result].Unsealed.
//
// Timers back off. If all replicas restart, they probe for about 5,000 ticks before they change the
// view; leave saves that wait.
package scenario
