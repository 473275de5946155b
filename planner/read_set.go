package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// maxDistinctScans bounds a read set. Further scans count as reading their whole table.
	maxDistinctScans = 128
	// maxDigestSegments is the size of a table beyond which changes are noticed by partition only, unless a scan reads
	// few of its sources.
	maxDigestSegments = 32_768
)

// readSet is what a statement read, and in which versions. While these stay the same, so does its result. The result
// cache and downloads rest on it. The catalog index would not do, because every load and audited query advances it.
type readSet struct {
	rules       access.Stamp // includes the epoch
	definitions []definitionRead
	scans       []scanRead
	dropped     map[uint32][]string // by complete_only: the sources that the scans of each table leave out
	measured    bool                // the scans have their versions

	verdicts map[string]bool // by the message of each doubt: whether it holds

	isQuery  bool // other statements read the catalog without leaving a trace here
	system   bool // it read a system table
	volatile bool // it read the clock, its connection, RAND, or files that others may change
}

// definitionRead is the version of a table, list, view or stored function.
type definitionRead struct {
	id, version uint32
	latest      uint32 // rights follow the latest version, even in the past
	patched     uint64 // an erasure changes the past too
	query       string // of a view; the ETag of a function
	function    string // its name; it has no ID
}

// scanRead is the version of the rows that a scan may read.
type scanRead struct {
	*logical.Scan
	today    bool // a policy's list, which never comes from the past
	probe    bool // only a warning depends on it
	changed  uint64
	segments xxh3.Uint128 // zero if changed alone decides
}

// Version identifies everything besides the request on which a result depends. It reveals when hidden rows change, so
// it must not reach a client.
type Version struct {
	Digest     uint64
	Repeatable bool // an equal Digest means an equal result
	// Blind means that Digest ignores the data. The result differs with each run and its reader sees only a part, so
	// running it again just when the data has changed would tell of hidden rows.
	Blind bool
}

// Version returns the version of the result. Call it before Next.
func (r *Result) Version() Version {
	f := r.footprint
	set := &f.read
	v := Version{Repeatable: set.repeatable(), Blind: set.volatile && r.Withheld}
	text := fmt.Append(nil, set.rules, set.definitions, r.Zone)
	if !v.Blind {
		text = f.appendDataVersions(text)
		text = fmt.Append(text, r.Warnings, set.dropped)
	}
	v.Digest = xxh3.Hash(text)
	return v
}

func (f *Footprint) appendDataVersions(text []byte) []byte {
	if !f.read.isQuery || f.read.system {
		return fmt.Append(text, catalogVersion(f.today))
	}
	f.measureScans()
	for _, scan := range f.read.scans {
		if scan.segments != (xxh3.Uint128{}) {
			scan.changed = 0
		}
		text = fmt.Appendln(text, scan.changed, scan.segments)
	}
	return text
}

// catalogVersion is the catalog index without the commands that queries themselves cause.
func catalogVersion(snap *catalog.Snapshot) uint64 {
	return audit.DataVersion(snap) - usage.Commands(snap)
}

func (r *readSet) repeatable() bool { return r.isQuery && !r.system && !r.volatile }

// trackedTables records the views that a binder looks up. It reports tables by itself.
type trackedTables struct {
	*catalog.Snapshot
	footprint *Footprint
}

func (t trackedTables) View(name string) (*schema.Table, bool) {
	v, ok := t.Snapshot.View(name)
	if ok {
		t.footprint.addDefinition(v)
	}
	return v, ok
}

func (f *Footprint) addDefinition(t *schema.Table) {
	d := definitionRead{id: t.ID, version: t.Version, latest: f.latestVersion(t.ID), patched: f.today.PatchedAt(t.ID)}
	if t.IsView() {
		d.query = t.View.Query
	}
	if !slices.Contains(f.read.definitions, d) {
		f.read.definitions = append(f.read.definitions, d)
	}
	f.read.volatile = f.read.volatile || t.IsAttached()
}

