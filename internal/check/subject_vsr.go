package check

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/atomic"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// HasTraces reports whether the behaviours of a cfg's module can be written as traces:
// those of VSR, whatever is checked of them.
func HasTraces(cfg spec.Cfg) bool { return cfg.Module == "VSR" || cfg.Module == "Refinement" }

// vsrSubject is the subject of a cfg of module VSR, or of module Refinement, which is VSR
// with one property more.
func vsrSubject(cfg spec.Cfg) (subject, error) {
	config, err := VSRConfig(cfg)
	if err != nil {
		return nil, err
	}
	s := newTyped(vsr.Model(config), vsr.ActionCalls(config))
	s.liveness.fairness, s.liveness.properties = vsr.Fairness(config), vsr.Liveness(config)
	if cfg.Module == "Refinement" {
		if config.N != atomic.N {
			return nil, fmt.Errorf("cfg %s: constant N is %d, expected %d: module "+
				"AtomicViewChange supports no other replica count", cfg.Name, config.N, atomic.N)
		}
		if config.EarlyPrepare {
			return nil, fmt.Errorf("cfg %s: constant EarlyPrepare is TRUE, expected FALSE: in "+
				"module AtomicViewChange a primary stores and sends in one step", cfg.Name)
		}
		s.refinement = refinementOf(s, atomic.Model(atomic.Abstract(config)),
			func(state vsr.State) atomic.State { return atomic.Image(config, state) })
	}
	s.keep = func(c *Counterexample, path []explore.Step[vsr.State, vsr.Action]) {
		c.VSR, c.VSRConfig = path, config
	}
	return s, s.restrict(cfg)
}

// atomicConfig returns the Go model's configuration for a cfg of module AtomicViewChange.
func atomicConfig(cfg spec.Cfg) (atomic.Config, error) {
	return configOf(cfg, func(r *reader, _ *atomic.Config) {
		if n := r.number("N"); r.err == nil && n != atomic.N {
			r.err = fmt.Errorf("constant N is %d, expected %d: the Go model supports no other "+
				"replica count",
				n, atomic.N)
		}
	})
}
