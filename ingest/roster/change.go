package roster

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// MaxEntries bounds the memory of a Change. A larger table is hardly a list that somebody keeps.
	MaxEntries = 5_000_000
	// maxSearchedRows bounds the search for entries that match nobody, which ends early only if there are none.
	maxSearchedRows = 500_000_000
	maxColdWait     = 2 * time.Second
)

// Counts says what a delivery does to a list of people.
type Counts struct {
	Added   int64 `json:"added"`
	Removed int64 `json:"removed"`
	// Unmatched counts the delivered entries that name nobody in the tables which use the list. It is absent if the
	// sender may not read those, or if they are too large or too slow to search.
	Unmatched *int64 `json:"unmatched,omitempty"`
}

// Change collects the entries of one delivery. It is not safe for concurrent use. A nil Change collects nothing.
type Change struct {
	protection.ListUse
	Named, Nameless int64 // rows with an identifier, and without one

	Headings []string // of the delivered file
	// Compare sets these if it finds a removed entry among the Headings, or with its two cells exchanged.
	InHeader, Swapped bool
	// DropsCarried is set by Compare if a removed entry had been carried over from another number of its patient.
	DropsCarried bool

	lists   Lists
	list    *schema.Table
	sender  string
	twins   *sources.Twins
	entries map[entry]bool
}

// NewChange returns nil unless the table is a list of people. sender is the source of the delivery.
func (l Lists) NewChange(list *schema.Table, sender string) *Change {
	snap := l.Snap
	if _, exists := snap.TableByID(list.ID); !exists || snap.Totals(list.ID).Rows > MaxEntries && !list.Reference {
		return nil
	}
	use, isList := l.useOf(list)
	if !isList || use.Identifier == 0 {
		return nil
	}
	return &Change{ListUse: use, lists: l, list: list, sender: sender, twins: l.Twins(), entries: map[entry]bool{}}
}

// IdentifierOf reports whether a table is a list of people, however long, and names the column of its entries if that
// is known.
func (l Lists) IdentifierOf(list *schema.Table) (column string, isList bool) {
	use, isList := l.useOf(list)
	if at := list.ColumnByID(use.Identifier); at >= 0 {
		column = list.Columns[at].Name
	}
	return column, isList
}

// Add takes a batch with the list's columns.
func (c *Change) Add(b *batch.Batch) {
	if c == nil || b == nil {
		return
	}
	b = b.Compact()
	identifier, source := c.list.ColumnByID(c.Identifier), c.list.ColumnByID(c.Source)
	for row := range b.Len {
		e := entry{Identifier: string(renumber.Cell(b.Cols[identifier], row))}
		if source >= 0 {
			e.Source = string(renumber.Cell(b.Cols[source], row))
		} else if c.Source != 0 {
			e.Source = c.sender
		}

		if e.Identifier == "" {
			c.Nameless++
			continue
		}
		if c.Named++; len(c.entries) < MaxEntries {
			c.entries[e] = true
		}
	}
}

// Follow returns rows that are added as they pass.
func (c *Change) Follow(rows storage.Stream) storage.Stream {
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := rows(ctx)
		c.Add(b)
		return b, err
	}
}

// Compare counts against the entries that the sender may know. replaces says which slots the delivery supersedes.
func (c *Change) Compare(
	ctx context.Context, snap *catalog.Snapshot, rights *access.Rights, replaces func(catalog.Slot) bool,
) (*Counts, error) {
	stays, carried := map[entry]bool{}, map[entry]bool{}
	whole := rights.ForUpkeep().Table(c.list).Whole()
	err := c.lists.Read.each(ctx, snap, c.list, c.ListUse, func(e entry, slot catalog.Slot) {
		if c.list.OptOutList && slot.Period == protection.SimilarPeriod { // nobody has given it, and no file lifts it
			return
		}
		if replaced := replaces(slot); whole || replaced {
			stays[e] = stays[e] || !replaced
		}
		if slot.Period == CarriedPeriod {
			carried[e] = true
		}
	})

	counts := &Counts{Added: int64(len(c.entries))}
	for e, kept := range stays {
		if c.entries[e] {
			counts.Added--
		} else if !kept {
			counts.Removed++
			c.DropsCarried = c.DropsCarried || carried[e]
			c.InHeader = c.InHeader || slices.Contains(c.Headings, e.Identifier) && c.list.Column(e.Identifier) < 0
			c.Swapped = c.Swapped || c.entries[entry{Source: e.Identifier, Identifier: e.Source}]
		}
	}
	return counts, err
}

