// Package tracecmd implements "viewstamp trace": generating, validating and showing traces.
package tracecmd
