package exclude

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// A row of a copy goes if any patient that it carries is erased, and not only its subject.

func carriedBesideSubject(t *schema.Table) []schema.CarriedPatient {
	return slices.DeleteFunc(t.CarriedPatients(), func(p schema.CarriedPatient) bool {
		return p.Identifier == t.Subject.Column
	})
}

// carriesListed tests a row. columns begins with the table's, of which only the carried ones need be set.
func (s *Screen) carriesListed(columns []*batch.Vector, row int) (listed bool) {
	for _, p := range s.carried {
		found := s.find(columns[s.table.ColumnByID(p.Identifier)], row)
		if found == nil {
			continue
		}
		source := subject.SeveralSources
		if p.PerSource {
			source = sourceIn(columns[s.table.ColumnByID(p.Source)], row, "")
		}
		listed = s.anyApplies(found, source) || listed
	}
	return listed
}

// carriedColumns returns the IDs of the columns that carriesListed reads.
func (s *Screen) carriedColumns() (ids []uint32) {
	for _, p := range s.carried {
		ids = append(ids, p.Identifier)
		if p.PerSource {
			ids = append(ids, p.Source)
		}
	}
	return ids
}

// onlySubjectMatters reports whether a search of a table may rely on its segments' filters of subjects. Beside a
// pseudonym that its query has selected, a copy carries the same patient.
func onlySubjectMatters(t *schema.Table) bool {
	return len(t.FurtherPatients()) == 0 && (len(carriedBesideSubject(t)) == 0 || t.Subject.IsPseudonymous())
}
