package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// These accessors let a host inspect what a replica has stored, for example to salvage a group
// whose view cannot start.

// StoredAt returns the checksums of the prepares that are stored for an op.
func (r *Replica) StoredAt(op wire.Op) []wire.Checksum {
	var checksums []wire.Checksum
	for _, id := range r.bodies.at(op) {
		checksums = append(checksums, id.Checksum)
	}
	return checksums
}

// KnownCommitted returns the last op that the replica or a prepare in its log records as committed.
func (r *Replica) KnownCommitted() wire.Op {
	op := r.commitMax
	for i := range r.log.headers {
		op = max(op, r.log.headers[i].Commit)
	}
	return op
}

// InLog reports whether the log has this prepare.
func (r *Replica) InLog(id wire.PrepareID) bool { return r.log.contains(id) }
