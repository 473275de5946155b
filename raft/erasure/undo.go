package erasure

import (
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// GuardUndo keeps an Undo from bringing back rows that an erasure has yet to reach.
func GuardUndo(snap *catalog.Snapshot, t *schema.Table, cmd *catalog.Undo) error {
	if t.HasSubject() && IsRunning(snap) {
		return errs.New(errs.Conflict, "erasure-running", "an erasure is running in table %q", t.Name).
			WithHint("try again when it has ended")
	}
	cmd.Records.Versions = append(cmd.Records.Versions,
		catalog.KindVersion{Kind: catalog.ErasedKind, Version: snap.Records(catalog.ErasedKind).Version()})
	return nil
}
