package units

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var sizeUnits = map[string]int64{
	"": 1, "b": 1, "kb": 1e3, "mb": 1e6, "gb": 1e9, "tb": 1e12,
	"kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40,
	"k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "t": 1 << 40,
}

var errSize = errors.New("expected a size such as 2GiB, 16MB or 4096B")

// ParseSize returns the bytes of "2GiB", "1.5 GB", "16m" or "4096". KB, MB, GB and TB are powers
// of 1000. KiB to TiB and K to T are powers of 1024. Letter case does not matter.
func ParseSize(text string) (int64, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	number := strings.TrimRight(text, "kmgtib")
	unit, known := sizeUnits[text[len(number):]]
	number = strings.TrimSpace(number)
	if n, err := strconv.ParseInt(number, 10, 64); known && err == nil && n >= 0 &&
		n <= math.MaxInt64/unit {
		return n * unit, nil // Exact, unlike a float.
	}
	n, err := strconv.ParseFloat(number, 64)
	// The lower bound refuses a fraction of a byte, which would read as 0, often "no limit".
	if n *= float64(unit); err != nil || !known || !(n >= 1) || n >= math.MaxInt64 {
		return 0, errSize
	}
	return int64(n), nil
}

// ParseSizeIn is [ParseSize] for a flag in which an integer without a unit counts unit bytes.
func ParseSizeIn(text string, unit int64) (int64, error) {
	if n, err := strconv.ParseInt(strings.TrimSpace(text), 0, 64); err == nil {
		if n < 0 || n > math.MaxInt64/unit {
			return 0, errSize
		}
		return n * unit, nil
	}
	if _, err := strconv.ParseFloat(strings.TrimSpace(text), 64); err == nil {
		return 0, errSize // A fraction needs its unit.
	}
	return ParseSize(text)
}

var (
	durationPart  = regexp.MustCompile(`([0-9.]+)\s*([a-zµμ]+)\s*`)
	durationWords = map[string]string{
		"sec": "s", "second": "s", "min": "m", "minute": "m", "hr": "h", "hour": "h",
	}
)

// ParseDuration accepts what [time.ParseDuration] does, and also spaces, capitals, days and
// words: "1h 30m", "7d", "90 seconds". A number other than 0 needs a unit.
func ParseDuration(text string) (time.Duration, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	d, err := time.ParseDuration(durationPart.ReplaceAllStringFunc(text, func(part string) string {
		found := durationPart.FindStringSubmatch(part)
		number, unit := found[1], strings.TrimSuffix(found[2], "s")
		if days, err := strconv.ParseFloat(number, 64); err == nil && (unit == "d" || unit == "day") {
			return strconv.FormatFloat(days*24, 'f', -1, 64) + "h"
		}
		if short, ok := durationWords[unit]; ok {
			return number + short
		}
		return number + found[2]
	}))
	if err != nil {
		return 0, errors.New("expected a duration such as 500ms, 1m30s or 7d")
	}
	return d, nil
}

// SeedsMax is the largest number of seeds in a range.
const SeedsMax uint64 = 1 << 32

// ParseSeeds returns the first and last seed of "1..500", "1-500" or "7".
func ParseSeeds(text string) (first, last uint64, err error) {
	a, b, found := strings.Cut(strings.Replace(text, "-", "..", 1), "..")
	if !found {
		b = a
	}
	first, errFirst := strconv.ParseUint(strings.TrimSpace(a), 10, 64)
	last, errLast := strconv.ParseUint(strings.TrimSpace(b), 10, 64)
	switch {
	case errFirst != nil || errLast != nil:
		return 0, 0, errors.New("expected one seed or a range A..B, such as 7 or 1..500")
	case first > last:
		return 0, 0, errors.New("the range runs backwards, expected A..B with A at most B")
	case last-first >= SeedsMax:
		return 0, 0, fmt.Errorf("expected at most %d seeds", SeedsMax)
	}
	return first, last, nil
}
