package replicate_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/viewstamp/viewstamp/replicate"
)

// This file is the process that BenchmarkLargeState runs for each node.

// nodeVariable holds the configuration of a node as JSON, and makes the test binary run that node.
const nodeVariable = "REPLICATE_TEST_NODE"

const (
	valueBytes = 1 << 10
	// growValues is how many values the command without data adds.
	growValues = 1 << 12
	writers    = 8
	// A command of padBytes changes nothing, but brings the next snapshot closer.
	padBytes = 1 << 20
)

// table has values that are replaced and never changed, so a copy of the slice freezes it.
type table struct{ values []*[valueBytes]byte }

func (t *table) Apply(c replicate.Command) []byte {
	switch len(c.Data) {
	case valueBytes:
		t.values[binary.LittleEndian.Uint64(c.Data)%uint64(len(t.values))] = (*[valueBytes]byte)(c.Data)
	case 0:
		for range growValues {
			value := new([valueBytes]byte)
			binary.LittleEndian.PutUint64(value[:], uint64(len(t.values)))
			t.values = append(t.values, value)
		}
	}
	return nil
}

func (t *table) Snapshot(w io.Writer) error { return t.Freeze()(w) }

func (t *table) Freeze() func(io.Writer) error {
	frozen := slices.Clone(t.values)
	return func(w io.Writer) error {
		for i, value := range frozen {
			if _, err := w.Write(value[:]); err != nil {
				return err
			}
			frozen[i] = nil
		}
		return nil
	}
}

func (t *table) Restore(r io.Reader) error {
	for {
		value := new([valueBytes]byte)
		if _, err := io.ReadFull(r, value[:]); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		t.values = append(t.values, value)
	}
}

// nodeReport is a node's answer to an order.
type nodeReport struct {
	Metrics map[string]float64
	// Longest is the longest Submit since the last report.
	Longest time.Duration
	PeakMiB float64
}

func TestMain(m *testing.M) {
	if config := os.Getenv(nodeVariable); config == "" {
		hideLoadFromFakeClocks()
		os.Exit(m.Run())
	} else if err := runNode(config); err != nil {
		log.Fatal(err)
	}
}

// runNode obeys the orders on its standard input until that ends, and answers each with a report.
func runNode(text string) error {
	var config replicate.Config
	if err := json.Unmarshal([]byte(text), &config); err != nil {
		return err
	}
	node, err := replicate.Open(config, func() *table { return &table{} })
	if err != nil {
		return err
	}
	var mu sync.Mutex
	var longest time.Duration
	submit := func(command []byte) {
		began := time.Now() //nolint:forbidigo // The benchmark measures real time.
		if _, err := node.Submit(context.Background(), command); err != nil {
			log.Fatal(err)
		}
		mu.Lock()
		defer mu.Unlock()
		longest = max(longest, time.Since(began)) //nolint:forbidigo // The same.
	}
	var sequence atomic.Uint64
	write := func() {
		for command := make([]byte, valueBytes); ; submit(command) {
			binary.LittleEndian.PutUint64(command, sequence.Add(1)*0x9E3779B97F4A7C15)
		}
	}
	pads := time.NewTicker(time.Hour) //nolint:forbidigo // The same.
	go func() {
		for command := make([]byte, padBytes); ; submit(command) {
			<-pads.C
		}
	}()
	for orders, order := json.NewDecoder(os.Stdin), ""; orders.Decode(&order) == nil; {
		switch order {
		case "grow":
			submit(nil)
		case "write":
			for range writers {
				go write()
			}
		default: // A duration is the pause between two commands of padBytes.
			if pause, err := time.ParseDuration(order); err == nil {
				pads.Reset(pause)
			}
		}
		report := nodeReport{Metrics: node.Metrics(), PeakMiB: peakMiB()}
		mu.Lock()
		report.Longest, longest = longest, 0
		mu.Unlock()
		if err := json.NewEncoder(os.Stdout).Encode(report); err != nil {
			return err
		}
	}
	return nil
}

// peakMiB returns the largest resident memory of this process so far, or 0 without Linux's /proc.
func peakMiB() float64 {
	self, err := procfs.Self()
	if err != nil {
		return 0
	}
	status, _ := self.NewStatus()
	return float64(status.VmHWM) / (1 << 20)
}
