// Package markers is the Go model of Markers.tla: how a node keeps a fact in the names of a folder,
// when its process can end before a sync. At equal bounds [Model] has the labelled state graph of
// the module.
package markers
