// Package provecmd is the command "viewstamp prove".
package provecmd
