// Package meshtest has what tests put between real nodes on loopback: certificates of a private
// authority, and a TCP proxy.
package meshtest
