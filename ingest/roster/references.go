package roster

import (
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/storage/schema"
)

// Version 0.5 stored FHIR references as they stood, and CSV files still do. No rule can list all versions of a
// reference, so a wish finds them in the rows, like the other numbers of its patient.

// followReferences returns the references under which a table has the patients of some others. A patient who has any
// is returned too.
func (m *Merges) followReferences(
	ctx context.Context, l Lists, t *schema.Table, numbers []renumber.Patient,
) (found []renumber.Patient, _ error) {
	wanted := map[string][]renumber.Patient{} // by Reference.Patient
	for _, p := range numbers {
		if r, ok := fhir.Parse(p.Identifier); ok {
			wanted[r.Patient] = append(wanted[r.Patient], p)
		}
	}
	if len(wanted) == 0 {
		return nil, nil
	}

	finder := l.Finder(t)
	stored, named := map[renumber.Patient]fhir.Reference{}, map[string]map[string]bool{}
	concerned := sourcesOf(t, slices.Concat(slices.Collect(maps.Values(wanted))...))
	err := finder.EachPatient(ctx, concerned, func(p renumber.Patient) {
		r, ok := fhir.Parse(p.Identifier)
		if p = finder.Person(p); ok && wanted[r.Patient] != nil {
			stored[p] = r
		}
		if ok && r.Server != "" && !named[p.Source][r.Server] {
			if named[p.Source] == nil {
				named[p.Source] = map[string]bool{}
			}
			named[p.Source][r.Server] = true
		}
	})
	if err != nil {
		return nil, err
	}

	recorded, _ := fhir.ServersIn(l.Snap) // a damaged record leaves what the rows show
	for other, r := range stored {
		unversioned := fhir.Reference{Server: r.Server, Patient: r.Patient}.String()
		isStored := func(s fhir.Spelling) bool { return s.Identifier == unversioned }
		// As for a load, the only server that a source has named is its own.
		isOwn := func(server string) bool {
			servers := named[other.Source]
			return server == "" || len(recorded[other.Source]) == 0 && len(servers) == 1 && servers[server]
		}

		for _, p := range wanted[r.Patient] {
			given, _ := fhir.Parse(p.Identifier)
			isElsewhere := p.Source != "" && other.Source != "" && p.Source != other.Source
			spellings := recorded.Spellings(other.Source, p.Identifier)
			isSure := given.Server == r.Server || slices.ContainsFunc(spellings, isStored)
			switch {
			case isElsewhere, other.Identifier == p.Identifier:
			case isSure && r.Version == "": // every wish covers that spelling anyway
			case isSure || isOwn(given.Server) && isOwn(r.Server):
				m.tie(p, other)
				m.versions[other] = m.versions[other] || isSure
				found = append(found, p, other)
			}
		}
	}
	return found, nil
}

// IsVersion reports whether a number that Of has returned is a stored version of the given FHIR reference. That is no
// other number, and no mix-up.
func (m *Merges) IsVersion(found, given renumber.Patient) bool {
	return m.versions[found] && slices.Contains(m.same[given], found)
}
