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
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Skipped is a line that the load of a table has skipped on a guess.
type Skipped struct {
	Delivery schema.ID
	Line     int64
	Cells    []string // those that may be identifiers
}

// Review returns a warning for each list of a new policy that has entries which match nobody. It refuses a list that
// was created from a file without a header, and so has its first entry as the name of a column, or whose load has
// skipped an entry before the table was known to be a list.
func (l Lists) Review(
	ctx context.Context, rights *access.Rights, p *access.RowPolicy, skippedIn func(*schema.Table) ([]Skipped, error),
) (warnings []string, _ error) {
	for _, list := range l.Snap.Tables() {
		if !p.ReadsList(list.ID) {
			continue
		}
		more, err := l.review(ctx, rights, list, protection.UseIn(l.Snap, p, l.Classify, list), skippedIn)
		if err != nil {
			return nil, err
		}
		warnings = append(warnings, more...)
	}
	return warnings, nil
}

// CheckForRelease refuses what Review does, for a list that a new release is to obey.
func (l Lists) CheckForRelease(
	ctx context.Context, rights *access.Rights, list *schema.Table, skippedIn func(*schema.Table) ([]Skipped, error),
) error {
	use, _ := l.useOf(list)
	for _, t := range l.Snap.Tables() {
		if t.HasSubject() && t.ID != list.ID && !t.Reference && !t.Private {
			use.Targets = append(use.Targets, protection.Target{Table: t, Identifier: t.Subject.Column})
		}
	}
	_, err := l.review(ctx, rights, list, use, skippedIn)
	return err
}

func (l Lists) review(
	ctx context.Context, rights *access.Rights, list *schema.Table, use protection.ListUse,
	skippedIn func(*schema.Table) ([]Skipped, error),
) (warnings []string, _ error) {
	if use.Identifier == 0 || l.Snap.Totals(list.ID).Rows > MaxEntries || !rights.ForUpkeep().Table(list).Whole() {
		return nil, nil
	}
	c := &Change{ListUse: use, lists: l, list: list, twins: l.Twins(), entries: map[entry]bool{}}
	err := l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) { c.entries[e] = true })
	if err != nil { // a restriction must not wait for a damaged list, under which queries fail anyway
		return []string{fmt.Sprintf("the entries of %s could not be checked: %v", list.Name, err)}, nil
	}

	heading := list.Columns[list.ColumnByID(use.Identifier)].Name
	isNamesake := func(t protection.Target) bool { return t.Table.Column(heading) >= 0 }
	if !slices.ContainsFunc(use.Targets, isNamesake) && c.IsEntry(ctx, l.Snap, rights, heading) {
		return nil, errs.New(errs.Meaning, "list-incomplete", "list %q seems to come from a file without a "+
			"header: its first entry has become the name of its column", list.Name).
			WithHint("drop the table and load the file with header=0; if the name is no entry, rename the column")
	}

	switch skipped, err := skippedIn(list); {
	case c.hasEntry(ctx, l, rights, skipped):
		return nil, errs.New(errs.Meaning, "list-incomplete", "the load of list %q seems to have skipped an entry; "+
			"see %s", list.Name, locate(skipped)).
			WithHint("revert the delivery, and load the file without its titles and totals, declaring skip=0, " +
				"header_rows=1 and trailer=0")
	case err != nil:
		warnings = append(warnings, fmt.Sprintf("the receipts of %s could not be checked: %v", list.Name, err))
	case len(skipped) > 0:
		warnings = append(warnings, fmt.Sprintf("the load of %s has skipped lines; check that none is an entry: %s",
			list.Name, locate(skipped)))
	}

	if n := c.countUnmatched(ctx, l.Read, l.Snap, rights); n != nil && *n > 0 {
		warnings = append(warnings, fmt.Sprintf("%d of the entries of %s %s nobody so far; %s", *n, list.Name,
			plural.Pick(*n, "matches", "match"), UnmatchedAdvice))
	}
	return warnings, nil
}

// hasEntry is IsEntry for the cells of some lines, with one search for all.
func (c *Change) hasEntry(ctx context.Context, l Lists, rights *access.Rights, lines []Skipped) bool {
	probe := *c
	probe.entries = map[entry]bool{}
	for _, line := range lines {
		for _, cell := range line.Cells {
			if c.Resembles(cell) {
				return true
			}
			if identifier := subject.Canonical([]byte(cell)); len(identifier) > 0 {
				probe.entries[entry{Identifier: string(identifier)}] = true
			}
		}
	}
	if len(probe.entries) == 0 {
		return false
	}
	unmatched := probe.countUnmatched(ctx, l.Read, l.Snap, rights)
	return unmatched != nil && *unmatched < int64(len(probe.entries))
}

// locate says where the first few lines are. It quotes none.
func locate(lines []Skipped) string {
	const maxListed = 5
	var places []string
	for _, s := range lines[:min(len(lines), maxListed)] {
		places = append(places, fmt.Sprintf("line %d of delivery %s", s.Line, s.Delivery))
	}
	return strings.Join(places, ", ")
}

// IsEntry reports whether a heading resembles the entries, or names somebody in a table that uses the list.
func (c *Change) IsEntry(ctx context.Context, snap *catalog.Snapshot, rights *access.Rights, heading string) bool {
	if c.Resembles(heading) {
		return true
	}
	probe := *c
	probe.entries = map[entry]bool{{Identifier: string(subject.Canonical([]byte(heading)))}: true}
	unmatched := probe.countUnmatched(ctx, c.lists.Read, snap, rights)
	return unmatched != nil && *unmatched == 0
}

// Resembles reports whether a heading has digits, and the letters of an entry, as P1 has above P20.
func (c *Change) Resembles(heading string) bool {
	if !strings.ContainsFunc(heading, unicode.IsDigit) {
		return false
	}
	letters := lettersOf(heading)
	for e := range c.entries {
		if lettersOf(e.Identifier) == letters {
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
