package settings

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Unpublished returns the document that keeps a table out of the Iceberg view.
func Unpublished(table uint32) catalog.Document {
	return catalog.Document{Kind: catalog.PublicationKind, Table: table, Body: catalog.UnpublishedBody}
}

// IsUnpublished reports whether a table has that document.
func IsUnpublished(snap *catalog.Snapshot, table uint32) bool {
	_, unpublished := snap.Document(catalog.PublicationKind, table, "")
	return unpublished
}

// IsWithheld reports whether a table stays out of the Iceberg view, unless it IsDisclosed.
func IsWithheld(t *schema.Table) bool {
	return t.HoldsProtected() || t.Column(schema.CarriedSubject) >= 0
}

// IsPublished reports whether a table belongs in the Iceberg view.
func IsPublished(snap *catalog.Snapshot, t *schema.Table) bool {
	if IsUnpublished(snap, t.ID) || t.IsAttached() || IsWithheld(t) {
		return IsDisclosed(snap, t)
	}

	_, hasUsers := access.ClosingOf(snap)
	return !hasUsers || !AwaitsChoice(snap, t.ID) && !access.AwaitsSubject(t)
}

// AwaitsChoice reports whether a table has started unpublished, and lacks its Choice.
func AwaitsChoice(snap *catalog.Snapshot, table uint32) bool {
	closing, hasUsers := access.ClosingOf(snap)
	_, isChosen := snap.Document(catalog.PublicationKind, table, choiceName)
	return hasUsers && !isChosen && !slices.Contains(closing.Published, table)
}

const choiceName = "chosen"

// Choice returns the document that a new table needs for the Iceberg view, once there are users. It has a name, since
// release 0.6 takes every document without one for Unpublished.
func Choice(table uint32) catalog.Document {
	return catalog.Document{Kind: catalog.PublicationKind, Table: table, Name: choiceName, Body: `{"published":true}`}
}

// Disclosure returns the document that publishes a protected table in clear. It names the table, so that on any other
// it means Unpublished.
func Disclosure(table uint32) catalog.Document {
	body := fmt.Sprintf(`{"published":false,"%s":%d}`, catalog.DisclosedMember, table)
	return catalog.Document{Kind: catalog.PublicationKind, Table: table, Body: body}
}

// IsDisclosed reports whether an administrator has published a table in clear.
func IsDisclosed(snap *catalog.Snapshot, t *schema.Table) bool {
	d, _ := snap.Document(catalog.PublicationKind, t.ID, "")
	return d.Body != "" && d.Body == Disclosure(t.ID).Body && !HoldsOthersRows(t)
}

// HoldsOthersRows reports whether a table has protected data that stems from elsewhere, which a Disclosure of that
// table does not cover.
func HoldsOthersRows(t *schema.Table) bool {
	return t.OptOutList || t.FromProtected || t.Column(schema.CarriedSubject) >= 0
}

func rewritePublication(m *rewriting, body object) (lost []string) {
	if m.replaces() && string(body["published"]) == "true" { // Move.plan reports the loss
		clear(body)
	}
	if _, disclosed := body[catalog.DisclosedMember]; !disclosed || !m.replaces() {
		return nil
	}
	delete(body, catalog.DisclosedMember)
	return []string{"in clear"}
}
