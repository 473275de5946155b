package settings

import (
	"cmp"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

// CheckStored fails if a setting that is part of a table's description is damaged. Lists of tables leave such a
// setting out, so that the other tables stay in reach.
func CheckStored(snap *catalog.Snapshot, t *schema.Table) error {
	_, err := tables.WithColumnTraits(snap, t)
	return cmp.Or(err, measure.CheckStored(snap, t))
}
