// Package prove is the command "viewstamp prove".
package prove
