package scenario

import (
	"errors"
	"fmt"
	"slices"
)

// "cluster server" runs the view change of a new cluster, which has seals (R38). In release 0.6.0
// it had none, and a file of that release does not say so. Its expected output does: [Run] passes
// a file that has that output only without seals, and reports that.

// wantsSeals reports whether the replicas of the command cluster seal their views.
func (s *stage) wantsSeals(c command) (bool, error) {
	_, isServer := c.lookup("server")
	_, seals := c.lookup("seals")
	switch level, hasLevel := c.lookup("level"); {
	case !isServer:
		return seals, nil
	case !hasLevel:
		return seals || !s.unsealed, nil
	case level != "4" && level != "5":
		return false, fmt.Errorf("level=%s: expected 4 or 5", level)
	case level == "4" && seals:
		return false, errors.New("level=4 has no seals; remove one of the two arguments")
	default:
		return level == "5", nil
	}
}

// leavesLevelOpen reports whether a command starts a server's cluster, and names no feature level.
func (c command) leavesLevelOpen() bool {
	_, isServer := c.lookup("server")
	_, seals := c.lookup("seals")
	_, hasLevel := c.lookup("level")
	return c.name == "cluster" && isServer && !seals && !hasLevel
}

// leavesLevelOpen reports whether some command of a scenario does so.
func leavesLevelOpen(blocks []block) bool {
	return slices.ContainsFunc(blocks, func(b block) bool {
		return slices.ContainsFunc(b.commands, command.leavesLevelOpen)
	})
}

// withLevel returns the command with the feature level at which the stage runs it. The playground
// repeats commands without their expected output, so they must name their level.
func (s *stage) withLevel(c command) command {
	if !c.leavesLevelOpen() {
		return c
	}
	level := argument{"level", "5"}
	if s.unsealed {
		level.value = "4"
	}
	c.args = append(slices.Clip(c.args), level)
	return c
}
