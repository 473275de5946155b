package roster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// A number that is similar to an opt-out becomes an entry of the list, under protection.SimilarPeriod. So it is hidden
// wherever an opt-out is: in copies, which have only pseudonyms, in rollups, and on nodes of an earlier release.

// Spellings is one version of the platform's opt-out list, indexed for similar numbers. It is immutable.
type Spellings struct {
	List *schema.Table

	given   map[string][]entry  // the entries that somebody has given, by fold
	similar map[entry]bool      // those that were added for them
	sources map[string][]string // those of the given entries, by subject.FoldSource
}

// SpellingsCache reads the list once for each of its versions. The zero value is ready for concurrent use.
type SpellingsCache struct {
	mu      sync.Mutex // not held while the list is read, since a store may hang
	version [3]uint64
	latest  *Spellings
}

// Of returns Lists.Spellings for a snapshot that has been committed.
func (c *SpellingsCache) Of(ctx context.Context, l Lists) (*Spellings, error) {
	list, ok := l.Snap.OptOutList()
	if !ok {
		return l.Spellings(ctx)
	}
	version := [3]uint64{l.Snap.Epoch(), uint64(list.ID), l.Snap.RowsVersion(list.ID)}
	c.mu.Lock()
	latest, isCurrent := c.latest, c.version == version
	c.mu.Unlock()
	if isCurrent {
		return latest, nil
	}

	latest, err := l.Spellings(ctx)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version, c.latest = version, latest
	return latest, nil
}

// Spellings reads the platform's opt-out list, which may be missing.
func (l Lists) Spellings(ctx context.Context) (*Spellings, error) {
	s := &Spellings{given: map[string][]entry{}, similar: map[entry]bool{}, sources: map[string][]string{}}
	list, ok := l.Snap.OptOutList()
	if !ok {
		return s, nil
	}

	s.List = list
	sources := map[string]bool{}
	use, _ := l.useOf(list)
	err := l.Read.each(ctx, l.Snap, list, use, func(e entry, slot catalog.Slot) {
		if slot.Period == protection.SimilarPeriod {
			s.similar[e] = true
		} else if folded := fold(e.Identifier); !slices.Contains(s.given[folded], e) {
			s.given[folded] = append(s.given[folded], e)
			sources[e.Source] = true
		}
	})
	if err != nil {
		return nil, fmt.Errorf("read the opt-out list: %w", err)
	}
	for source := range sources {
		folded := subject.FoldSource(source)
		s.sources[folded] = append(s.sources[folded], source)
	}
	return s, nil
}

func (s *Spellings) isGiven(e entry) bool { return slices.Contains(s.given[fold(e.Identifier)], e) }

func (s *Spellings) isListed(e entry) bool { return s.similar[e] || s.isGiven(e) }

// causesOf returns the given entries for which a similar one may have been added.
func (s *Spellings) causesOf(similar entry) []entry {
	return slices.DeleteFunc(slices.Clone(s.given[fold(similar.Identifier)]), func(e entry) bool {
		return e.Source != similar.Source || e == similar
	})
}

// GivenSince returns the given entries that an earlier version lacks.
func (s *Spellings) GivenSince(old *Spellings) (added []renumber.Patient) {
	for _, entries := range s.given {
		for _, e := range entries {
			if !old.isGiven(e) {
				added = append(added, e)
			}
		}
	}
	return added
}

