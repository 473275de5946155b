package planner

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Footprint says what a statement touched, without any value or literal. It is complete when Query returns, even with
// an error. It may name what the caller must not know of.
type Footprint struct {
	storesRows bool // or deletes some

	Kind          string   // "select", "create user" and so on; empty if the statement did not parse
	PolicyVersion uint64   // under which it was decided
	Tables        []string // that it named, directly or in views; system tables as assay.NAME
	Subjects      []string // the users, roles and tables of a statement that changes access

	restricted  bool // it reads a table of which the principal sees only a part
	empty       bool // the query has no rows whatever its tables hold, so no doubt concerns it
	hidesRows   bool
	reads       []store.TableRead
	shown       []shownRows
	lists       []uint32 // the tables that row policies read
	read        readSet
	systemTable string            // one of those that it named
	snap, today *catalog.Snapshot // today has the lists of row policies
	zone        *time.Location
	synopses    *physical.SynopsisCache
	trees       []logical.Node
	deliveries  []schema.ID // those that no scan accounts for

	addedSigns int           // see Result.AddedSigns
	origins    []bind.Origin // of a query's columns; a cached result keeps them with the rest
	named      []string      // see Result.Tables
	exposure   disclosure
	guard      *guard.Resolver // nil if the statement did not parse

	borrowed guard.Decisions // for the owner of the view that the statement computes

	temporaryHospitals []string // the origin of the temporary tables that it reads

	namesRejects       bool
	personalRecursion  bool // a recursive CTE has returned rows about people
	revealingRecursion bool // one has returned the identifiers of a protected table in clear

	changedRows *int64 // set by INSERT, UPDATE and DELETE
}

func (f *Footprint) addTable(t *schema.Table, a bind.Access) {
	f.addName(t.Name)
	f.exposure.addTable(t, a)
	f.addDefinition(t)
	if read := (store.TableRead{Table: t, Whole: a.Whole()}); !slices.Contains(f.reads, read) {
		f.reads = append(f.reads, read)
	}
	shown := shownRows{t, person.WithoutSets(a.RowFilter), person.WithoutSets(a.FilterWithoutPeople(t))}
	if a.AsList {
		f.lists = append(f.lists, t.ID)
		if t.OptOutList { // no plan scans it
			f.addScans(&logical.Scan{Table: t, Version: f.today.Index()})
		}
	} else if a.Visible && a.Refusal == nil && !slices.ContainsFunc(f.shown, shown.equals) {
		f.shown = append(f.shown, shown)
	}
	f.restricted = f.restricted || a.Visible && a.Refusal == nil && !a.Whole()
	f.hidesRows = f.hidesRows || a.RowFilter != nil
}

func (f *Footprint) addSystemTable(name string) {
	f.systemTable = name
	f.namesRejects = f.namesRejects || name == system.Database+"."+system.Rejects
}

func (f *Footprint) addName(name string) {
	if !slices.Contains(f.Tables, name) {
		f.Tables = append(f.Tables, name)
	}
}

// Deliveries lists the deliveries that the statement inserted, or whose rows or rejects it may have read, in ID order.
// It stops at limit, because it may walk the catalog, and then reports that there are more.
func (f *Footprint) Deliveries(limit int) (ids []schema.ID, more bool) {
	found := map[schema.ID]bool{}
	add := func(id schema.ID) bool {
		if more = more || !found[id] && len(found) >= limit; !more {
			found[id] = true
		}
		return !more
	}
	for _, id := range f.deliveries {
		add(id)
	}
	for _, tree := range f.trees {
		f.walkDeliveries(tree, add)
	}
	return slices.SortedFunc(maps.Keys(found), func(a, b schema.ID) int { return bytes.Compare(a[:], b[:]) }), more
}

// keepOnlyScans replaces the last plan with its scans. The round of a recursion also holds the rows of the one before.
func (f *Footprint) keepOnlyScans() {
	last := len(f.trees) - 1
	if last < 0 {
		return
	}
	tree := logical.PruneColumns(f.trees[last])
	f.trees[last] = &logical.Values{}
	visitScans(tree, func(scan *logical.Scan) { f.trees = append(f.trees, scan) })
}

func (f *Footprint) walkDeliveries(n logical.Node, yield func(schema.ID) bool) {
	for _, in := range n.Inputs() {
		f.walkDeliveries(in, yield)
	}
	scan, ok := n.(*logical.Scan)
	if !ok {
		return
	}
	snap := f.scannedSnapshot(scan)
	if synopsis := f.synopsisOf(scan, snap); synopsis == nil || !synopsis.Deliveries(yield) {
		physical.Deliveries(scan, snap, f.zone)(yield)
	}
}

// synopsisOf returns nil if the scan must be judged by a walk over the catalog, as one of the past is.
func (f *Footprint) synopsisOf(scan *logical.Scan, snap *catalog.Snapshot) *physical.ScanSynopsis {
	if snap.Index() != f.today.Index() {
		return nil
	}
	return f.synopses.For(scan, snap, f.zone)
}

func (f *Footprint) scannedSnapshot(scan *logical.Scan) *catalog.Snapshot {
	if past, err := f.today.At(scan.Version); scan.Version != 0 && err == nil {
		return past
	}
	return f.snap
}
