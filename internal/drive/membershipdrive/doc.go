// Package membershipdrive has only tests. They compare the Go model of Membership.tla with
// production cores.
package membershipdrive
