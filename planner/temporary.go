package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/planner/temporary"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A temporary table is a copy that outlives the statement which was allowed to make it. So it remembers what its rows
// were read from, and a statement that reads it counts as reading that too: the audit log names those tables, a stored
// copy is private if they are protected, and the table is refused once a right on them is lost.

type (
	temporaryTables = temporary.Tables[rowBasis]
	temporaryTable  = temporary.Table[rowBasis]
)

// rowBasis is the part of a Footprint that stays with the rows. Its slices are never modified.
type rowBasis struct {
	names       []string
	tables      []store.TableRead
	decisions   guard.Decisions
	systemTable string
	system      []string
	rejects     []*catalog.Delivery
	reads       []audit.Read
	deliveries  []schema.ID
}

// temporaryTables returns nil if the client has no connection.
func (s *execution) temporaryTables() *temporaryTables {
	if s.req.Connection == nil {
		return nil
	}
	return s.req.Connection.temporary
}

// findTemporary takes a database and a name as the catalog has them. It returns nil if there is no such table.
func (s *execution) findTemporary(database, name string) *temporaryTable {
	if t := s.temporaryTables().Get(name); t != nil && t.Def.Database == database {
		return t
	}
	return nil
}

// readTemporary implements bind.Binder.Temporary.
func (s *execution) readTemporary(database, name string) (*logical.Values, error) {
	t := s.findTemporary(database, name)
	switch {
	case t == nil || s.footprint.Kind == "refresh view": // its query was stored without this connection
		return nil, nil
	case s.footprint.Kind == "create view":
		e := errs.New(errs.Meaning, "temporary-table", "a view cannot read the temporary table %q", t.Def.Name)
		e.MySQL = 1352
		return nil, e
	}

	s.footprint.read.volatile = true
	s.footprint.temporaryHospitals = unite(s.footprint.temporaryHospitals, t.Def.HospitalCodes())
	if s.adopt(&t.Basis); len(t.Basis.names) > 0 {
		today := s.guard.Today()
		if !(&revocationCheck{exec: s}).holdsUnder(s.guard.Rights().Policy(), today) {
			e := errs.New(errs.Denied, "rights-changed",
				"temporary table %q holds rows that you may no longer see in this form", t.Def.Name)
			e.MySQL = 1142
			return nil, e.WithHint("drop it and create it again")
		}
	}

	v := &logical.Values{Temporary: t.Def, Feed: t.Rows.Feed(t.Def.Columns), FeedRows: t.Rows.Len()}
	for _, c := range t.Def.Columns {
		v.Columns = append(v.Columns, batch.Field{Name: c.Name, Type: c.Type})
	}
	return v, nil
}

// adopt makes the statement answer for the origin of a temporary table's rows.
func (s *execution) adopt(b *rowBasis) {
	f := s.footprint
	f.Tables, f.reads = unite(f.Tables, b.names), unite(f.reads, b.tables)
	f.systemTable, f.deliveries = cmp.Or(f.systemTable, b.systemTable), unite(f.deliveries, b.deliveries)
	x := &f.exposure
	x.system, x.rejects = unite(x.system, b.system), unite(x.rejects, b.rejects)
	x.cached = uniteReads(x.cached, b.reads)
	s.guard.Adopt(b.decisions)
}

// extendBasis returns b with what the statement has read.
func (s *execution) extendBasis(b rowBasis) rowBasis {
	f := s.footprint
	if len(f.Tables) == 0 {
		return b
	}

	decided := f.Tables
	if len(f.exposure.system) > 0 { // their rows follow from the rights on all tables
		decided = slices.Clone(decided)
		for _, t := range s.snap.Tables() {
			decided = append(decided, t.Name)
		}
	}
	deliveries, _ := f.Deliveries(audit.MaxListed + 1)
	deliveries = unite(b.deliveries, deliveries)

	return rowBasis{
		names:       unite(b.names, f.Tables),
		tables:      unite(b.tables, f.reads),
		decisions:   b.decisions.Merge(s.guard.Decisions(decided)),
		systemTable: cmp.Or(b.systemTable, f.systemTable),
		system:      unite(b.system, f.exposure.system),
		rejects:     unite(b.rejects, f.exposure.rejects),
		reads:       uniteReads(b.reads, s.trail.reads()),
		deliveries:  deliveries[:min(len(deliveries), audit.MaxListed+1)],
	}
}

// unite returns list with the items of more that it lacks. It modifies neither.
func unite[T comparable](list, more []T) []T {
	if len(more) == 0 {
		return list
	}
	known := make(map[T]bool, len(list))
	for _, item := range list {
		known[item] = true
	}

	list = slices.Clip(list)
	for _, item := range more {
		if !known[item] {
			known[item], list = true, append(list, item)
		}
	}
	return list
}

// uniteReads is unite with one entry for each table.
func uniteReads(list, more []audit.Read) []audit.Read {
	list = slices.Clone(list)
	for _, r := range more {
		i := slices.IndexFunc(list, func(known audit.Read) bool { return strings.EqualFold(known.Table, r.Table) })
		if i < 0 {
			list = append(list, r)
			continue
		}
		known := &list[i]
		known.Columns, known.Masked = unite(known.Columns, r.Columns), unite(known.Masked, r.Masked)
		known.Sources = unite(known.Sources, r.Sources)
	}
	return list
}
