package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// disclosure is what a statement's plans do not say about the data that it shows.
type disclosure struct {
	access  map[uint32][]bind.Access // by table ID; a view may read it with other rights
	rejects []*catalog.Delivery      // whose rejected lines it reads
	system  []string                 // the system tables that it reads
	asOf    []string
	refused bool // it named a table or view that is hidden from the principal

	cached []audit.Read // of the run whose result it reuses; shared
}

func (x *disclosure) addTable(t *schema.Table, a bind.Access) {
	if a.AsList {
		return
	}
	if x.access == nil {
		x.access = map[uint32][]bind.Access{}
	}
	x.access[t.ID] = append(x.access[t.ID], a)
	x.refused = x.refused || !a.Visible
}

// shows reports whether the statement can see a column at all, and whether in clear in some rows.
func (x *disclosure) shows(table, column uint32) (visible, inClear bool) {
	for _, a := range x.access[table] {
		if !a.Hidden[column] {
			visible, inClear = true, inClear || a.Masks[column] == nil || passesClear(a.Masks[column])
		}
	}
	return visible, inClear
}

// passesClear reports whether a mask leaves some rows as they are, because one of the reader's roles shows them.
func passesClear(mask expr.Expr) bool {
	switch e := mask.(type) {
	case *expr.Case:
		return slices.ContainsFunc(e.Thens, passesClear)
	case *expr.Cast:
		return passesClear(e.Operand)
	}
	_, isColumn := mask.(*expr.Column)
	return isColumn
}

// conceals reports whether an error calls a table or database missing that is only hidden.
func (f *Footprint) conceals(err error) bool {
	if codeOf(err) != "unknown-database" || f.today == nil {
		return f.exposure.refused && errs.Is(err, errs.NotFound)
	}

	// Many statements check a database, against a list of the visible ones. Only their error has its name.
	var name string
	_, unnamed := fmt.Sscanf(errs.As(err).Detail, "there is no database %q", &name)
	return unnamed == nil && f.today.HasDatabase(name)
}

// versionText returns a version as at= takes it.
func versionText(at bind.AsOf) string {
	if at.ByTime {
		return time.UnixMicro(at.Value).UTC().Format(time.RFC3339Nano)
	}
	return strconv.FormatInt(at.Value, 10)
}

// asOf names the earlier versions that the statement asked for.
func (t *trail) asOf() string {
	req, versions := t.exec.req, t.exec.footprint.exposure.asOf
	if req.At != 0 {
		versions = append(versions, strconv.FormatUint(req.At, 10))
	} else if req.readsPast() {
		versions = append(versions, versionText(bind.AsOf{ByTime: true, Value: req.AtTime.UnixMicro()}))
	}
	return strings.Join(sortedSet(versions), ",")
}

