// Package partitionlog is the log's model.
package partitionlog
