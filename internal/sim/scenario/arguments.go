package scenario

import (
	"fmt"
	"slices"
	"strings"
)

// With "drop prepare too=r1", a scenario would drop the prepares to all replicas, and pass although
// it tests something else. So each command refuses an argument that it does not read.

const filterArguments = "_ from= to= op="

// arguments has what each command takes besides quiet. Each leading _ is a word that the command
// checks itself, such as a replica. A name that ends in = needs a value.
var arguments = map[string]string{
	"cluster": "server early_prepare pre_vote seals stepwise mutant= replicas= learners= policy= " +
		"level= suffix= chunk=",
	"request": "n= to=", "read": "_ local", "tick": "n=", "step": "n= until= at=", "rot": "_ op=",
	"drop": filterArguments, "delay": filterArguments, "duplicate": filterArguments,
	"receive": filterArguments + " nth= copy", "lose": filterArguments + " nth=",
	"hold": "_ _", "release": "_", "timeout": "_", "leave": "_", "elect": "_", "crash": "_",
	"restart": "_", "wipe": "_", "lose_power": "_", "no_space": "_", "checkpoint": "_",
	"lose_tail": "_ op=", "heal": "", "deliver": "", "settle": "", "state": "",
}

// checkArguments returns an error for the first argument that a command would ignore.
func checkArguments(c command) error {
	takes, isListed := arguments[c.name]
	if !isListed {
		return nil
	}
	names := append(strings.Fields(strings.TrimLeft(takes, "_ ")), "quiet")
	words := len(strings.Fields(takes)) + 1 - len(names)
	for _, a := range c.args[min(words, len(c.args)):] {
		name := a.key
		if a.value != "" {
			name += "="
		}
		if !slices.Contains(names, name) {
			return fmt.Errorf("%s does not take %q; expected one of: %s", c.name, name+a.value,
				strings.Join(names, " "))
		}
	}
	return nil
}
