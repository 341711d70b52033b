package tlcrun

import "github.com/viewstamp/viewstamp/model/tlc"

// Carrier holds a run. Embed it under an unexported alias, and get the run back with [Of].
type Carrier struct {
	carried *tlc.Outcome
	module  string
}

// Carry returns a carrier with a run of a module.
func Carry(module string, run *tlc.Outcome) Carrier { return Carrier{run, module} }

// holder points to a value that embeds a [Carrier].
type holder interface{ carrier() *Carrier }

func (c *Carrier) carrier() *Carrier { return c }

// Put gives a run of a module to a value that embeds a [Carrier].
func Put(value holder, module string, run *tlc.Outcome) { *value.carrier() = Carry(module, run) }

// ModuleOf returns the module of the run that [Of] returns.
func ModuleOf(value holder) string { return value.carrier().module }

// Of returns the run of a value that embeds a [Carrier], or nil.
func Of(value holder) *tlc.Outcome { return value.carrier().carried }
