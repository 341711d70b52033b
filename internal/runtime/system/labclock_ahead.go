//go:build clockahead

package system

import "time"

// ClockOffset is 30 days in this build.
const ClockOffset = 30 * 24 * time.Hour
