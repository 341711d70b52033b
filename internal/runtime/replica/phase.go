package replica

import "github.com/viewstamp/viewstamp/impl/wire"

// A host can be cut off from its group for three reasons. Its phase says which, and is checked
// where inputs enter ([Host.Tick], [Host.Receive] and Host.apply) and where messages leave
// (Host.sendTo).
//
//	            ticks                     messages   other inputs of the core
//	serving     all work                  pass       pass
//	waiting     only the boot's job       dropped    held back or refused
//	held        none                      dropped    as for waiting if still booting; otherwise pass
//	halted      only checkpoints, files   dropped    pass

// phase is the set of reasons for which a host takes no part in its group. A halted replica can
// boot on a full disk, so several reasons can apply at once.
type phase uint8

const (
	// serving is the normal phase, in which no reason applies.
	serving phase = 0
	// waiting lasts until the disk has room for the boot's checkpoint (start.go).
	waiting phase = 1 << 0
	// halted lasts until an operator replaces the directory (diverged.go).
	halted phase = 1 << 1
	// held lasts until the node knows whether its directory is an old copy (hold.go).
	held phase = 1 << 2
	// booting lasts until the core may take its first step, which is when it is neither waiting nor
	// held.
	booting phase = 1 << 3
)

func (p phase) is(reason phase) bool { return p&reason != 0 }

func (h *Host) sendTo(to wire.ReplicaID, m wire.Message) {
	if h.phase == serving {
		h.network.Send(h.config.Group, to, m)
	}
}
