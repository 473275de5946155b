package protection

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Prepare must precede the commit of a protected table. It draws the secret of the pseudonyms and creates the opt-out
// list, unless they exist. It needs no right.
func Prepare(ctx context.Context, store *access.Store) error {
	if err := CheckListName(store.Catalog().Snapshot()); err != nil {
		return err
	}
	if _, exists := store.Catalog().Snapshot().OptOutList(); !exists {
		put := &catalog.PutTable{Table: optOutList(), At: time.Now().UnixMicro()}
		_, err := store.Catalog().Propose(ctx, put)
		if _, exists = store.Catalog().Snapshot().OptOutList(); !exists { // another request may have come first
			return err
		}
	}

	if store.Policy().MaskKey() != "" {
		return nil
	}
	return store.Update(ctx, func(e *access.Edit) error {
		e.EnsureMaskKey()
		return nil
	})
}

// CheckListName refuses to protect a table while something else has the name of the opt-out list. Its users would take
// it for that.
func CheckListName(snap *catalog.Snapshot) error {
	t, isTable := snap.Table(schema.OptOutTable)
	if _, isView := snap.View(schema.OptOutTable); !isView && (!isTable || t.OptOutList) {
		return nil
	}
	return errs.New(errs.Conflict, "opt-out-list", "protected tables need the name %q for their opt-out list",
		schema.OptOutTable).WithHint("rename what has it, protect the table, and copy any entries into the new list")
}

func optOutList() schema.Table {
	t := schema.Table{Name: schema.OptOutTable, Codec: schema.CodecZstd, Columns: []schema.Column{
		{Name: schema.OptOutSource, Type: schema.TypeVarchar},
		{Name: schema.OptOutIdentifier, Type: schema.TypeVarchar},
	}}
	t.Reference, t.OptOutList = true, true
	return t
}

// ReachCopies makes the tables that were copied from t obey the opt-out list, and takes them from other engines. They
// keep their readers. It returns their number, and must follow Prepare.
func ReachCopies(ctx context.Context, store *access.Store, t *schema.Table) (reached int, _ error) {
	snap := store.Catalog().Snapshot()
	names := []string{t.Name}
	for _, former := range snap.FormerDefinitions(t.ID) {
		names = append(names, former.Name)
	}
	masks := store.Policy().SubjectMasks(t)

	for _, c := range snap.Tables() {
		// A copy from before format level 4 does not say where it is from, but its pseudonyms may.
		hasItsLabel := func(m *access.Mask) bool {
			return c.CopyOf == "" && m.Method == access.MaskHash && slices.Contains(c.Subject.HashLabels(), m.Label)
		}
		isOriginal := func(o schema.Original) bool { return o.ID == t.ID || slices.Contains(names, o.Name) }
		isCopy := slices.ContainsFunc(c.OriginalTables(), isOriginal) || slices.ContainsFunc(masks, hasItsLabel)
		if !isCopy || c.ID == t.ID || c.HoldsProtected() || catalog.IsComputed(c) {
			continue
		}

		put := &catalog.PutTable{Table: *c, Expect: c.Version, At: time.Now().UnixMicro()}
		put.Table.CopyOf, put.Table.FromProtected = t.Name, true
		// Nothing was carried through the groups of a table that was not protected.
		put.Table.Unknown = c.Unknown || c.Recorded && !c.HasSubject() && !c.Untraced
		if _, err := store.Catalog().Propose(ctx, put); err != nil {
			return reached, err
		}
		reached++
	}
	return reached, nil
}

// CopiesWarning describes what ReachCopies has done.
func CopiesWarning(t *schema.Table, reached int) (code, message string) {
	return "earlier-copies", fmt.Sprintf("opt-outs now reach into %s made from %s, which can still show identifiers "+
		"in clear or hold totals; see assay.exposure", plural.Count(reached, "table"), t.Name)
}
