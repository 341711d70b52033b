// Command worker runs up to 20 jobs of a consumer group at once. It gives each attempt a deadline,
// and sends a job to the topic "failed" after three failed attempts, so that no job holds up the
// commits behind it. docs/broker/workers.md creates the topics and the group, and runs it.
//
// VIEWSTAMP_ADDRESS has the nodes' addresses, and VIEWSTAMP_PASSWORD the password of root.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

const attempts, deadline, pause = 3, 2 * time.Second, time.Second

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

// run works until a signal, and then finishes and commits the jobs that have begun.
func run() error {
	running, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	c, err := client.Open(running, client.Options{
		Addresses: strings.Split(os.Getenv("VIEWSTAMP_ADDRESS"), ","),
		User:      "root", Password: os.Getenv("VIEWSTAMP_PASSWORD"),
	})
	if err != nil {
		return err
	}
	defer c.Close()
	group := protocol.GroupRef{
		Stream: protocol.Named("shop"), Topic: protocol.Named("jobs"), Group: protocol.Named("audit"),
	}
	consumer, err := c.NewGroupConsumer(running, group, client.GroupOptions{
		Count:   20, // The partitions take turns after this many jobs.
		OnError: func(err error) { log.Print(err) },
	})
	if err != nil {
		return err
	}
	defer func() {
		if err := consumer.Close(context.Background()); err != nil {
			log.Print(err)
		}
	}()

	return consumer.Work(running, 20,
		func(ctx context.Context, partition uint32, job client.Message) error {
			for number := 1; ; number++ {
				err := attempt(ctx, job)
				if err == nil || ctx.Err() != nil { // The job is done, or is another worker's now.
					return err
				}
				log.Printf("job %d/%d, attempt %d: %v", partition, job.Offset, number, err)
				if number == attempts {
					return giveUp(ctx, c, job)
				}
				// Go on after a signal too, or the finished jobs behind this one would come again.
				time.Sleep(pause) //nolint:forbidigo // A real worker waits in real time.
			}
		})
}

// attempt gives the work a deadline, and turns a panic into an error.
func attempt(ctx context.Context, job client.Message) (err error) {
	ctx, cancel := context.WithTimeout(ctx, deadline)
	defer cancel()
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	return work(ctx, string(job.Payload))
}

// giveUp returns nil only once the topic "failed" has acknowledged the job.
func giveUp(ctx context.Context, c *client.Client, job client.Message) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	var messages batch.Builder
	if err := messages.Append(job); err != nil {
		return err
	}
	failed := client.Partition{Stream: protocol.Named("shop"), Topic: protocol.Named("failed")}
	_, err := c.Send(ctx, failed, messages.Bytes(), true)
	return err
}

// work stands for your code. It must return when its context ends. Three jobs go wrong on purpose.
func work(ctx context.Context, job string) error {
	takes := 100 * time.Millisecond
	switch job {
	case "fails":
		return errors.New("no such customer")
	case "panics":
		panic("index out of range")
	case "hangs":
		takes = 24 * time.Hour
	}
	select {
	case <-time.After(takes): //nolint:forbidigo // This stands for real work.
	case <-ctx.Done():
		return ctx.Err()
	}
	_, err := fmt.Println(job)
	return err
}
