package client

import "slices"

// A program may check only the errors of Send and Close, as it would for a file. A producer
// therefore remembers each failure until the program has taken its result out of the channel.

// failuresMax bounds the memory of a producer whose results are never read. At the limit, each new
// failure overwrites the last entry, so the newest failure is always kept. Little is lost: a
// program that reads the newest result has usually read the overwritten ones too.
const failuresMax = 10_000

// failure is the result of a message that was not appended, or whose outcome is unknown.
type failure struct {
	// result holds its one value until the program has read it.
	result chan Sent
	err    error
}

func (f failure) isRead() bool { return len(f.result) == 0 }

// failures are in the order of their messages.
type failures []failure

// add records the result channels of a failed batch. Each channel must already hold its value.
func (f *failures) add(results []chan Sent, err error) {
	unread := slices.DeleteFunc(*f, failure.isRead)
	for _, result := range results {
		unread = append(unread[:min(len(unread), failuresMax-1)], failure{result, err})
	}
	*f = unread
}

func (f *failures) firstUnread() error {
	for _, failed := range *f {
		if !failed.isRead() {
			return failed.err
		}
	}
	return nil
}
