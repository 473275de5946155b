package roster

import (
	"cmp"
	"context"
	"strings"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/schema"
)

// earlierNumbers finds the numbers under which the results of those who have opted out once counted. A table's past and
// its older copies still have those numbers. The zero value is ready for concurrent use.
type earlierNumbers struct {
	mu     sync.Mutex
	tables map[uint32]*numbersOfTable // the values are immutable
}

type numbersOfTable struct {
	version [4]uint64 // the epoch, the table's definition and rows, and the entries
	sources map[string]numbersOfSource
}

type numbersOfSource struct {
	version [2]uint64 // of its history and of its entries
	until   map[renumber.Patient]uint64
}

// in returns the earlier numbers that a table may have at a catalog index, which is 0 for the present.
func (n *earlierNumbers) in(
	ctx context.Context, l Lists, entries []entry, t *schema.Table, at uint64,
) (found []entry, _ error) {
	isCopy := t.FromProtected && !t.IsProtectedOriginal()
	if len(entries) == 0 || at == 0 && !isCopy {
		return nil, nil
	}
	for _, original := range l.Snap.Tables() {
		readAt := at
		switch {
		case !original.Protected || !original.HasSubject():
			continue
		case original.ID == t.ID:
		case isCopy && original.IsProtectedOriginal(): // a number that has changed in any of them is the patient's
			readAt, _ = protection.CopiedAt(l.Snap, t, at)
		default:
			continue
		}
		if readAt == 0 || readAt >= l.Snap.TableChanged(original.ID) {
			continue
		}

		numbers, err := n.of(ctx, l, entries, original)
		if err != nil {
			return nil, err
		}
		for _, source := range numbers.sources {
			for p, until := range source.until {
				if readAt < until && p.Identifier != "" {
					found = append(found, p)
				}
			}
		}
	}
	return found, nil
}

// of reads only the sources whose corrections or entries have changed since the last call.
func (n *earlierNumbers) of(ctx context.Context, l Lists, entries []entry, t *schema.Table) (*numbersOfTable, error) {
	n.mu.Lock()
	last := cmp.Or(n.tables[t.ID], &numbersOfTable{})
	n.mu.Unlock()
	next := &numbersOfTable{
		version: [4]uint64{l.Snap.Epoch(), uint64(t.Version), l.Snap.TableChanged(t.ID), hashOf(entries)},
		sources: map[string]numbersOfSource{},
	}
	if last.version == next.version {
		return last, nil
	}

	bySource := map[string]uint64{}
	for i, e := range entries {
		bySource[e.Source] += hashOf(entries[i : i+1])
	}
	entriesOf := func(source string) uint64 {
		if source == "" || !t.Subject.PerSource || t.Subject.SourceColumn != 0 {
			return next.version[3]
		}
		return bySource[strings.TrimSpace(source)] + bySource[""]
	}

	finder := l.finderOf(t, entries)
	for source, history := range finder.Histories(func(source string) bool { return entriesOf(source) != 0 }) {
		numbers, version := last.sources[source], [2]uint64{history.Version() + uint64(t.Version), entriesOf(source)}
		if numbers.version != version {
			earlier, err := finder.Earlier(ctx, history)
			if err != nil {
				return nil, err
			}
			numbers = numbersOfSource{version, earlier.Numbers}
		}
		next.sources[source] = numbers
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	if n.tables == nil {
		n.tables = map[uint32]*numbersOfTable{}
	}
	n.tables[t.ID] = next
	return next, nil
}

// hashOf does not depend on the order of the entries.
func hashOf(entries []entry) (sum uint64) {
	for _, e := range entries {
		sum += xxh3.HashStringSeed(e.Identifier, xxh3.HashString(e.Source))
	}
	return sum
}
