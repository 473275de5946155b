package schema

import (
	"cmp"

	"github.com/assaydb/assay/storage/storedjson"
)

// Some traits are lists or objects. A definition holds them as JSON text, which keeps Traits comparable.

// validateJSONTraits keeps a definition with a damaged trait out of the catalog.
func (t *Table) validateJSONTraits() error {
	check := func(text string, into any, trait string) error {
		return storedjson.Decode(text, into, "the %s of table %q", trait, t.Name)
	}
	return cmp.Or(
		check(t.Key.Columns, new([]uint32), "key"),
		check(t.Key.Withdrawn, new([]string), "withdrawing values"),
		check(t.Retyped, new(map[uint32]uint32), "retyped columns"),
		check(t.Revealing, new([]uint32), "revealing columns"),
		check(t.Patients, new([]uint32), "columns of patients"),
		check(t.Originals, new([]Original), "originals"),
		check(t.Hospitals, new([]string), "hospitals"),
		check(t.Results, new([]ResultColumns), "columns of results"),
		check(t.Subject.Hashes, new([]string), "pseudonym labels"),
		check(t.Cleared, new([]string), "cleared columns"),
		check(t.Personal, new([]uint32), "personal columns"),
		check(t.Held.Options, new(AttachOptions), "attach options"),
	)
}

// decodeTrait parses a trait of a valid definition. An empty text leaves the value unchanged.
func decodeTrait(text string, into any) {
	_ = storedjson.Decode(text, into, "a trait") // Validate has refused a text that does not parse
}