// reads lists the columns and sources that the statement's plans read, by table.
func (t *trail) reads() (list []audit.Read) {
	if t == nil || t.exec.planOnly || t.exec.req.DryRun || t.exec.req.Describe {
		return nil
	}

	f, byTable := t.exec.footprint, map[string]*audit.Read{}
	of := func(table *schema.Table) *audit.Read {
		if byTable[table.Name] == nil {
			byTable[table.Name] = &audit.Read{Table: table.Name}
		}
		return byTable[table.Name]
	}
	for _, r := range f.exposure.cached {
		r.Columns, r.Masked = slices.Clip(r.Columns), slices.Clip(r.Masked)
		r.Sources = slices.Clip(r.Sources)
		byTable[r.Table] = &r
	}
	for _, tree := range f.trees {
		visitScans(logical.PruneColumns(tree), func(scan *logical.Scan) {
			if len(f.exposure.access[scan.Table.ID]) > 0 {
				t.addScan(of(scan.Table), scan)
			}
		})
	}
	for _, d := range f.exposure.rejects {
		if table, ok := f.snap.TableByID(d.Table); ok {
			r := of(table)
			r.Columns, r.Sources = append(r.Columns, audit.RawLines), append(r.Sources, d.Source)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(byTable)) {
		r := byTable[name]
		list = append(list, audit.Read{
			Table: name, Columns: sortedSet(r.Columns), Masked: sortedSet(r.Masked), Sources: sortedSet(r.Sources),
			Study: cmp.Or(r.Study, t.exec.studyOfTable(name)),
		})
	}
	return list
}

// addScan leaves out the columns that only the scan's row filter reads.
func (t *trail) addScan(r *audit.Read, scan *logical.Scan) {
	f, used := t.exec.footprint, logical.Ordinals(0, scan.Output)
	if scan.Filter != nil {
		used = append(used, expr.Columns(scan.Filter)...)
	}
	for _, i := range used {
		id := scan.Columns[i]
		visible, inClear := f.exposure.shows(scan.Table.ID, id)
		if !visible || id == schema.RowPositionID || id == schema.RowLineID {
			continue
		}
		name := logical.ColumnField(scan.Table, id).Name
		r.Columns = append(r.Columns, name)
		if !inClear {
			r.Masked = append(r.Masked, name)
		}
	}

	// Most statements have one list of hospitals, which is shared and sorted already.
	if hospitals := slices.Clip(t.exec.hospitalsOf(scan)); len(r.Sources) == 0 {
		r.Sources = hospitals
	} else if !slices.Equal(r.Sources, hospitals) {
		r.Sources = append(r.Sources, hospitals...)
	}
}

// hospitalsOf lists the sources whose rows a scan may return: those that have delivered them, or else those from which
// they were copied. The list must not be modified.
func (s *execution) hospitalsOf(scan *logical.Scan) []string {
	f, t := s.footprint, scan.Table
	delivered := f.sourcesOf(scan)

	// A statement's rows have no source. An UPDATE may also have put copies into a member's delivery.
	hasCopies := slices.Contains(delivered, "") || !t.IsProtectedOriginal() && !catalog.IsComputed(t)
	if !hasCopies || !t.IsCopy() && t.Hospitals == "" {
		return delivered
	}
	copied := t.HospitalCodes()
	if !t.Recorded {
		for _, original := range slices.Concat(f.today.Tables(), f.today.DroppedTables()) {
			if protection.MayHaveRowsOf(t, original) {
				copied = slices.Concat(copied, storedSources(f.today, original.ID), original.HospitalCodes())
			}
		}
	}
	if source, ok := access.CopiedSource(t); ok {
		copied = slices.DeleteFunc(copied, func(code string) bool {
			return physical.Excludes(scan, f.zone, source.ID, code)
		})
	}
	return slices.Concat(delivered, copied)
}

func (f *Footprint) sourcesOf(scan *logical.Scan) []string {
	snap := f.scannedSnapshot(scan)
	if synopsis := f.synopsisOf(scan, snap); synopsis != nil {
		return synopsis.Sources()
	}
	return physical.Sources(scan, snap, f.zone, func() []string { return storedSources(f.today, scan.Table.ID) })
}

func visitScans(n logical.Node, visit func(*logical.Scan)) {
	if scan, ok := n.(*logical.Scan); ok {
		visit(scan)
	}
	for _, in := range n.Inputs() {
		visitScans(in, visit)
	}
}

// sortedSet returns the distinct texts other than "". It does not copy a list that is such a set already.
func sortedSet(texts []string) []string {
	if isSortedSet(texts) {
		return slices.Clip(texts)
	}
	texts = slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" })
	slices.Sort(texts)
	return slices.Compact(texts)
}

func isSortedSet(texts []string) bool {
	previous := ""
	for _, text := range texts {
		if text <= previous {
			return false
		}
		previous = text
	}
	return true
}

// storedSources lists the sources that have rows in any version of a table.
func storedSources(today *catalog.Snapshot, table uint32) (sources []string) {
	for source, tally := range today.Sources(table) {
		if tally.Stored > 0 {
			sources = append(sources, source)
		}
	}
	return sources
}
