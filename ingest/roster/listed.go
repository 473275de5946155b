package roster

import (
	"context"
	"fmt"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/fhir"
)

// EachListed yields the identifiers on all lists that may mean the patients of a source, or of any if that is empty.
// hidesByPolicy is set for a list that hides people, unless it is the platform's.
func (l Lists) EachListed(ctx context.Context, source string, yield func(identifier string, hidesByPolicy bool)) error {
	twins := l.Twins()
	source = strings.TrimSpace(source)
	for _, list := range l.Snap.Tables() {
		use, isList := l.useOf(list)
		if !isList || use.Identifier == 0 || list.IsAttached() {
			continue
		}
		err := l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) {
			if source == "" || e.Source == "" || e.Source == source || twins.Are(source, e.Source) {
				yield(e.Identifier, use.Hides && !list.OptOutList)
			}
		})
		if err != nil {
			return fmt.Errorf("read the list %q: %w", list.Name, err)
		}
	}
	return nil
}

// otherSpellings returns the entries under which loads store the patients that some entries name by FHIR references.
func otherSpellings(servers fhir.Servers, entries []entry) (others []entry) {
	for _, e := range entries {
		for _, s := range servers.Spellings(e.Source, e.Identifier) {
			others = append(others, entry{Source: s.Source, Identifier: s.Identifier})
		}
	}
	return others
}

func isReference(e entry) bool {
	_, ok := fhir.Parse(e.Identifier)
	return ok
}
