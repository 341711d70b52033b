// Package reportcmd implements "viewstamp report merge", which joins the JSON reports of the shards
// of one run and gives the verdict of the whole.
package reportcmd
