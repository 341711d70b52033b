// Package ports hands out loopback ports for the nodes of local clusters and tests.
package ports
