//go:build !linux

package node

import (
	"errors"
	"os"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// describeMachine does nothing on this platform. The functions below report their values as
// unknown.
func describeMachine(*protocol.Stats, string, time.Duration) {}

func diskSpace(string) (free, total int64) { return 0, 0 }

func freeInodes(string) (free int64, limited bool) { return 0, false }

func openNameless(string) *os.File { return nil }

func allocate(*os.File, int64) (int64, error) { return 0, errors.ErrUnsupported }

func descriptorLimit() int { return 0 }

func dataLimit() (uint64, error) { return 0, errors.ErrUnsupported }
