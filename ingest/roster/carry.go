package roster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// CarriedPeriod is the period of the deliveries with the entries that a Carry has added to a list.
const CarriedPeriod = "carried-over"

// Carry works out what one list needs so that it goes on hiding its patients when rows of a table change their number.
// It is not safe for concurrent use.
type Carry struct {
	List *schema.Table
	// Finder wants the patients on the list.
	Finder *renumber.Finder

	use     protection.ListUse
	origins map[renumber.Patient]*origin
}

// origin is a number from which rows move.
type origin struct {
	to         map[renumber.Patient]bool
	moved, had int64  // rows
	key        string // of one of the results
}

// Carries returns a Carry for each list whose entries hide rows of a table.
func (l Lists) Carries(ctx context.Context, t *schema.Table) (all []*Carry, _ error) {
	for _, list := range l.Snap.Tables() {
		obeyed := list.OptOutList && t.ObeysOptOuts() && t.Subject.Hashes == ""
		if !obeyed && !l.Policy.IsList(list) {
			continue
		}
		use, _ := l.useOf(list)
		obeyed = obeyed || slices.ContainsFunc(use.Targets, func(target protection.Target) bool {
			return target.Table.ID == t.ID && target.Identifier == t.Subject.Column
		})
		if !obeyed || !use.Hides || use.Identifier == 0 || l.Snap.Totals(list.ID).Rows == 0 {
			continue
		}

		entries, err := l.entriesWithTwins(ctx, list, use)
		if err != nil {
			return nil, fmt.Errorf("read the list %q: %w", list.Name, err)
		}
		all = append(all, l.newCarry(t, list, use, entries))
	}
	return all, nil
}

func (l Lists) newCarry(t, list *schema.Table, use protection.ListUse, entries []entry) *Carry {
	return &Carry{
		List: list, use: use, origins: map[renumber.Patient]*origin{},
		Finder: l.finderOf(t, entries),
	}
}

// Add notes the move of one row.
func (c *Carry) Add(m renumber.Move) {
	from, to := c.Finder.Person(m.From), c.Finder.Person(m.To)
	if from == to || from.Identifier == "" || !c.Finder.Wanted(from) && !c.Finder.Wanted(to) {
		return
	}
	o := c.origins[from]
	if o == nil {
		o = &origin{to: map[renumber.Patient]bool{}}
		c.origins[from] = o
	}
	o.to[to] = true
	o.moved++
	if !c.Finder.Wanted(to) {
		o.key = cmp.Or(o.key, m.Key)
	}
}

// Plan returns the entries to add, as rows of the list, or nil.
//
// If all rows of a number move to one other number, the two are one person, and both must be listed if either is. If
// only some rows of a listed number move, they may have been another patient's all along. Plan then refuses, unless the
// new number is listed too or mixUp says so.
func (c *Carry) Plan(ctx context.Context, mixUp bool) (*batch.Batch, error) {
	if err := c.countRows(ctx); err != nil {
		return nil, err
	}

	listed, added := c.Finder.Wanted, map[renumber.Patient]bool{}
	for from, o := range c.origins {
		if o.moved < o.had || len(o.to) > 1 || !c.canAdd() {
			continue
		}
		for to := range o.to {
			// When numbers are shifted or swapped, the listed number that a row gets was somebody else's.
			joinsListed := !listed(from) && c.origins[to] == nil && !mixUp
			if joinsListed {
				added[from] = true
			} else if !listed(to) && to.Identifier != "" {
				added[to] = true
			}
		}
	}

	var unclear []*origin
	isShown := func(p renumber.Patient) bool { return !listed(p) && !added[p] }
	for _, o := range c.origins {
		if slices.ContainsFunc(slices.Collect(maps.Keys(o.to)), isShown) {
			unclear = append(unclear, o)
		}
	}
	if len(unclear) > 0 && !mixUp {
		return nil, c.errUnclear(unclear)
	}
	return c.rowsFor(added), nil
}

func (c *Carry) countRows(ctx context.Context) error {
	if len(c.origins) == 0 {
		return nil
	}
	concerned := sourcesOf(c.Finder.Table, slices.Collect(maps.Keys(c.origins)))
	return c.Finder.EachPatient(ctx, concerned, func(p renumber.Patient) {
		if o := c.origins[c.Finder.Person(p)]; o != nil {
			o.had++
		}
	})
}

// canAdd reports whether a number and a source make a whole entry that only hides. The numbers in a copy are its
// maker's own, and say nothing about the hospitals' patients.
func (c *Carry) canAdd() bool {
	if t := c.Finder.Table; t.FromProtected && t.Private {
		return false
	}
	isFilled := func(column schema.Column) bool {
		return column.Type == schema.TypeVarchar && (column.ID == c.use.Identifier || column.ID == c.use.Source)
	}
	for _, column := range c.List.Columns {
		if !isFilled(column) {
			return false
		}
	}
	isWritable := !catalog.IsComputed(c.List) && !c.List.IsAttached()
	return isWritable && c.use.Source != schema.VirtualSourceID && (c.List.OptOutList || !c.use.Admits)
}

func (c *Carry) rowsFor(patients map[renumber.Patient]bool) *batch.Batch {
	if len(patients) == 0 {
		return nil
	}
	all := slices.Collect(maps.Keys(patients))
	rows := &batch.Batch{Len: len(all)}
	for _, column := range c.List.Columns {
		cells := batch.NewBuilder(column.Type, len(all))
		for _, p := range all {
			if column.ID == c.use.Identifier {
				cells.Text(p.Identifier)
			} else {
				cells.Text(p.Source)
			}
		}
		rows.Cols = append(rows.Cols, cells.Finish())
	}
	return rows
}

// errUnclear quotes a result's key, and no patient's number: errors outlive erasures in logs and job records.
func (c *Carry) errUnclear(unclear []*origin) error {
	var example string
	if key := slices.MaxFunc(unclear, func(a, b *origin) int { return cmp.Compare(a.key, b.key) }).key; key != "" {
		example = fmt.Sprintf(", such as result %.80q,", key)
	}
	why := "not all rows of the number move to one new number"
	if !c.canAdd() {
		why = "the entry cannot be carried over"
	}
	return errs.New(errs.Conflict, "opt-out-unclear", "rows of %s on the list %q%s would no longer be hidden, and %s; "+
		"nothing was changed", plural.Count(len(unclear), "patient"), c.List.Name, example, why).
		WithHint("if it is the same person, add the new number to %s first; if the rows were another patient's, have "+
			"a steward use SET STATEMENT %s = 1 FOR UPDATE ..., or approve or revert with --mix-up (over HTTP, "+
			"mix_up=1)", c.List.Name, protection.MixUpVariable)
}