// Unmatched returns Counts.Unmatched. The entries take effect only afterwards, so the count gives up once it has waited
// maxColdWait for the object store, which may hang.
func (c *Change) Unmatched(ctx context.Context, snap *catalog.Snapshot, rights *access.Rights) *int64 {
	return c.countUnmatched(ctx, Lists{Read: c.lists.Read, Snap: snap}.Hurried().Read, snap, rights)
}

// countUnmatched counts the entries that name nobody, or returns nil if it cannot.
func (c *Change) countUnmatched(
	ctx context.Context, read Reader, snap *catalog.Snapshot, rights *access.Rights,
) *int64 {
	if len(c.Targets) == 0 {
		return nil
	}
	s := &search{read: read, snap: snap, missing: maps.Clone(c.entries), budget: maxSearchedRows}
	if s.ofPlatform = c.list.OptOutList; s.ofPlatform {
		s.servers, _ = fhir.ServersIn(snap) // as OptOuts reads them
	}
	s.twins = new(sources.Twins)
	if c.Hides { // an entry admits nobody under another code
		s.twins = c.twins
	}
	for _, target := range c.Targets {
		view := rights.ForUpkeep().Table(target.Table)
		own, _ := view.OwnSources(target.Table)
		switch {
		case view.Whole():
			s.visible = nil
		case len(own.Parts) == 1 && c.isSendersOwn(own.Parts[0], target):
			s.visible = own.Parts[0].Sources
		case !view.Readable && len(c.Targets) > 1 && rights.Can(access.Manage) == nil: // such as a study's own table
			continue
		default: // the count would say who is in rows that the sender cannot see
			return nil
		}
		if !s.in(ctx, target) {
			return nil
		}
	}
	if c.list.OptOutList && rights.Holds(access.Select, c.list) { // others are not told of a patient's other numbers
		if err := c.strikeOffMerged(ctx, s.missing); err != nil {
			return nil
		}
	}
	return new(int64(len(s.missing)))
}

// strikeOffMerged removes the entries whose rows have moved to another number, to which the opt-out is carried over.
// A search gives only the other numbers, but the search from those leads back to the entry.
func (c *Change) strikeOffMerged(ctx context.Context, missing map[entry]bool) error {
	merges, err := c.lists.FindMerges(ctx, slices.Collect(maps.Keys(missing)), (*schema.Table).IsProtectedOriginal)
	if err != nil {
		return err
	}
	merged := merges.found
	for p := range merges.links { // an erasure under that number has spared others
		merged[p] = true
	}

	// An empty source stands for every hospital, in an entry and in a table whose sources share their numbers.
	inAnySource := map[string]bool{}
	for e := range merged {
		inAnySource[e.Identifier] = true
	}
	maps.DeleteFunc(missing, func(e entry, _ bool) bool {
		return merged[e] || merged[entry{Identifier: e.Identifier}] || e.Source == "" && inAnySource[e.Identifier]
	})
	return nil
}

func (c *Change) isSendersOwn(p access.Part, target protection.Target) bool {
	return p.CoversRows(access.Part{Sources: []string{c.sender}}) && len(p.Sources) > 0 &&
		p.ShowsInClear(target.Identifier)
}

// UnmatchedAdvice says what to do about entries that match nobody.
const UnmatchedAdvice = "check the source, the case and leading zeros, and whether the number was changed"