// EntriesIn returns the entries that some deliveries have given to the platform's list.
func (l Lists) EntriesIn(ctx context.Context, deliveries ...schema.ID) (given []renumber.Patient, _ error) {
	list, ok := l.Snap.OptOutList()
	if !ok {
		return nil, nil
	}
	use, _ := l.useOf(list)
	for _, id := range deliveries {
		err := l.Read.eachIn(ctx, l.Snap.RowsOf(id), list, use, func(e entry, slot catalog.Slot) {
			if slot.Period != protection.SimilarPeriod {
				given = append(given, e)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return given, nil
}

// EntriesNear returns the given entries that are similar to an unlisted number in some deliveries of a table. It reads
// only those of sources with an entry, and only the segments that are new since a catalog index.
func (l Lists) EntriesNear(
	ctx context.Context, s *Spellings, t *schema.Table, since uint64,
) ([]renumber.Patient, error) {
	if len(s.given) == 0 {
		return nil, nil
	}
	// A load must not pay for each hospital on the list, so the spellings of a stored source are looked up once.
	twins, listedAs := l.Twins(), map[string][]string{}
	spellingsOf := func(stored string) []string {
		if _, known := listedAs[stored]; !known {
			isOther := func(listed string) bool { return listed != stored && !twins.Are(listed, stored) }
			listedAs[stored] = slices.DeleteFunc(slices.Clone(s.sources[subject.FoldSource(stored)]), isOther)
		}
		return listedAs[stored]
	}
	meetsAll := func(stored string) bool { return !t.Subject.PerSource || stored == "" }
	hasEntries := func(source string) bool {
		source = strings.TrimSpace(source)
		hasUnsourced := slices.Contains(s.sources[""], "")
		return t.Subject.SourceColumn != 0 || meetsAll(source) || hasUnsourced || len(spellingsOf(source)) > 0
	}

	near := map[renumber.Patient]bool{}
	var folded []byte
	finder, decided := l.Finder(t), l.decisions()
	visit := func(p renumber.Patient) bool {
		folded = appendFolded(folded[:0], p.Identifier)
		entries := s.given[string(folded)]
		if len(entries) == 0 {
			return true
		}
		spellings := spellingsOf(p.Source)
		for _, e := range entries {
			if isAtSource := meetsAll(p.Source) || e.Source == "" || slices.Contains(spellings, e.Source); !isAtSource {
				continue
			}
			other := entry{Source: e.Source, Identifier: p.Identifier}
			if !near[e] && !s.isListed(other) && !decided.differ(e, other) {
				near[e] = true
			}
		}
		return true
	}
	for d := range l.Snap.ChangedAfter(t.ID, since) {
		if d.Removed != 0 || !hasEntries(d.Source) {
			continue
		}
		for _, seg := range l.Snap.RowsOf(d.ID) {
			if isBorrowed := seg.Delivery != d.ID; isBorrowed && since > 0 {
				continue
			}
			if err := finder.EachPatientIn(ctx, renumber.Stored{Table: t, Segment: seg}, visit); err != nil {
				return nil, err
			}
		}
	}
	return slices.Collect(maps.Keys(near)), nil
}

// SimilarEntries returns the rows to add to the list for some of its given entries, or nil. They have the other numbers
// of the similar patients too. An error comes with the rows that are known to be needed.
func (l Lists) SimilarEntries(ctx context.Context, s *Spellings, given []renumber.Patient) (*batch.Batch, error) {
	search := SimilarSearch{Lists: l, Proves: (*schema.Table).IsProtectedOriginal}
	for _, t := range l.Snap.Tables() {
		if t.ObeysOptOuts() && t.Subject.Hashes == "" && !t.OnlyCarries() {
			search.Tables = append(search.Tables, t)
		}
	}
	found, failure := search.Find(ctx, given)

	added, decided := map[renumber.Patient]bool{}, l.decisions()
	for _, one := range found {
		other := entry{Source: one.Given.Source, Identifier: one.Stored.Identifier}
		if !s.isListed(other) && !decided.differ(one.Given, other) {
			added[other] = true
		}
	}
	merges, err := l.FindMerges(ctx, slices.Collect(maps.Keys(added)), (*schema.Table).IsProtectedOriginal)
	if err != nil {
		return l.rowsOfList(s.List, added), err
	}
	for p := range merges.found {
		if !s.isListed(p) {
			added[p] = true
		}
	}
	return l.rowsOfList(s.List, added), failure
}

// StillSimilar returns the rows that keep the similar entries which a file is about to replace, or nil. A file decides
// nothing, so they stay as long as their causes do. l and s are the state with the file.
func (l Lists) StillSimilar(ctx context.Context, s, old *Spellings) (*batch.Batch, error) {
	kept := map[renumber.Patient]bool{}
	for e := range old.similar {
		if !s.isListed(e) && len(s.causesOf(e)) > 0 {
			kept[e] = true
		}
	}
	merges, err := l.FindMerges(ctx, slices.Collect(maps.Keys(kept)), (*schema.Table).IsProtectedOriginal)
	if err != nil {
		return l.rowsOfList(s.List, kept), err
	}
	for p := range merges.found {
		if old.similar[p] && !s.isListed(p) {
			kept[p] = true
		}
	}
	return l.rowsOfList(s.List, kept), nil
}

// Orphaned counts the similar entries that have lost their last cause since an earlier version.
func (s *Spellings) Orphaned(old *Spellings) (n int) {
	for e := range s.similar {
		if !s.isGiven(e) && len(s.causesOf(e)) == 0 && len(old.causesOf(e)) > 0 {
			n++
		}
	}
	return n
}

func (l Lists) rowsOfList(list *schema.Table, patients map[renumber.Patient]bool) *batch.Batch {
	if len(patients) == 0 {
		return nil
	}
	use, _ := l.useOf(list)
	return (&Carry{List: list, use: use}).rowsFor(patients)
}

// Hurried returns Lists that give up once they have waited a little for the object store, which may hang.
func (l Lists) Hurried() Lists {
	snap := l.Snap
	isCold := func(seg schema.Segment) bool { return snap.IsCold(seg.Delivery, seg.ID) }
	l.Read = l.Read.withTimeLimit(maxColdWait, isCold)
	return l
}
