package viewstamp

import (
	"embed"
	"io/fs"
)

//go:embed docs/reference/rules.md docs/reference/handlers.md spec/actions.md
//go:embed spec/*.tla impl/vsr/*.go
var sources embed.FS

// Sources returns the rules, the table of actions, the TLA+ modules and the protocol core, by their
// paths in the repository.
func Sources() fs.FS { return sources }
