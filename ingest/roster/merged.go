package roster

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MergedNumbers returns, as rows of the platform's opt-out list, the numbers that were merged with some new entries and
// that are not listed yet, or nil. A merge after the opt-out would have listed them too. As entries, they outlast the
// history from which they are known, an erasure and a restore.
func (l Lists) MergedNumbers(ctx context.Context, list *schema.Table, added []renumber.Patient) (*batch.Batch, error) {
	merges, err := l.FindMerges(ctx, added, (*schema.Table).IsProtectedOriginal)
	if err != nil || len(merges.found) == 0 {
		return nil, err
	}
	use, _ := l.useOf(list)
	err = l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) { delete(merges.found, e) })
	return l.rowsOfList(list, merges.found), err
}

// Merges is what the tables and earlier erasures know about the other numbers of some patients.
type Merges struct {
	// found has every number that may be theirs. It includes one whose rows have gone to several numbers.
	found map[renumber.Patient]bool
	// same ties a number to each one that has got all its rows, in both directions.
	same  map[renumber.Patient][]renumber.Patient
	links map[renumber.Patient][]erasure.Link
	// versions has the stored FHIR references that differ from another number of the patient only by a version.
	versions map[renumber.Patient]bool

	numeric bool // some of those are as a numeric column has them
}

// FindMerges follows some numbers through the tables that pass a test. A number without a source stands for those of
// all sources. Both opt-outs and erasures find a patient's other numbers here.
func (l Lists) FindMerges(
	ctx context.Context, numbers []renumber.Patient, searched func(*schema.Table) bool,
) (*Merges, error) {
	m := &Merges{
		found: map[renumber.Patient]bool{}, same: map[renumber.Patient][]renumber.Patient{},
		links: map[renumber.Patient][]erasure.Link{}, versions: map[renumber.Patient]bool{},
	}
	given := numbers
	for len(numbers) > 0 { // a number may have been merged again, or several into one
		found, err := m.followLinks(l, numbers)
		if err != nil {
			return nil, err
		}
		for _, t := range l.Snap.Tables() {
			if !t.HasSubject() || !searched(t) {
				continue
			}
			inTable, err := m.followRows(ctx, l, t, numbers)
			if err != nil {
				return nil, err
			}
			references, err := m.followReferences(ctx, l, t, numbers)
			if err != nil {
				return nil, err
			}
			found = slices.Concat(found, inTable, references)
		}

		numbers = nil
		for _, p := range found {
			if !m.found[p] {
				m.found[p] = true
				numbers = append(numbers, p)
			}
		}
		if slices.Equal(numbers, given) { // the search has led back, and would only repeat itself
			break
		}
	}
	return m, nil
}

// followLinks returns the numbers that an erasure under one of the given ones has spared.
func (m *Merges) followLinks(l Lists, numbers []renumber.Patient) (found []renumber.Patient, _ error) {
	if erasure.Requested(l.Snap) == 0 {
		return nil, nil
	}
	twins := l.Twins()
	for _, p := range numbers {
		links, err := erasure.Links(l.Snap, p.Identifier, func(source string) bool {
			return source == "" || p.Source == "" || source == p.Source || twins.Are(source, p.Source)
		})
		if err != nil {
			return nil, err
		}
		for _, link := range links {
			m.links[p] = append(m.links[p], link)
			for _, n := range link.Spared {
				other := renumber.Patient{Source: n.Source, Identifier: n.Identifier}
				m.tie(p, other)
				found = append(found, other)
			}
		}
	}
	return found, nil
}

// followRows returns the numbers that were merged into the given ones in a table, and those into which they were.
func (m *Merges) followRows(
	ctx context.Context, l Lists, t *schema.Table, numbers []renumber.Patient,
) ([]renumber.Patient, error) {
	concerned := sourcesOf(t, numbers)
	finder := l.finderOf(t, numbers)
	histories := finder.Histories(concerned)
	found, err := finder.Merged(ctx, histories, concerned)
	if err != nil {
		return nil, err
	}
	moves, err := finder.Successors(ctx, histories, concerned)
	for _, move := range moves {
		m.tie(move.From, move.To)
		found = append(found, move.To)
	}
	if err != nil || len(found) == 0 {
		return nil, err
	}

	// The table may spell a given number otherwise: without its source, or without its leading zeros.
	for _, p := range numbers {
		stored := finder.Person(p)
		m.tie(p, stored)
		if t.LostZeros() {
			stored.Identifier = plainNumber(p.Identifier)
			m.numeric = true
			m.tie(p, stored)
		}
	}
	return found, nil
}

// sourcesOf returns a test for the sources whose deliveries to a table may have some numbers.
func sourcesOf(t *schema.Table, numbers []renumber.Patient) func(source string) bool {
	named := map[string]bool{}
	for _, p := range numbers {
		named[p.Source] = true
	}
	anySource := named[""] || !t.Subject.PerSource || t.Subject.SourceColumn != 0
	return func(source string) bool { return anySource || named[strings.TrimSpace(source)] }
}

func (m *Merges) tie(a, b renumber.Patient) {
	if a != b && !slices.Contains(m.same[a], b) {
		m.same[a], m.same[b] = append(m.same[a], b), append(m.same[b], a)
	}
}

// IsSpelling reports whether a number that Of has returned is the given one without its leading zeros.
func (m *Merges) IsSpelling(found, given renumber.Patient) bool {
	return m.numeric && found.Identifier == plainNumber(given.Identifier)
}

// Of returns the numbers that are sure to be one patient's, beginning with the given one, and the links among them. It
// leaves out a number whose rows have gone to several others, since that may have stood for several people.
func (m *Merges) Of(p renumber.Patient) (numbers []renumber.Patient, links []erasure.Link) {
	numbers = []renumber.Patient{p}
	seen := map[renumber.Patient]bool{p: true}
	for i := 0; i < len(numbers); i++ {
		links = append(links, m.links[numbers[i]]...)
		for _, other := range m.same[numbers[i]] {
			if !seen[other] {
				seen[other], numbers = true, append(numbers, other)
			}
		}
	}
	return numbers, links
}
