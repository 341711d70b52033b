package scenario

import (
	"cmp"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// partitionCommands are the commands for a partition of logs; doc.go describes them.
var partitionCommands = map[string]func(s *stage, c command) error{
	"partition":   (*stage).startPartition,
	"append":      (*stage).appendBatches,
	"kill_all":    onPartition(func(p *PartitionCluster, _ command) error { return p.KillAll() }),
	"power_loss":  onPartition(powerLoss),
	"restart_all": onPartition(func(p *PartitionCluster, _ command) error { return p.Restart() }),
	"publish": onPartition(func(p *PartitionCluster, _ command) error {
		return p.PublishFrontier()
	}),
	"poll": (*stage).poll,
}

// onPartition makes a handler of a step of the partition, which prints the step's events.
func onPartition(step func(p *PartitionCluster, c command) error) func(*stage, command) error {
	return func(s *stage, c command) error {
		if s.partition == nil {
			return fmt.Errorf("command %q: expected partition first", c.name)
		}
		before := len(s.partition.EventLog())
		if err := step(s.partition, c); err != nil {
			return err
		}
		s.out = append(s.out, s.partition.EventLog()[before:]...)
		return nil
	}
}

func powerLoss(p *PartitionCluster, c command) error {
	name, torn := c.lookup("torn")
	if !torn {
		return p.PowerLossAll()
	}
	tear, err := ParseTear(name)
	if err != nil {
		return err
	}
	return p.PowerLossTorn(tear)
}

func (s *stage) startPartition(c command) error {
	config := PartitionConfig{Seed: 1}
	policy, _ := c.lookup("policy")
	var err error
	config.Policy, err = ParsePartitionPolicy(policy)
	if err != nil {
		return err
	}
	if name, ok := c.lookup("recovery"); ok {
		config.Recovery, err = wal.ParseRecovery(name)
		if err != nil {
			return err
		}
	}
	_, config.FirstNotLongest = c.lookup("first_not_longest")
	partition, err := NewPartitionCluster(config)
	if err != nil {
		return err
	}
	*s = stage{out: s.out, partition: partition}
	s.out = append(s.out, partition.EventLog()...)
	return nil
}

func (s *stage) appendBatches(c command) error {
	n, countErr := c.number("n", 1)
	bytes, bytesErr := c.number("bytes", 317)
	if err := cmp.Or(countErr, bytesErr); err != nil {
		return err
	}
	return onPartition(func(p *PartitionCluster, _ command) error {
		return p.Append(n, bytes)
	})(s, c)
}

func (s *stage) poll(c command) error {
	var readable, want int
	err := onPartition(func(p *PartitionCluster, _ command) (err error) {
		if want, err = c.number("want", p.Acknowledged()); err == nil {
			readable = p.Poll()
		}
		return err
	})(s, c)
	if err == nil && readable != want {
		s.print("FAILED: %d of %d acknowledged batches readable, expected %d", readable,
			s.partition.Acknowledged(), want)
	}
	return err
}
