package operator

import (
	"context"
	"log/slog"

	"github.com/assaydb/assay/storage/scan"
)

// Env holds the node's resources that a fragment may use.
type Env struct {
	Storage     Scanner
	Memory      *Grant // the query's memory grant; nil means unlimited
	TempDir     string // parent of the query's spill directory; "" disables spilling
	Parallelism int    // goroutines per pipeline; less than one means one
	Now         int64  // the value of NOW(), in microseconds since 1970
	Logger      *slog.Logger
	Debug       Debug
}

// Scanner opens scans; *storage.Store is one.
type Scanner interface {
	Scan(ctx context.Context, req *scan.Request) (scan.Scan, error)
}

// Debug disables optimizations for differential tests. The zero value enables all of them.
type Debug struct {
	NoDirectGroups bool // group by hashing every row, never by dictionary codes
	KeyBits        int  // maximum width of a packed group key; 0 means 64
	NoCommon       bool // do not eliminate common subexpressions
	NoTopN         bool // sort everything before a limit
	NoFusion       bool // run Partial and Final separately even if both are local
	NoTopScan      bool // do not push top-N into scans
	NoPrefilter    bool // do not drop rows below a top-N's threshold early
	NoJoinCodes    bool // probe row by row and materialize every column of a join
	NoKeyFilters   bool // do not push runtime join filters into scans
	NoTurnedJoins  bool // never swap the sides of a semi, anti or left join
	NoWindowParts  bool // sort all input of a window at once, not by hash partition
	NoWindowHash   bool // sort window input by the partition columns, not by their hash
	NoWindowFirst  bool // do not apply a per-partition limit before sorting
	NoTextSpans    bool // never store texts over 15 bytes inline in a row log
	NoRowLogs      bool // always aggregate rows directly, never through a row log
	NoLogWaits     bool // flush a full row log even if nearly all keys are unique
	LogGroups      int  // number of groups at which row logs start; 0 means automatic
	NoNumbers      bool // treat identifiers as texts, never as numbers
	NoLateGroups   bool // materialize all groups even under a HAVING or LIMIT
	SpillAlways    bool // spill after every few batches
	BatchRows      int  // rows per output batch; 0 means batch.MaxRows
}
