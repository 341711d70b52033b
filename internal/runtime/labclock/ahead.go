//go:build clockahead

package labclock

import "time"

// Offset is 30 days in this build.
const Offset = 30 * 24 * time.Hour