func (f *Footprint) latestVersion(table uint32) uint32 {
	if t, ok := f.today.LastDefinition(table); ok {
		return t.Version
	}
	return 0
}

// addScans records the leaves of an optimized plan.
func (f *Footprint) addScans(n logical.Node) {
	for _, in := range n.Inputs() {
		f.addScans(in)
	}

	switch n := n.(type) {
	case *logical.Values:
		f.read.system = f.read.system || n.Source != ""
	case *logical.Scan:
		rowFilter, filter := withoutTables(person.WithoutSets(n.RowFilter)), withoutTables(n.Filter)
		if rowFilter != n.RowFilter || filter != n.Filter {
			n = new(*n)
			n.RowFilter, n.Filter = rowFilter, filter
		}
		if len(f.read.scans) >= maxDistinctScans {
			n = &logical.Scan{Table: n.Table, Version: n.Version}
		}
		isKnown := func(known scanRead) bool { return !known.probe && sameRows(known.Scan, n) }
		if !slices.ContainsFunc(f.read.scans, isKnown) {
			f.read.scans = append(f.read.scans, scanRead{Scan: n, today: n.Version == f.today.Index()})
		}
	}
}

func sameRows(a, b *logical.Scan) bool {
	return a.Table.ID == b.Table.ID && a.Version == b.Version && slices.Equal(a.Columns, b.Columns) &&
		expr.Equal(a.Filter, b.Filter) && expr.Equal(a.RowFilter, b.RowFilter)
}

// snapshotOf returns the snapshot that a scan reads in this statement, or nil if that is past retention.
func (f *Footprint) snapshotOf(scan scanRead) *catalog.Snapshot {
	switch {
	case scan.Version == 0:
		return f.snap
	case scan.today:
		return f.today
	}
	past, _ := f.snap.At(scan.Version)
	return past
}

// measureScans finds the versions of the scans. It may walk the catalog, so it waits until somebody needs them.
func (f *Footprint) measureScans() {
	if f.read.measured {
		return
	}
	f.read.measured = true
	for i := range f.read.scans {
		scan := &f.read.scans[i]
		snap := cmp.Or(f.snapshotOf(*scan), f.snap)
		scan.changed = physical.LastChange(scan.Scan, snap, f.zone)
		filtered := scan.Filter != nil || scan.RowFilter != nil
		isSmall := f.today.Totals(scan.Table.ID).Segments <= maxDigestSegments
		if !filtered || !isSmall && !physical.HasFewSegments(scan.Scan, snap, f.zone) {
			continue
		}
		if synopsis := f.synopsisOf(scan.Scan, snap); synopsis == nil || !synopsis.FollowsLoads() {
			scan.segments = physical.SegmentsDigest(scan.Scan, snap, f.zone)
		}
	}
}

// unchangedScans returns the scans of an earlier statement with their present versions, if they would read the same
// rows in this one.
func (f *Footprint) unchangedScans(earlier *readSet) (scans []scanRead, ok bool) {
	altered := func(d definitionRead) bool {
		return f.latestVersion(d.id) != d.latest || f.today.PatchedAt(d.id) != d.patched
	}
	if slices.ContainsFunc(earlier.definitions, altered) || f.checkNotErased(f.snap, earlier.scans) != nil {
		return nil, false
	}

	for _, scan := range earlier.scans {
		snap := f.snapshotOf(scan)
		if snap == nil {
			return nil, false
		}
		if t, ok := snap.TableByID(scan.Table.ID); !ok || t.Version != scan.Table.Version {
			return nil, false
		}

		changed := physical.LastChange(scan.Scan, snap, f.zone)
		if changed != scan.changed &&
			(scan.segments == xxh3.Uint128{} || scan.segments != physical.SegmentsDigest(scan.Scan, snap, f.zone)) {
			return nil, false
		}
		scan.changed = changed
		scans = append(scans, scan)
	}
	return scans, true
}
