// Package trace implements "viewstamp trace": generating, validating and showing traces.
package trace
