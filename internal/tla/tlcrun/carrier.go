package tlcrun

import "github.com/viewstamp/viewstamp/model/tlc"

// Carrier holds a run. Embed it under an unexported alias, and get the run back with [Of].
type Carrier struct{ carried *tlc.Outcome }

// Carry returns a carrier with a run.
func Carry(run *tlc.Outcome) Carrier { return Carrier{run} }

func (c Carrier) run() *tlc.Outcome { return c.carried }

// Of returns the run of a value that embeds a [Carrier], or nil.
func Of(value interface{ run() *tlc.Outcome }) *tlc.Outcome { return value.run() }
