package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	raftcatalog "github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// fullScan returns a scan of all stored and virtual columns.
func fullScan(t *schema.Table, alias string) (*logical.Scan, *scope) {
	s, sc := &logical.Scan{Table: t, Alias: alias}, &scope{}
	for i, c := range slices.Concat(t.Columns, schema.VirtualColumns()) {
		sc.addColumn(alias, raftcatalog.ShownName(t, c.Name), c.Type, i >= len(t.Columns))
		s.Columns = append(s.Columns, c.ID)
		if i >= len(t.Columns) { // h1 and H1 are two sources, and a filter on them must keep pruning
			sc.cols[i].collation.name = byBytes
		}
	}
	s.Output = len(s.Columns)
	return s, sc
}

// newScan builds a scan with the policy's row filter and projects the column masks over it. A predicate on a masked
// column is therefore pushed down as a predicate on the mask. Hidden columns become NULL but stay in scope, so that
// their names are refused instead of resolving to a column of an outer query.
func (b *tableBinder) newScan(
	t *schema.Table, a Access, alias string, name *sqlparse.TableName,
) (n logical.Node, _ *scope, err error) {
	rewritten := name.Rewritten
	var shown expr.Expr
	if rewritten && a.Rewritable {
		shown = a.RowFilter
		a = Access{Visible: true, Subject: a.Subject}
	}
	a = a.withMasksOnNumbers(t)
	b.reportLists(a)
	withSubject := b.namesSubject(t, a)

	s, sc := fullScan(t, alias)
	if name.WithPositions {
		addPositions(s, sc, alias)
	}
	s.RowFilter, s.Version = a.RowFilter, b.catalog.version
	b.totals.recordScan(s, a, b.catalog.borrowed)

	n = s
	if a.Conditions != nil && len(a.Conditions.joined) > 0 {
		masked := withSubject && a.Subject != nil && readsJoined(a.Subject, s)
		for _, m := range a.Masks {
			masked = masked || readsJoined(m, s)
		}
		if n, err = a.Conditions.join(s, masked, b.catalog.onTable); err != nil {
			return nil, nil, err
		}
	}
	if len(a.Masks)+len(a.Hidden) == 0 && !withSubject && shown == nil {
		return hideCarried(n, sc, t, rewritten || a.AsList), sc, nil
	}

	p := logical.SelectColumns(n, logical.Ordinals(0, s.Output))
	for i, id := range s.Columns {
		if a.Hidden[id] {
			p.Exprs[i], p.Names[i] = &expr.Literal{Value: schema.NullValue(sc.cols[i].typ)}, "NULL"
			sc.cols[i].denied = true
		} else if m, ok := a.Masks[id]; ok {
			p.Exprs[i] = m
			sc.cols[i].typ, sc.cols[i].mask = m.Type(), a.MaskNames[id]
		}
	}
	if shown != nil {
		addShown(p, sc, alias, shown)
	}
	if withSubject {
		b.addSubject(p, sc, alias, a)
	}
	return hideCarried(p, sc, t, rewritten || a.AsList), sc, nil
}

// PositionColumn is the carried column schema.RowPositionID of a table that is read with
// sqlparse.TableName.WithPositions.
const PositionColumn = "/position/"

func addPositions(scan *logical.Scan, s *scope, alias string) {
	scan.Columns = append(scan.Columns, schema.RowPositionID)
	scan.Output++
	s.addColumn(alias, PositionColumn, schema.TypeInt64, true)
	s.cols[len(s.cols)-1].denied = true
}

// recordScan keeps the rights with which a scan was bound. Within one statement, views can have different ones.
func (t *statementTotals) recordScan(s *logical.Scan, a Access, borrowed bool) {
	if t.scans == nil {
		t.scans, t.hashes = map[*logical.Scan]Access{}, map[expr.Expr]hashedColumn{}
	}
	if borrowed {
		a.RowFilter = literal.Bool(true) // the view may hide rows
	}

	t.scans[s] = a
	for id, key := range a.Hashes {
		t.hashes[a.Masks[id]] = hashedColumn{s.Table, id, key, a.MaskNames[id] == ""}
		if id == s.Table.Subject.Column && a.Subject != nil {
			t.hashes[a.Subject] = t.hashes[a.Masks[id]]
		}
	}
}
