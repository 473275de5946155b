package operator

import (
	"context"
	"log/slog"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/scan"
)

// Env holds the node's resources that a fragment may use.
type Env struct {
	Storage     Scanner
	Memory      *Grant             // the query's memory grant; nil means unlimited
	TempDir     string             // parent of the query's spill directory; "" disables spilling
	DiskReserve *diskspace.Reserve // free space that spill files leave alone; may be nil
	Parallelism int                // goroutines per pipeline; less than one means one
	Now         int64              // the value of NOW(), in microseconds since 1970
	Logger      *slog.Logger
	Debug       Debug

	// SetAside takes over rows that a node sets aside. It must be safe for concurrent use.
	SetAside func(*fragment.SetAside, *batch.Batch) error
}

// Scanner opens scans; *storage.Store is one.
type Scanner interface {
	Scan(ctx context.Context, req *scan.Request) (scan.Scan, error)
}

// Debug disables optimizations for differential tests and assay_disable. The zero value enables all of them.
type Debug struct {
	NoDirectGroups  bool `disable:"coded_keys"` // group by hashing rows, never by dictionary codes
	KeyBits         int  // maximum width of a packed group key; 0 means 64
	NoCommon        bool `disable:"common_expressions"` // do not eliminate common subexpressions
	NoDictionary    bool `disable:"dictionaries"`       // evaluate expressions per row, not per entry or day
	NoKernels       bool `disable:"kernels"`            // compute functions row by row
	NoCheapTests    bool `disable:"cheap_tests"`        // see expr.Simplify
	NoSizeBands     bool `disable:"size_bands"`         // sum doubles of very different sizes one by one
	NoEstimates     bool `disable:"short_statistics"`   // compute all statistics in their widest types
	NoTopN          bool `disable:"top_n"`              // sort everything before a limit
	NoFusion        bool `disable:"fusion"`             // run Partial and Final apart even if both are local
	NoHedging       bool `disable:"hedging"`            // wait for a slow node instead of sending its task to another
	NoTopScan       bool `disable:"top_n"`              // do not push top-N into scans
	NoPrefilter     bool `disable:"top_n"`              // do not drop rows below a top-N's threshold early
	NoJoinCodes     bool `disable:"join_codes"`         // probe row by row
	NoUnusedColumns bool `disable:"unused_columns"`     // let joins and windows gather columns that nothing reads
	NoSharedBuild   bool `disable:"parallel_build"`     // build a join's hash table on one goroutine
	NoRangeIndex    bool `disable:"join_ranges"`        // test inequalities on all pairs of a key
	NoKeyFilters    bool `disable:"join_filters"`       // do not push runtime join filters into scans
	NoEmptySides    bool `disable:"empty_sides"`        // finish INTERSECT and EXCEPT even if a side is empty
	NoTurnedJoins   bool `disable:"join_swap"`          // never swap the sides of a semi, anti or left join
	NoWindowParts   bool `disable:"window_parts"`       // sort a window's input at once, not by hash
	NoFrameMethods  bool `disable:"window_frames"`      // aggregate all frames with plain accumulators
	NoWindowFirst   bool `disable:"partition_limit"`    // do not apply a per-partition limit before sorting
	NoTextSpans     bool `disable:"inline_texts"`       // keep texts over 15 bytes out of packed rows
	NoRowLogs       bool `disable:"row_logs"`           // aggregate rows directly, never through a row log
	NoLogWaits      bool `disable:"row_logs"`           // always flush a full row log into its tables
	LogGroups       int  // number of groups at which row logs start; 0 means automatic
	NoNumbers       bool `disable:"identifiers"` // treat identifiers as texts, never as numbers
	NoLateGroups    bool `disable:"late_groups"` // materialize all groups despite HAVING or LIMIT
	KeepRareGroups  bool `disable:"rare_groups"` // build groups with too few rows for a HAVING or LIMIT
	NoFirstGroups   bool `disable:"top_n"`       // aggregate the rows of groups beyond a limit on their keys
	NoClusters      bool `disable:"clustering"`  // do not order a batch by group before aggregating it
	NoPivots        bool `disable:"pivots"`      // compute a column for each conditional aggregate
	KeepRepeats     bool `disable:"runs"`        // hash every key, even if it equals the one before
	SpillAlways     bool // spill after every few batches
	BatchRows       int  // rows per output batch; 0 means batch.MaxRows
}
