package nodes

import (
	"strconv"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// workload generates the requests of one group's clients, and interprets the results.
type workload interface {
	// begin chooses the next write. It fills in the client's request and operation.
	begin(c *client)
	// end decodes the result of that write into the operation. It returns a description of what is
	// wrong with the result, or "".
	end(c *client, result []byte) string
	// beginRead is like begin for a linearizable read, and returns the read's code.
	beginRead(c *client) (code uint32)
	// endRead is like end for that read.
	endRead(c *client, answer []byte) string
	// String returns the workload's name.
	String() string
}

// workloads lists the workloads that a seed chooses from. The first of several groups holds the
// metadata instead, as in a server.
var workloads = []workload{register{}, partitionLog{}}

// workloadNamed returns the workload with a name, or nil.
func workloadNamed(name string) workload {
	for _, w := range workloads {
		if w.String() == name {
			return w
		}
	}
	return nil
}

// workloadOf returns the workload of a group. A group that a chore has created has no clients. It
// counts as trimmed, because chores purge it.
func (s *simulation) workloadOf(group wire.GroupID) workload {
	if int(group) >= len(s.plan.shape.workloads) {
		return trimmedLog{}
	}
	return s.plan.shape.workloads[group]
}

// register is the workload for a map of values, with read, write and compare-and-set.
type register struct{}

// String returns the name.
func (register) String() string { return "register" }

// begin draws an operation. Each written value is unique, so a read shows which write it saw.
func (register) begin(c *client) {
	chance, o := c.s.random.clients, &c.operation
	key := uint64(chance.IntN(c.s.plan.shape.keys))
	fresh := uint64(o.Call)
	o.Key, c.model = c.historyKey("", int(key)), lin.Register
	switch chance.IntN(5) {
	case 0:
		o.Kind = lin.Read
		c.request.Operation = statemachine.RegisterRead
		c.request.Body = statemachine.RegisterBody(key)
	case 1, 2:
		o.Kind, o.Input.Value = lin.Write, value(fresh)
		c.request.Operation = statemachine.RegisterWrite
		c.request.Body = statemachine.RegisterBody(key, fresh)
	default:
		o.Kind, o.Input.From, o.Input.To = lin.CAS, value(c.seen[key]), value(fresh)
		c.request.Operation = statemachine.RegisterCAS
		c.request.Body = statemachine.RegisterBody(key, c.seen[key], fresh)
	}
}

func (register) end(c *client, result []byte) string {
	code, answer, ok := statemachine.ParseRegisterResult(result)
	if !ok || code == statemachine.ResultInvalid {
		return "not a register result"
	}
	switch c.operation.Kind { //nolint:exhaustive // A register has three kinds.
	case lin.Read:
		c.operation.Output.Value = value(answer)
	case lin.CAS:
		c.operation.Output.OK = code == statemachine.ResultOK
	default: // A write has no output.
	}
	c.seen[c.request.Body[0]] = answer
	return ""
}

func (register) beginRead(c *client) uint32 {
	o, key := &c.operation, uint64(c.s.random.clients.IntN(c.s.plan.shape.keys))
	o.Key, c.model, o.Kind = c.historyKey("", int(key)), lin.Register, lin.Read
	c.request.Body = statemachine.RegisterBody(key)
	return statemachine.QueryRegister
}

func (r register) endRead(c *client, answer []byte) string { return r.end(c, answer) }

// value converts a register's value for the history. A register that was never written holds 0 in
// the state machine, and null in the history.
func value(v uint64) lin.Value {
	if v == 0 {
		return lin.Value{}
	}
	return lin.Text(strconv.FormatUint(v, 10))
}
