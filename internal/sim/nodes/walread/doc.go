// Package walread parses a write-ahead log on a simulated disk. It follows the format that package
// wal documents but shares no parsing code with it, so that the simulator can compare what
// recovery reports with the bytes on the disk.
package walread
