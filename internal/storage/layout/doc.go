// Package layout knows which paths belong to a node's data directory, and hides the files that
// other programs have left there. Package datadir describes the files, and exports some of these
// names.
package layout
