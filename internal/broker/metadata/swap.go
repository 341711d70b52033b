package metadata

import (
	"bytes"
	"math"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// noUser is an id that no user has, because ids are dense and their number is limited.
const noUser = math.MaxUint32

// ResolveSwap returns the plain request that enters the log for a swap by the user sender. The
// state must be the one on which that request will execute.
//
// If the user's name or permissions are not the expected ones, the request names no user, so its
// execution rejects it with [protocol.StatusResourceNotFound]. The client table then stores that
// rejection like any result. A sender who may not change users learns nothing from the comparison.
func (m *Machine) ResolveSwap(
	sender uint32, r *protocol.SwapPermissions,
) *protocol.UpdatePermissions {
	u, status := m.findUser(r.User)
	if status != protocol.StatusOK || !m.allowed(sender, actChangeUsers, nil, nil) ||
		u.name == r.ExpectedName && bytes.Equal(encoded(u.permissions), encoded(r.Expected)) {
		return &r.UpdatePermissions
	}
	return &protocol.UpdatePermissions{User: protocol.ID(noUser)}
}

func encoded(p *protocol.Permissions) []byte {
	return protocol.MustAppend(nil, &protocol.UpdatePermissions{User: protocol.ID(0), Permissions: p})
}
