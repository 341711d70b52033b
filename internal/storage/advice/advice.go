package advice

// KeepDirectory is the warning to append to any advice that gives a node an empty directory.
const KeepDirectory = "keep the old directory, which may have the last copy of a write"

// ReplaceDirectory is the remedy for a data directory that a node cannot use.
const ReplaceDirectory = "give this replica an empty directory with " +
	"'viewstamp format --replace'; " + KeepDirectory

// Rebuild is the remedy for a damaged write-ahead log that no peer can repair.
const Rebuild = "keep the directory, and save what is left of it with 'viewstamp rebuild', which " +
	"may keep everything if a checkpoint covers the loss; or restore a backup"

// RebuildFromAll is the remedy for a node whose peers have writes that it cannot fetch.
const RebuildFromAll = "keep the directories of all members, and save what is left of them with " +
	"'viewstamp rebuild', which asks for only one side if they have two histories"
