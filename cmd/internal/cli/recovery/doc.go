// Package recovery has the commands level, backup, rebuild and give-up.
package recovery
