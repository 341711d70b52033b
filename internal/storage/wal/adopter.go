package wal

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A node cannot serve until it has recovered its log. To shorten that wait, recovery verifies
// batches on one goroutine and indexes them on another.

// adoptQueueMax is the number of batches by which the scan may run ahead of the adopter. The queue
// evens out their speeds, and the bound limits the memory that it holds.
const adoptQueueMax = 256

// adopter adopts batches: it adds them to the log's in-memory index and to the recovery report, in
// order. Meanwhile the scan reads and verifies the next batches. With small records, the adopter
// and the scan each do about half of recovery's work.
type adopter struct {
	log       *Log
	report    *Report
	fileCount int
	// reportSized is set once report.Records has been preallocated.
	reportSized bool
	// queue has the batches that are verified and not yet adopted.
	queue chan *scannedBatch
	// done is closed when the adopter's goroutine has ended.
	done chan struct{}
}

func newAdopter(l *Log, report *Report, files int) *adopter {
	a := &adopter{
		log: l, report: report, fileCount: files,
		queue: make(chan *scannedBatch, adoptQueueMax), done: make(chan struct{}),
	}
	go func() {
		defer close(a.done)
		for c := range a.queue {
			a.adopt(*c)
		}
	}()
	return a
}

// enqueue queues a batch. The scan reuses its buffer, so enqueue copies what the report needs: the
// body of each state record, and the beginning of each damaged body.
func (a *adopter) enqueue(c scannedBatch) {
	rest := c.body
	for i := range c.records {
		x := &c.records[i]
		if x.Kind == KindState {
			c.copies = append(c.copies, slices.Clone(rest[:x.size]))
		} else if c.damagedBodies != nil && c.damagedBodies[i] {
			c.copies = append(c.copies, slices.Clone(rest[:min(x.size, wire.HeaderBytes)]))
		}
		rest = rest[x.size:]
	}
	c.body = nil
	a.queue <- &c
}

// wait returns when every queued batch is adopted. enqueue must not be called afterwards.
func (a *adopter) wait() {
	close(a.queue)
	<-a.done
}

// adopt adopts a batch. On reaching the second file, it preallocates the report, assuming that
// every file has as many records as the first.
func (a *adopter) adopt(c scannedBatch) {
	if c.at.file > 0 && !a.reportSized {
		a.reportSized = true
		records := a.log.records * a.fileCount
		a.report.Records = slices.Grow(a.report.Records, records-len(a.report.Records))
	}
	a.log.adopt(c, a.report)
}
