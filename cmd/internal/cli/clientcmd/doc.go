// Package clientcmd implements "viewstamp client": requests to a running cluster.
package clientcmd
