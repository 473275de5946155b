package roster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/subject"
)

// Review returns a warning for each list of a new policy that has entries which match nobody. It refuses a list that
// was created from a file without a header, and so has its first entry as the name of a column.
func (l Lists) Review(ctx context.Context, rights *access.Rights, p *access.RowPolicy) (warnings []string, _ error) {
	for _, list := range l.Snap.Tables() {
		if !p.ReadsList(list.ID) || l.Snap.Totals(list.ID).Rows > MaxEntries {
			continue
		}
		use := protection.UseIn(l.Snap, p, l.Classify, list)
		if use.Identifier == 0 || !rights.ForUpkeep().Table(list).Whole() {
			continue
		}
		c := &Change{ListUse: use, lists: l, list: list, twins: l.Twins(), entries: map[entry]bool{}}
		err := l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) { c.entries[e] = true })
		if err != nil { // a restriction must not wait for a damaged list, under which queries fail anyway
			warnings = append(warnings, fmt.Sprintf("the entries of %s could not be checked: %v", list.Name, err))
			continue
		}

		heading := list.Columns[list.ColumnByID(use.Identifier)].Name
		isNamesake := func(t protection.Target) bool { return t.Table.Column(heading) >= 0 }
		if !slices.ContainsFunc(use.Targets, isNamesake) && c.IsEntry(ctx, l.Read, l.Snap, rights, heading) {
			return nil, errs.New(errs.Meaning, "list-incomplete", "list %q seems to come from a file without a "+
				"header: its first entry has become the name of its column", list.Name).
				WithHint("drop the table and load the file with header=0; if the name is no entry, rename the column")
		}
		if n := c.Unmatched(ctx, l.Read, l.Snap, rights); n != nil && *n > 0 {
			warnings = append(warnings, fmt.Sprintf("%d of the entries of %s %s nobody so far; %s", *n, list.Name,
				plural.Pick(*n, "matches", "match"), UnmatchedAdvice))
		}
	}
	return warnings, nil
}

// IsEntry reports whether a heading resembles the entries, or names somebody in a table that uses the list.
func (c *Change) IsEntry(
	ctx context.Context, read Reader, snap *catalog.Snapshot, rights *access.Rights, heading string,
) bool {
	if c.Resembles(heading) {
		return true
	}
	probe := *c
	probe.entries = map[entry]bool{{identifier: string(subject.Canonical([]byte(heading)))}: true}
	unmatched := probe.Unmatched(ctx, read, snap, rights)
	return unmatched != nil && *unmatched == 0
}

// Resembles reports whether a heading has digits, and the letters of an entry, as P1 has above P20.
func (c *Change) Resembles(heading string) bool {
	if !strings.ContainsFunc(heading, unicode.IsDigit) {
		return false
	}
	letters := lettersOf(heading)
	for e := range c.entries {
		if lettersOf(e.identifier) == letters {
			return true
		}
	}
	return false
}

func lettersOf(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
}
