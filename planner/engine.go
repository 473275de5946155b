package planner

import (
	"context"
	"log/slog"
	"runtime"
	"time"

	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/admission"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/planner/completeness"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/lookup"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/resultcache"
	"github.com/assaydb/assay/planner/statistics"
	"github.com/assaydb/assay/planner/temporary"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage/priority"
	"github.com/assaydb/assay/storage/schema"
)

// Catalog is the replicated catalog as this node sees it. It must be safe for concurrent use.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
	WaitIndex(ctx context.Context, index uint64) error
	// Barrier waits until all that was committed before the call is applied here.
	Barrier(ctx context.Context) error
}

// Scatter runs a plan; *scatter.Scatter is one. It must be safe for concurrent use; cancelling ctx stops the plan
// everywhere.
type Scatter interface {
	Run(ctx context.Context, p *fragment.Plan) (operator.Stream, error)
	// Nodes returns the number of nodes available to a plan.
	Nodes() int
	// ReadsWholeSources reports whether it pays to give each source of some scans to one node.
	ReadsWholeSources(scans []*fragment.Scan) bool
	// ReadsOwnFiles reports whether a plan may name files that only this node has.
	ReadsOwnFiles() bool
}

// Config configures an Engine. Catalog and Scatter are required.
type Config struct {
	// Shares says that Writer takes rows in pieces, and runs them through RunPlan.
	Shares bool
	// NoRollups keeps all plans from reading rollups.
	NoRollups bool
	// Index is physical.Options.Index. It may be nil.
	Index func(_ *catalog.Snapshot, table uint32) *physical.CoveringIndex

	Catalog Catalog
	Scatter Scatter
	Access  *access.Store // nil: statements cannot change the catalog's access policy, which still applies
	Audit   *audit.Log    // nil: nothing is logged
	Usage   *usage.Ledger // nil: nothing is counted, and only the budget per query applies

	Peers      Peers            // nil: KILL reaches only this node
	Writer     Writer           // nil: statements cannot change rows
	Rejects    Rejects          // source of assay.rejects; if nil, that table is empty
	OptOuts    OptOuts          // nil: protected tables appear empty to their readers
	Coverage   Coverage         // nil: no answer is found incomplete, and assay.coverage is empty
	Statistics statistics.Files // refines estimates; if nil, sizes are prorated by rows
	Limits     Limits
	Now        func() time.Time // nil is time.Now

	Scheduler *priority.Scheduler // the node's; nil creates one
	Gate      admission.Gate      // nil: this engine admits its heavy queries alone
	History   *activity.History   // nil keeps one in memory

	// Stopped, if set, returns why this node runs no statements at all.
	Stopped func() error

	// RefreshView, if set, refreshes a materialized view in its owner's name, for a reader who has to wait for that.
	RefreshView func(context.Context, *schema.Table) error

	// WholeStudy, if set, returns the query for all patients of the study through which a table is read, if that
	// study was approved for the cohort. The study may lack the rows by which the criteria chose them.
	WholeStudy func(_ cohort.Reader, _ cohort.Cohort, table string) string

	// Retired reports whether a delivery has left with its period. If it is nil, none has.
	Retired func(*catalog.Snapshot, *catalog.Delivery) bool
	Logger  *slog.Logger // nil discards

	CheckDefinition DefinitionCheck // nil: any user can be given any endpoint or schedule
}

// Engine runs statements.
type Engine struct {
	refreshView func(context.Context, *schema.Table) error
	wholeStudy  func(cohort.Reader, cohort.Cohort, string) string

	shares     bool
	rollupsOff bool
	index      func(*catalog.Snapshot, uint32) *physical.CoveringIndex
	stopped    func() error
	catalog    Catalog
	scatter    Scatter
	accounts   *access.Store
	policies   access.Cache
	audit      *audit.Log
	usage      *usage.Ledger
	results    *resultcache.Cache[*cachedQuery] // nil if there is none
	temporary  *temporary.Pool
	limits     Limits
	now        func() time.Time
	log        *slog.Logger
	queue      *admission.Queue
	gate       admission.Gate
	paused     pausedQueries // at the gate
	unread     pausedQueries // for their clients
	scheduler  *priority.Scheduler
	history    *activity.History
	queries    *registry
	statistics *statistics.Cache // may be nil
	rejects    Rejects
	coverage   Coverage
	optOuts    OptOuts
	erased     erasure.Cache

	knownSources sources.Index
	synopses     physical.SynopsisCache
	samples      completeness.SampleCache

	probed  doubt.Memory
	lookups lookup.Cache
	retired func(*catalog.Snapshot, *catalog.Delivery) bool
	writer  Writer
	peers   Peers

	checkDefinition DefinitionCheck
}

// New returns an Engine.
func New(c Config) *Engine {
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}

	c.Limits = c.Limits.withDefaults()
	if c.Scheduler == nil {
		c.Scheduler = priority.NewScheduler(runtime.GOMAXPROCS(0))
	}
	if c.Gate == nil {
		c.Gate = admission.NewGate(c.Limits.MaxConcurrent)
	}
	if c.History == nil {
		c.History = activity.NewHistory("")
	}
	return &Engine{
		scheduler: c.Scheduler, gate: c.Gate, history: c.History,
		shares:      c.Shares,
		refreshView: c.RefreshView,
		wholeStudy:  c.WholeStudy,

		rollupsOff: c.NoRollups,
		index:      c.Index,
		stopped:    c.Stopped,
		catalog:    c.Catalog, scatter: c.Scatter, accounts: c.Access, limits: c.Limits, now: c.Now, log: c.Logger,
		queue: newAdmissionQueue(c.Limits), queries: newRegistry(), coverage: c.Coverage,
		rejects: c.Rejects, retired: c.Retired, writer: c.Writer, audit: c.Audit, peers: c.Peers,
		usage: c.Usage, results: resultcache.New[*cachedQuery](c.Limits.CacheBytes),
		temporary:  temporary.NewPool(c.Limits.TemporaryBytes),
		statistics: statistics.NewCache(c.Statistics),

		checkDefinition: c.CheckDefinition, optOuts: c.OptOuts,
	}
}

// Cancel stops a running query and reports whether there was one. Its error and its history name who did.
func (e *Engine) Cancel(id schema.ID, by string) bool {
	return e.queries.cancel(id, activity.ErrCanceledBy(by))
}

// Running lists the running and queued queries, oldest first.
func (e *Engine) Running() []Running { return e.queries.list() }
