// Package verify implements "viewstamp verify": all checks of the project in one run.
package verify
