package planner

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// Request is one statement to run and the limits it runs under. Zero values mean the engine's defaults.
type Request struct {
	SQL string
	// values of :NAME: nil, bool, any integer or float, string or time.Time; strings adopt the type of their context
	// A []any of these is a list, for IN (:NAME).
	Params   map[string]any
	At       uint64    // run at this catalog index; 0 is the newest
	AtTime   time.Time // run on the tables as they were then, unless At is set
	MinIndex uint64    // first wait until this catalog index is applied here
	Timeout  time.Duration
	MaxBytes int64  // refuse when the estimate exceeds it, before anything is read; 0 is the engine's limit
	MaxRows  int64  // fail when the result grows past it; 0 is the engine's limit
	Zone     string // it overrides the session's, which overrides the platform's
	Database string // of unqualified names; it overrides the session's
	Cache    string // "use" (default) or "bypass"
	DryRun   bool   // plan and estimate only
	ReadOnly bool   // refuse statements that change anything
	// CountsRows makes the dry run of an UPDATE or DELETE count the matching rows. That is a query like any other: it
	// reads, counts against budgets and is audited.
	CountsRows bool
	// DespiteRules lets ALTER TABLE drop a column that a mask or row policy names. The rule then refuses its readers.
	// The caller has checked that the principal is an administrator.
	DespiteRules bool
	// CompleteOnly keeps just the sources that delivered throughout the periods that a query covers.
	CompleteOnly bool
	// HidesWarnings says that the client shows no warnings. If the caller's warnings are strict, a cell without its
	// unit or sign is then refused like a doubtful figure.
	HidesWarnings bool
	// Accept has the codes of the doubts that are only warnings, separated by commas. See acceptedCodes.
	Accept string
	// Deferred postpones the queue, the budget's reservation and the run until the first Next, for a caller that may
	// have the rows of this Result.Version already.
	Deferred bool
	// SignSuffix, unless empty, adds a column for the sign of each selected number that may be a limit such as <5.
	// It has the number's name and this suffix.
	SignSuffix string
	// AnsiQuotes makes "x" a name, as in standard SQL. Otherwise the session's sql_mode decides, and the default is a
	// string.
	AnsiQuotes     bool
	ExplicitQuotes bool // AnsiQuotes overrides the session even if false
	// Dialect overrides the session's, which overrides DefaultDialect. A directive in SQL overrides all.
	Dialect, DefaultDialect sqlparse.Dialect
	// Session is the client's state, or nil. Zone, Timeout and AnsiQuotes override its variables.
	Session *sessions.State
	// Detached means that no client will receive an updated session, so statements that change it are refused.
	Detached  bool
	Key       string // optional idempotency key of a statement that changes rows
	Principal Principal
	StoredAs  string     // where the result will be kept, for the audit log
	Footprint *Footprint // if not nil, Query fills it in
	Debug     Debug

	// Only the node's own code sets these three.
	Moment  uint64 // the catalog index whose rows are read; as in a transaction, rights and lists are today's
	TableID uint32 // of the table that CREATE TABLE ... AS makes, so that its caller recognizes it after a crash
	Untimed bool   // the engine's timeout does not apply

	jobTables     map[string]uint32 // see JobStatement.Tables
	zoneIsImplied bool              // see bind.Binder
	systemZone    string            // what SYSTEM stands for; empty for UTC
	// TestNoise replaces the secret noise of a release. Only tests set it: who knows it can subtract it.
	TestNoise rand.Source

	Owner   string // of the view, release or function that the statement defines; see saved.NextOwner
	IfMatch string // unless empty, ETags of which the definition that the statement changes must have one

	Filters []Filter
	// RowsBehind, unless nil, asks for the rows from which a SELECT computes the group with these values, by the names
	// of its result's columns. A nil value is NULL.
	RowsBehind map[string]*string
	// AllBehind lifts the limit on those rows, and SlotBehind begins each with its _source and _period.
	AllBehind, SlotBehind bool

	Endpoint string // the endpoint that runs the statement, for usage and the audit log
	// Caller is who asked, if the statement runs with the rights of an endpoint's owner. Budgets, usage, the queue and
	// the audit entry are then the caller's, and scan figures and the cache status are withheld.
	Caller *access.Principal

	// Describe only checks the statement, whose parameters need no values, and reports its Fields and Params.
	Describe       bool
	Connection     *Connection     // nil if the client has none
	Conditions     []Condition     // of the connection's previous statement
	RecentWarnings []RecentWarning // of the connection, oldest first

	// From labels the query in the history. It overrides activity.WithOrigin, for a query that outlives its context.
	From activity.Origin
	// KnownAs is the query's ID in the history, if its caller has given it one of its own.
	KnownAs schema.ID
	// OnHeavy, if set, is called from any goroutine when the query turns out to be heavy.
	OnHeavy func()
}

