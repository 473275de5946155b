package node

import (
	"os"

	"github.com/assaydb/assay/storage/errs"
)

// lockExclusively refuses every data directory: durability rests on syncing directories, which Windows cannot do.
func lockExclusively(*os.File) error {
	return errs.New(errs.Invalid, "unsupported-system", "a node cannot run on Windows; only the client commands do").
		WithHint("run the node on Linux or macOS, and set ASSAY_URL here")
}

// lockIdentity leaves it to the host and the path to tell copies apart.
func lockIdentity(*os.File) string { return "" }
