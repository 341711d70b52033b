package nodes

import (
	"sync"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/virtual"
)

// event is something that comes due at a tick.
type event struct {
	kind eventKind
	// process it happens to; boot is the one that it belongs to: a crash takes it along.
	process, boot int
	packet        packet
	// connection has the frame, if that is no packet.
	connection *connection
	lane       replica.Lane
	done       replica.Completion
}

// eventKind says what comes due.
type eventKind uint8

const (
	eventPacket  eventKind = iota + 1 // a frame arrives at a process
	eventReply                        // a frame arrives at a client
	eventLane                         // the disk has time for a lane of the storage
	eventDone                         // a completion reaches its host
	eventRestart                      // the process boots
)

type schedule = virtual.Schedule[event]

// schedules keeps the memory of finished runs' calendars for the next runs.
var schedules = sync.Pool{New: func() any { return new(schedule) }}
