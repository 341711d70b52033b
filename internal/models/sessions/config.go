package sessions

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Bounds of [Config] that the compact state can hold. Digits of labels and canonical
// texts rely on all of them being below 10.
const (
	// ReplicasMax is the largest group, ClientsMax the largest number of clients.
	ReplicasMax, ClientsMax = 3, 3
	// CapacityMax is the largest client table, in rows.
	CapacityMax = 3
	// RingMax is the largest number of replies that a row keeps.
	RingMax = 3
	// OpMax is the longest log.
	OpMax = 6
	// RegisterMax and RequestMax are the most registrations and requests of a client.
	RegisterMax, RequestMax = 4, 4
	// RestartMax is the most restarts.
	RestartMax = 9

	// slotsMax has one slot more, for the mutant capacity_of_own_config.
	slotsMax = CapacityMax + 1
)

// Shape says what clients do: Sessions!Shape.
type Shape uint8

const (
	// Numbered clients number their Registers and leave no gaps between requests.
	Numbered Shape = iota + 1
	// Apache Iggy's clients do neither.
	Upstream
	// Mixed: even clients do neither, and each row has the shape that its Register chose.
	Mixed
)

// String is the shape as the module writes it.
func (s Shape) String() string {
	return scaffold.Names[Shape]{Numbered: "numbered", Upstream: "upstream", Mixed: "mixed"}.Of(s)
}

// ParseShape reads what [Shape.String] writes.
func ParseShape(text string) (Shape, error) {
	for _, s := range []Shape{Numbered, Upstream, Mixed} {
		if s.String() == text {
			return s, nil
		}
	}
	return 0, fmt.Errorf("shape %q: expected %q, %q or %q", text, Numbered, Upstream, Mixed)
}

// Config holds the constants of Sessions.tla. Bounds are guards of the actions.
type Config struct {
	// N is the number of replicas, Clients that of clients.
	N, Clients int
	// Shape is what clients do.
	Shape Shape
	// Capacity is the number of slots of the client table before any Resize. Operators
	// agree on up to MaxCapacity; on nothing if it is 0.
	Capacity, MaxCapacity int
	// Ring is the number of replies that a row keeps, Window the span of the request
	// numbers that a client has open, at most Ring.
	Ring, Window int
	// MaxOp is the length of the log.
	MaxOp int
	// MaxRegister and MaxRequest bound what each client does, MaxRestart the restarts
	// of replica 0.
	MaxRegister, MaxRequest, MaxRestart int
	// Logouts lets clients log out. Misuse lets a second process use a client's
	// session. Intruders lets another user register under a client's id. Transfers lets
	// a replica that lags install the checkpoint.
	Logouts, Misuse, Intruders, Transfers bool
	// Bugs are the mutants switched on; none for the clean model.
	Bugs []Bug
}

// Validate says in one line what is wrong with the configuration, nil if nothing.
func (c Config) Validate() error {
	err := scaffold.First("Sessions",
		scaffold.In("N", c.N, 1, ReplicasMax),
		scaffold.In("Clients", c.Clients, 1, ClientsMax),
		scaffold.In("Shape", int(c.Shape), int(Numbered), int(Mixed)),
		scaffold.In("Capacity", c.Capacity, 1, CapacityMax),
		scaffold.In("MaxCapacity", c.MaxCapacity, 0, CapacityMax),
		scaffold.In("Ring", c.Ring, 1, RingMax),
		scaffold.In("Window", c.Window, 1, c.Ring),
		scaffold.In("MaxOp", c.MaxOp, 0, OpMax),
		scaffold.In("MaxRegister", c.MaxRegister, 0, RegisterMax),
		scaffold.In("MaxRequest", c.MaxRequest, 0, RequestMax),
		scaffold.In("MaxRestart", c.MaxRestart, 0, RestartMax),
		scaffold.Known(c.Bugs, Bugs()),
	)
	if err != nil {
		return err
	}
	if n := len(c.messages()); n > messagesMax {
		return fmt.Errorf("Sessions: clients could send %d different messages at these bounds, "+
			"expected at most %d", n, messagesMax)
	}
	return nil
}

// slots is the size of replica r's table at the start: Sessions!CapacityOf.
func (m *machine) slots(r int) uint8 {
	if r > 0 && m.bug.CapacityOfOwnConfig {
		return uint8(m.Capacity + 1)
	}
	return uint8(m.Capacity)
}

// unnumbered is Sessions!Unnumbered, for a client from 1.
func (c Config) unnumbered(client uint8) bool {
	return c.Shape == Upstream || c.Shape == Mixed && client%2 == 0
}

// gaps reports whether the client of a row may skip a number: Sessions!Gaps.
func (m *machine) gaps(t *Table, w *Row) bool {
	return w.Registration == 0 && !m.bug.MixedTableRefusesGaps || m.Shape == Upstream ||
		m.bug.GapsAllowed || m.bug.ShapeOfWholeTable && m.Shape == Mixed && t.row(2) != nil
}
