package access

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// A plain grant is a SELECT without a list of columns. Of a table with patients' rows it opens only the pseudonym, the
// measure, the time and the harmless columns. Those are chosen when it is made, and the others stored in Grant.Closed,
// so that no later change of the table's settings widens it.

// ClosedColumns lists the columns of a table that a plain grant would leave closed. Companions go with their columns.
func ClosedColumns(snap *catalog.Snapshot, t *schema.Table) (closed []Ref) {
	if !t.Protected && !t.FromProtected || t.IsView() || t.Release {
		return nil
	}
	for _, c := range t.Columns {
		if !c.IsCarried() && !t.IsCompanion(c) && !opensPlainly(snap, t, c) {
			closed = append(closed, Ref{c.ID, c.Name})
		}
	}
	return closed
}

func opensPlainly(snap *catalog.Snapshot, t *schema.Table, c schema.Column) bool {
	if c.ID == t.Subject.Column || c.ID == t.Subject.SourceColumn {
		return true
	}
	if t.IsPersonal(c.ID) {
		return false
	}
	if !t.FromProtected || t.IsProtectedOriginal() {
		return opensInOriginal(snap, t, c)
	}

	// A column of a copy is as open as its namesakes in the tables that it comes from.
	inherited := false
	for _, o := range t.OriginalTables() {
		original, ok := snap.LastDefinition(o.ID)
		if !ok || original.Column(c.Name) < 0 {
			continue
		}
		if !opensInOriginal(snap, original, original.Columns[original.Column(c.Name)]) {
			return false
		}
		inherited = true
	}
	return inherited || opensInOriginal(snap, t, c) || opensComputed(t, c)
}

func opensInOriginal(snap *catalog.Snapshot, t *schema.Table, c schema.Column) bool {
	heading := word.Parse(c.Name)
	m, declared := measure.Of(snap, t)
	roles := []string{m.Test, m.Name, m.Time, m.Value, m.Unit, m.RefLow, m.RefHigh}
	partitions := func(p schema.Transform) bool { return p.Column == c.ID }

	switch {
	case word.IsHarmless(c.Name), declared && slices.Contains(roles, c.Name):
		return true
	case c.ID == t.Subject.Column: // only a copy asks, where it may be a pseudonym
		return true
	case word.TraceOf(c.Name) != word.NoTrace:
		return false
	case c.Type.IsTemporal():
		return m.Time == "" && (heading.NamesSamplingTime() || slices.ContainsFunc(t.PartitionBy, partitions))
	}
	return !declared && heading.NamesResultPart()
}

// opensComputed judges a column that a query has named. A figure opens, and a text only if it divides totals.
func opensComputed(t *schema.Table, c schema.Column) bool {
	heading := word.Parse(c.Name)
	isResult := func(r schema.ResultColumns) bool {
		return slices.Contains([]uint32{r.Value, r.Unit, r.Test, r.Name}, c.ID)
	}

	switch {
	case slices.ContainsFunc(t.ResultColumns(), isResult), heading.NamesGroup():
		return true
	case word.TraceOf(c.Name) != word.NoTrace:
		return false
	}
	return !c.Type.IsText() && !c.Type.IsTemporal()
}

// completeSelect refuses a SELECT on a table that awaits its subject, and chooses the columns of a plain one.
func (e *Edit) completeSelect(g *Grant, to string) error {
	t := e.definition(g.Table.Name)
	switch {
	case g.Right != Select || t == nil || isForKeepers(*g, to):
		return nil
	case t.Definer:
		return checkNoStarOverPersonal(t)
	case e.policy.AwaitsSubject(t):
		return ErrAwaitsSubject(t)
	case len(g.Columns) > 0:
		return nil
	}

	if t.Protected || e.policy.StudyOf(t.Database) == nil {
		g.Below = t.NextColumn
	}
	if e.policy.StudyOf(t.Database) == nil {
		g.Closed = ClosedColumns(e.snap, t)
	}
	return nil
}

// NamedReaders lists the users and roles that a grant on a table lets read it without keeping it.
func (p *Policy) NamedReaders(t *schema.Table) []string {
	return slices.DeleteFunc(p.Grantees(t), func(name string) bool {
		reads := func(g Grant) bool { return g.Table.ID == t.ID && g.Right == Select && !isForKeepers(g, name) }
		_, manages := p.UnlimitedGrant(name, Manage, t)
		return manages || !slices.ContainsFunc(p.holdingsOf(name).Grants, reads)
	})
}

