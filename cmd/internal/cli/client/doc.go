// Package client implements "viewstamp client": requests to a running cluster.
package client