// AnyIndex is the Request.MinIndex of a principal that may not learn indexes. It waits for all acknowledged changes.
const AnyIndex = 1

// Principal names a caller whose context has no access.Principal. It has rights only while there are no users.
type Principal struct{ Name string }

// Debug disables optimizations, for differential tests and assay_disable.
type Debug struct {
	NoPrune          bool `disable:"pruning"`        // read every segment of a table
	NoMetadata       bool `disable:"metadata"`       // never compute aggregates from statistics
	NoPreAggregation bool `disable:"preaggregation"` // never read pre-aggregated rows
	// LazySegments is the segment count from which a scan is planned by partition. 0 selects the default.
	LazySegments int64
	Steps        int   // the budget of planning; 0 is steps.Limit
	Exchange     int64 // group count from which to shuffle; 0 is the default, -1 is never
	NoReorder    bool  `disable:"join_order"`    // join in the order of the text
	NoRowShuffle bool  `disable:"row_shuffle"`   // always group rows before they are shuffled
	NoSources    bool  `disable:"whole_sources"` // never give each source to one node to save an exchange
	AnySources   bool  // do so wherever its segments are, and however large it is
	NoEager      bool  `disable:"eager"`             // never group rows before a join, a union or sets
	NoWindowJoin bool  `disable:"window_join"`       // never compute window totals by a second scan
	NoTopN       bool  `disable:"top_n"`             // never add a top-N below a window or a join
	NoShare      bool  `disable:"common_subplans"`   // recompute common subplans for each reader
	NoSplitSums  bool  `disable:"constant_divisors"` // divide every row of SUM(x / 3)
	NoCheapTests bool  `disable:"cheap_tests"`       // see expr.Simplify
	NoLookups    bool  `disable:"lookups"`           // join mapping tables and cohorts
	NoRollups    bool  `disable:"rollups"`           // read the rows, even where a rollup has their counts
	NoIndex      bool  `disable:"index_by_test"`     // read the segments, even where the covering index has their rows
	NoRules      bool  `disable:"rules"`             // apply only the rewrites that execution needs
}

// Limits bounds what one query and all of them together may use.
type Limits struct {
	Timeout       time.Duration // of one query, from its acceptance; default 5 min
	MaxBytes      int64         // estimated compressed bytes one query may read; 0 is no limit
	MaxRows       int64         // rows one result may have; 0 is no limit
	MaxConcurrent int           // queries running at once; default 16
	QueueWait     time.Duration // how long a query waits for admission before it is refused; default 5 s
	MaxQueue      int           // queries that may wait; default 64
	MemoryBytes   int64         // memory granted to one query on each node before it spills; default 1 GiB
	CacheBytes    int64         // memory for cached results; 0 is no cache

	TemporaryBytes int64 // memory for the temporary tables of all connections; default 256 MiB
}

func (l Limits) withDefaults() Limits {
	if l.Timeout <= 0 {
		l.Timeout = 5 * time.Minute
	}
	if l.MaxConcurrent <= 0 {
		l.MaxConcurrent = 16
	}
	if l.QueueWait <= 0 {
		l.QueueWait = 5 * time.Second
	}
	if l.MaxQueue <= 0 {
		l.MaxQueue = 64
	}

	if l.MemoryBytes <= 0 {
		l.MemoryBytes = 1 << 30
	}
	if l.TemporaryBytes <= 0 {
		l.TemporaryBytes = 256 << 20
	}
	return l
}

// withSessionDefaults fills the request's unset options from its session, and its zone from the platform's.
func withSessionDefaults(req *Request, platformZone string) *Request {
	out := *req
	out.Zone, out.systemZone = cmp.Or(req.Zone, zoneName(zoneSetting(req.Session), platformZone)), platformZone
	if req.Zone == "" { // a job has both, and so has a request that passes here again
		out.zoneIsImplied = followsPlatform(req.Session) && platformZone != "" && platformZone != "UTC"
	}
	out.Dialect = cmp.Or(req.Dialect, SessionDialect(req.Session), req.DefaultDialect)
	if req.Session == nil || len(req.Session.Settings) == 0 {
		return &out
	}
	if !out.ExplicitQuotes && !out.AnsiQuotes {
		out.AnsiQuotes = slices.Contains(strings.Split(req.Session.Settings["sql_mode"].S, ","), "ANSI_QUOTES")
	}
	return &out
}

// stricterLimit returns the stricter of two limits, where 0 means none.
func stricterLimit(a, b int64) int64 {
	if a <= 0 || b > 0 && b < a {
		return b
	}
	return a
}

// readsPast reports whether the request names a past version of the tables.
func (r *Request) readsPast() bool { return r.At != 0 || !r.AtTime.IsZero() }
