package roster

import (
	"slices"

	"github.com/assaydb/assay/ingest/renumber"
)

// SimilarOnlyTo returns the numbers that are hidden for their spelling, and that have no cause but some given entries.
func (s *Spellings) SimilarOnlyTo(given []renumber.Patient) (found []renumber.Patient) {
	isOther := func(cause entry) bool { return !slices.Contains(given, cause) }
	for similar := range s.similar {
		if causes := s.causesOf(similar); len(causes) > 0 && !slices.ContainsFunc(causes, isOther) {
			found = append(found, similar)
		}
	}
	return found
}

// GivenLike returns the other given entries that differ from some numbers only in their spelling.
func (s *Spellings) GivenLike(numbers []renumber.Patient) (found []renumber.Patient) {
	for _, number := range numbers {
		for _, e := range s.causesOf(number) {
			if !slices.Contains(numbers, e) && !slices.Contains(found, e) {
				found = append(found, e)
			}
		}
	}
	return found
}
