package spectest

import (
	"errors"
	"fmt"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/behave"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/child"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// program is a [behave.Program] that calls the functions of a driver.
type program struct {
	start   func() Driver
	options Options
	outline *stepper.Outline
	// driver is the current instance of the code.
	driver Driver
	// isStuck says that a call has not returned, so that nothing may touch the driver again.
	isStuck bool
}

// restart replaces the instance of the code by a fresh one.
func (p *program) restart() error {
	p.closeDriver()
	p.driver = p.start()
	return nil
}

func (p *program) closeDriver() {
	if end := p.driver.Close; end != nil {
		p.driver.Close = nil
		end()
	}
}

func (p *program) close() error {
	if p.isStuck {
		return nil
	}
	err := p.guarded(func() error {
		p.closeDriver()
		return nil
	})
	if err != nil {
		return fmt.Errorf("close the code: %w", withStack(err))
	}
	return nil
}

// guarded runs the user's code. A panic, an exit of the goroutine and a hang are each a
// *[behave.CrashError].
func (p *program) guarded(code func() error) error {
	done := make(chan error, 1)
	go func() {
		var err error = &behave.CrashError{Cause: errors.New("the code has ended its goroutine, as " +
			"t.Fatal does")}
		defer func() {
			if cause := recover(); cause != nil {
				err = &behave.CrashError{Cause: fmt.Errorf("panic: %v", cause), Stderr: usersStack()}
			}
			done <- err
		}()
		err = code()
	}()
	timer := time.NewTimer(p.options.Timeout) //nolint:forbidigo // It is a time limit.
	defer timer.Stop()
	select {
	case err := <-done:
		return err
	case <-timer.C:
		p.isStuck = true
		return &behave.CrashError{Cause: fmt.Errorf("%w: the call has not returned within %v; "+
			"Options.Timeout allows more", child.ErrNoAnswer, p.options.Timeout)}
	}
}

// usersStack returns the frames between a panic and this package, each line after a line break.
func usersStack() string {
	stack := string(debug.Stack())
	stack = stack[max(strings.Index(stack, "\npanic("), 0):]
	stack, _, _ = strings.Cut(stack, "\nreflect.Value.call(")
	stack, _, _ = strings.Cut(stack, "\n"+reflect.TypeFor[Driver]().PkgPath()+".")
	return stack
}

// withStack adds the frames of a panic to the text of an error.
func withStack(err error) error {
	if crash, ok := errors.AsType[*behave.CrashError](err); ok {
		return fmt.Errorf("%w%s", err, crash.Stderr)
	}
	return err
}

// Apply implements [behave.Program].
func (p *program) Apply(input *steplog.Event) (map[string]any, error) {
	answer := map[string]any{}
	err := p.guarded(func() (err error) {
		name, arguments := input.Action, append(slices.Clip(input.Args), input.With)
		if input.IsInitial {
			name, arguments, err = steplog.Init, []any{input.State}, p.restart()
		}
		f, isGiven := p.driver.Actions[name]
		switch {
		case f != nil:
			err = call(reflect.ValueOf(f), arguments, answer)
		case !isGiven && !input.IsInitial && !input.IsForbidden:
			err = errors.New("the spec takes this action, but Driver.Actions lacks it")
		}
		if err != nil {
			return fmt.Errorf("%s: %w", input.Label(), err)
		}
		answer["state"], err = p.state()
		return err
	})
	if err != nil {
		return nil, err
	}
	return answer, nil
}

// call adds the results of a function to an answer. The last argument is optional, and the function
// may take only some of its fields.
func call(f reflect.Value, arguments []any, answer map[string]any) error {
	if f.Type().NumIn() > len(arguments) {
		return errors.New("the input lacks some arguments")
	}
	in := make([]reflect.Value, f.Type().NumIn())
	for i := range in {
		in[i] = reflect.New(f.Type().In(i)).Elem()
		if err := decode(arguments[i], in[i], i == len(arguments)-1); err != nil {
			return fmt.Errorf("argument %d does not fit the type %v: %w", i+1, f.Type().In(i), err)
		}
	}
	for _, out := range f.Call(in) {
		if !isError(out.Type()) {
			sent, err := encodeSent(out)
			if err != nil {
				return fmt.Errorf("its messages: %w", err)
			}
			answer[behave.SentField] = sent
		} else if !out.IsZero() {
			answer[behave.ErrorField] = behave.Refusal(fmt.Sprint(out))
		}
	}
	return nil
}

func isError(t reflect.Type) bool { return t.Implements(reflect.TypeFor[error]()) }

// state returns what the code reports, under the names of the specification.
func (p *program) state() (map[string]any, error) {
	reported, err := encode(reflect.ValueOf(p.driver.State()), 0)
	if err != nil {
		return nil, fmt.Errorf("Driver.State: %w", err)
	}
	fields, isObject := steplog.Fields(reported)
	if !isObject && steplog.Text(reported) != "[]" {
		return nil, fmt.Errorf("Driver.State returns %s, expected a struct or a map of variables",
			steplog.Brief(reported))
	}
	state := make(map[string]any, len(fields))
	for name, value := range fields { //nolint:maporder // It only fills a map.
		state[p.nameInSpec(name)] = map[string]any{steplog.WholeKey: value}
	}
	missing := lists.Filter(p.outline.Variables, func(name string) bool {
		return state[name] == nil && name != p.options.Network && !slices.Contains(p.options.Hidden, name)
	})
	if len(missing) > 0 {
		return nil, fmt.Errorf("Driver.State lacks %s; report each variable, or name it in "+
			"Options.Network or Options.Hidden", strings.Join(missing, ", "))
	}
	return state, nil
}

// nameInSpec returns the variable or the definition that a field stands for, or else the field.
func (p *program) nameInSpec(field string) string {
	for _, names := range [][]string{p.outline.Variables, p.outline.Functions} {
		if slices.Contains(names, field) {
			return field
		}
		i := slices.IndexFunc(names, func(name string) bool { return isSameName(name, field) })
		if i >= 0 {
			return names[i]
		}
	}
	return field
}