// OpensToKeeper reports whether a grantee would keep a table that it is granted.
func OpensToKeeper(grantee string, ownSources bool) bool {
	return isForKeepers(Grant{OwnSources: ownSources}, grantee)
}

func isForKeepers(g Grant, grantee string) bool {
	return fold(grantee) == Steward || fold(grantee) == Administrator || fold(grantee) == Hospital && g.OwnSources
}

// renewPlain extends a plain grant by a later one. What the earlier one has opened stays open.
func (g *Grant) renewPlain(later Grant, t *schema.Table) {
	earlier := *g
	wasOpen := func(ref Ref) bool {
		return t != nil && earlier.Opens(t, t.Columns[t.ColumnByID(ref.ID)])
	}
	g.Below, g.Closed = later.Below, slices.DeleteFunc(slices.Clone(later.Closed), wasOpen)
}

// Opens reports whether a plain grant reaches a column of some version of the table whose definition is today.
func (g Grant) Opens(today *schema.Table, c schema.Column) bool {
	if c.ID >= schema.VirtualSourceID {
		return true
	}
	first := cmp.Or(today.FirstIDs()[c.ID], c.ID)
	isClosed := func(ref Ref) bool {
		return cmp.Or(today.FirstIDs()[ref.ID], ref.ID) == first || fold(ref.Name) == fold(c.Name)
	}

	switch {
	case slices.ContainsFunc(g.Closed, isClosed):
		return false
	case today.Protected:
		return first < max(g.Below, today.ProtectedAt) && !today.Reveals(c.ID)
	}
	return len(g.Closed) == 0 || first < g.Below || c.IsCarried()
}

// columnsOfPlain returns the columns that a plain grant shows to somebody who does not keep the table, or nil for all.
func (b *partBuilder) columnsOfPlain(g Grant) []Ref {
	today := b.current()
	var personal []string
	// Release 0.6 has not looked at the columns of a table that it granted, and has left Below at 0.
	if (g.Table.ID == 0 || g.Below != 0) && b.policy.StudyOf(today.Database) == nil {
		version := *b.table // an earlier one may have columns that were dropped before the grant
		version.Traits = today.Traits
		personal = b.policy.traces.personalColumns(&version)
	}
	if !today.Protected && len(g.Closed)+len(personal) == 0 {
		return nil
	}

	opens := func(c schema.Column) bool { return g.Opens(today, c) && !slices.Contains(personal, c.Name) }
	all := slices.Concat(b.table.Columns, schema.VirtualColumns())
	var open []Ref
	for _, c := range all {
		if base, _ := b.table.Base(c); opens(c) && (base < 0 || opens(b.table.Columns[base])) {
			open = append(open, Ref{c.ID, c.Name})
		}
	}
	if len(open) == len(all) {
		return nil
	}
	return open
}

// GrantMapping lets those who are granted a table read its mapping table, which its standard view needs. It needs no
// right, so the caller must have checked that the actor has just created that.
func (e *Edit) GrantMapping(t *schema.Table) {
	for _, name := range e.policy.AccountNames() {
		readsIt := func(g Grant) bool { return g.Right == Select && g.Table.ID == t.ID && !g.OwnSources }
		if slices.ContainsFunc(e.policy.holdingsOf(name).Grants, readsIt) {
			e.grantMappingTo(name, t)
		}
	}
}

// grantMappingTo leaves a mapping table alone whose readers somebody may have chosen. A study grants its own.
func (e *Edit) grantMappingTo(name string, t *schema.Table) {
	standard, _ := measure.StandardOf(e.snap, t)
	mapping, ok := e.snap.Table(standard.Mapping)
	if !ok || !mapping.Reference || mapping.Database != t.Database || e.policy.StudyOf(name) != nil {
		return
	}
	isRestricted := mapping.Private || mapping.IsClosed() || e.policy.AwaitsSubject(mapping)
	if isRestricted || e.policy.IsDecidedFor(name, Select, mapping) {
		return
	}

	h, _ := e.holdingsOf(name) // it exists
	h.Grants = append(h.Grants, Grant{
		Right: Select, Table: Ref{mapping.ID, mapping.Name}, Database: mapping.Database, Below: mapping.NextColumn,
	})
}
