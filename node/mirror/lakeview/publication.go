package lakeview

import (
	"context"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// PublicationKind is the kind of the documents that say whether a table is published.
const PublicationKind = catalog.PublicationKind

// IsPublished reports whether a table belongs in the view.
func IsPublished(snap *catalog.Snapshot, t *schema.Table) bool {
	return settings.IsPublished(snap, t) && !summary.ReadsProtected(snap, t)
}

// CheckPublishable returns an error for a table that can never be in the view.
func CheckPublishable(t *schema.Table) error {
	return t.CheckNotAttached("they are not mirrored; other engines can read them in place")
}

// SetPublished adds a table to the view or removes it. The files follow in the background.
func SetPublished(ctx context.Context, cat tables.Catalog, t *schema.Table, published bool) error {
	if err := CheckPublishable(t); err != nil || IsPublished(cat.Snapshot(), t) == published {
		return err
	}
	if !published {
		return tables.PutDocument(ctx, cat, settings.Unpublished(t.ID))
	}
	if settings.IsWithheld(t) {
		return errProtected(t)
	}

	snap := cat.Snapshot()
	if _, hasUsers := access.ClosingOf(snap); hasUsers && access.AwaitsSubject(t) {
		return access.ErrAwaitsSubject(t)
	}
	if err := summary.CheckShareable(snap, t); err != nil {
		return err
	}
	if settings.AwaitsChoice(snap, t.ID) {
		if err := tables.PutDocument(ctx, cat, settings.Choice(t.ID)); err != nil {
			return err
		}
	}
	if !settings.IsUnpublished(snap, t.ID) {
		return nil
	}
	err := tables.DeleteDocument(ctx, cat, PublicationKind, t.ID, "")
	if e := errs.As(err); e != nil && e.Code == "unknown-"+PublicationKind { // another request came first
		return nil
	}
	return err
}

// Disclose publishes a protected table in clear. The caller must have checked the right to that.
func Disclose(ctx context.Context, cat tables.Catalog, t *schema.Table) error {
	switch err := CheckPublishable(t); {
	case err != nil || settings.IsDisclosed(cat.Snapshot(), t):
		return err
	case settings.HoldsOthersRows(t):
		return errProtected(t)
	case !t.Protected:
		return errs.New(errs.Conflict, "table-not-protected", "table %q is not protected", t.Name).
			WithHint("publish it without in_clear")
	}
	return tables.PutDocument(ctx, cat, settings.Disclosure(t.ID))
}

func errProtected(t *schema.Table) error {
	return errs.New(errs.Conflict, "table-protected", "table %q holds protected data, and other engines would "+
		"read it without pseudonyms or opt-outs", t.Name).WithHint("%s", WaysOut(t))
}

// WaysOut says how other engines can get the data of a table that is withheld.
func WaysOut(t *schema.Table) string {
	const safe = "publish a release, or export a query on a schedule"
	if settings.HoldsOthersRows(t) {
		return safe
	}
	return safe + "; to give out identifiers too, an administrator runs assay table publish --in-clear"
}
