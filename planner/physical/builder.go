package physical

import (
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// builder holds the state of one call to Build.
type builder struct {
	snap   Snapshot
	opts   Options
	zone   *time.Location      // that opts names
	stages []fragment.Fragment // the first is the coordinator's
	plan   *Plan

	common  map[int]*commonSubplan // by logical.Shared group
	readers map[int]*subplanReader // by reader stage

	wholeScans []*fragment.Scan // those of the stages by source
	sourceKeys map[tracedColumn]sourceKey

	// rollupScans has the scans that read rollups. A copy of one is not among them, and reads rows that weigh 1.
	rollupScans map[*logical.Scan]*rollupScan

	index *CoveringIndex // set in a builder for one scan; see withIndex

	// planInput plans a child node. The per-operator planners recurse through it.
	planInput func(logical.Node) (subplan, error)
}

// subplan is a planned subtree with its physical properties.
type subplan struct {
	node        fragment.Node
	distributed bool               // the rows are spread over many nodes
	sortedBy    []fragment.SortKey // order of each node's rows
	rows        int64
	baseRows    int64 // for a scan, the rows before filtering
}

// commonSubplan is a subplan with several readers. It is a stage of its own, and each reader has a stage that aliases
// it.
type commonSubplan struct {
	subplan
	stage   int
	work    time.Duration // CPU time to compute it
	readers []*subplanReader
}

// subplanReader is one use of a common subplan. fraction is the part of the rows that its joins look up. With a private
// copy of the subplan, key filters would let the scans skip the rest.
type subplanReader struct {
	common   *commonSubplan
	fraction float64
}

// forScan returns a builder over the snapshot that n reads, which differs for AS OF.
func (b *builder) forScan(n *logical.Scan) *builder {
	if n.Version == 0 || b.opts.Past == nil {
		return b
	}
	past := *b
	past.snap = b.opts.Past(n.Version)
	return &past
}

func (b *builder) newFragment(stage int) fragment.Fragment {
	return fragment.Fragment{
		Query:        b.opts.Query,
		Stage:        stage,
		CatalogIndex: b.snap.Index(),
		Zone:         b.opts.Zone,
		MemoryLimit:  b.opts.Memory,
		Disabled:     b.opts.Disabled,
	}
}

// asSubplanRead returns n if it reads a common subplan, or nil.
func (b *builder) asSubplanRead(n fragment.Node) *fragment.Receive {
	if r, ok := n.(*fragment.Receive); ok && b.readers[r.Stage] != nil {
		return r
	}
	return nil
}

func valuesNode(n *logical.Values) *fragment.Values {
	v := &fragment.Values{Rows: n.Rows, Feed: n.Feed}
	for _, f := range n.Columns {
		v.Names = append(v.Names, f.Name)
		v.Types = append(v.Types, f.Type)
	}
	return v
}

func ordinalRange(from, n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = from + i
	}
	return out
}

// substitute replaces each column i in a list of expressions with columns[i], and charges the result.
func (b *builder) substitute(list, columns []expr.Expr) []expr.Expr {
	return logical.SubstituteAll(list, columns, b.opts.Steps)
}

// chargePairs charges a rewrite that compares each of n expressions with the others.
func (b *builder) chargePairs(n int) { b.opts.Steps.Charge(n * n / 2) }
