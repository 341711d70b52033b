// Package recoverycmd has the commands level, backup, rebuild and give-up.
package recoverycmd
