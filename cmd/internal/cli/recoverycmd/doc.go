// Package recoverycmd has the commands level, backup, declare-copy, rebuild and give-up.
package recoverycmd
