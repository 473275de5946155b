package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/upload"
	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/compact"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/covering"
	"github.com/assaydb/assay/node/erase"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/node/rollups"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/node/tiering"
	"github.com/assaydb/assay/node/upkeep"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/throttle"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/raft/groupcommit"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object/s3"
	"github.com/assaydb/assay/storage/schema"
)

// Entries of the data directory. The store adds segments, tmp and quarantine.
const (
	raftDir   = "raft"
	ingestDir = "ingest"
	spillDir  = "spill"
	resultDir = "queries"
	mirrorDir = "mirror"
	jobDir    = "jobs"
	inputDir  = "job-inputs"
	uploadDir = "uploads"
	inboxDir  = "inboxes"
	lockFile  = "LOCK"
	clockFile = "CLOCK"

	historyDir = "query-history"
	growthFile = "GROWTH"
)

const (
	readyTimeout = 30 * time.Second // wait for a catalog leader at startup
	closeTimeout = 10 * time.Second // wait for running scans at shutdown
)

// Node is a running Assay node, either standalone or a cluster member.
type Node struct {
	settings      *config.Settings
	log           *slog.Logger
	failures      loop.Failures
	lock          *os.File
	directory     *mirror.Directory
	store         *storage.Store
	catalog       *consensus.Log
	complete      *completeMarker
	mirror        *runningMirror
	audit         *audit.Log
	usage         *usage.Ledger
	commits       *groupcommit.Writer
	loader        *ingest.Loader
	grant         *operator.Grant // shared by all queries
	engine        *planner.Engine
	workload      workload
	jobs          *job.Registry
	pieces        *pieces.Runner
	checks        verifySteps
	statementJobs atomic.Int64 // that this node drives
	seen          sync.Map     // by member: when it was last alive
	uploads       *upload.Store
	inboxes       *inbox.Inboxes
	loads         *queue.Queue
	policies      access.Cache
	compactor     *compact.Compactor
	rollups       atomic.Pointer[rollups.Builder]
	indexer       *covering.Indexer
	upkeep        *upkeep.Upkeep
	clock         *upkeep.Clock
	scheduler     *schedule.Scheduler
	notices       *notice.Sender
	accountMails  chan accountMail // nil if the node sends no mail
	guesses       throttle.Limiter
	eraser        *erase.Eraser
	backups       *backup.Backups // nil without a mirror
	peers         *peers          // nil on a standalone node
	replicas      *repair.Repair  // nil on a standalone node

	inventory  *storage.Inventory // local files; nil on a standalone node
	losses     *lossTracker
	suspicions chan suspicion

	reserve       *diskspace.Reserve
	tiering       *tiering.Tiering
	restored      *restoration                  // nil unless the catalog was restored, recovered or rebuilt
	mirrored      *mirrorReaders                // nil if there is no mirror to read
	offsiteMirror atomic.Pointer[runningMirror] // the running mirror, unless it would be lost with the data directory
	startedMirror atomic.Pointer[runningMirror] // the running mirror, wherever it is
	drill         atomic.Bool                   // see mayBeDrill

	storeCheck   storeCheck
	handedOverAt time.Time // when watchSelf last tried to hand the lead over
	stopBegan    atomic.Pointer[time.Time]

	soleFounder bool          // this start created a cluster without an election
	migrated    chan struct{} // closed once the migrations have run
	waiting     func(error)   // see OpenReporting; may be nil

	// Only tests set these.
	segmentRows   int64
	scatterConfig func(operator.Env) scatter.Config

	stop context.CancelFunc
	wg   sync.WaitGroup
}

// Open starts a node. On an error nothing is left running.
func Open(ctx context.Context, settings *config.Settings, log *slog.Logger) (*Node, error) {
	return (&Node{settings: settings, log: log}).open(ctx)
}

// OpenReporting is Open, and calls waiting with the reason whenever the start has to wait, and with nil when it goes
// on.
func OpenReporting(
	ctx context.Context, settings *config.Settings, log *slog.Logger, waiting func(error),
) (*Node, error) {
	return (&Node{settings: settings, log: log, waiting: waiting}).open(ctx)
}

func (n *Node) onWait(reason error) {
	if n.waiting != nil {
		n.waiting(reason)
	}
}

func (n *Node) open(ctx context.Context) (*Node, error) {
	if err := n.openUpToMirror(ctx); err != nil {
		return nil, err
	}
	err := n.runSteps(ctx,
		n.migrate, n.openAudit, n.logRestore, n.openJobs, n.openLoader,
		n.openTiering, n.openUploads, n.openWorkload, n.openIndexer, n.openEngine, n.openCompactor, n.openScheduler,
		n.openRollups, n.openInboxes, n.openEraser,
	)
	if err != nil {
		return nil, err
	}

	n.jobs.FailInterrupted() // any job not resumed above
	n.startBackground()
	return n, nil
}

// openUpToMirror opens the catalog and the mirror, and nothing that would act on its own.
func (n *Node) openUpToMirror(ctx context.Context) error {
	n.stop, n.suspicions, n.migrated = func() {}, make(chan suspicion, maxSuspicions), make(chan struct{})
	return n.runSteps(ctx,
		n.openDataDir, n.prepareTakeover, n.openPeers, n.openStore, n.openCatalog, n.openUpkeep, n.openPieces,
		n.openMirror, n.openMirrorReaders, n.takeOverMirror, n.openReplicas, n.startMirror,
	)
}

// runSteps closes the node if one of them fails.
func (n *Node) runSteps(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return errors.Join(err, n.Close())
		}
	}
	return nil
}

func (n *Node) path(name string) string { return filepath.Join(n.settings.Data, name) }

// segmentWorkers returns the goroutines that encode or verify one segment. A large node uses half its cores.
func segmentWorkers(cores int) int { return max(min(cores, 4), cores/2) }

func (n *Node) openStore(context.Context) (err error) {
	n.store, err = storage.Open(storage.Config{
		Dir:             n.settings.Data,
		Logger:          n.log.With("part", "store"),
		PageCacheBytes:  n.pageCacheBytes(),
		IndexCacheBytes: n.indexCacheBytes(),
		Parallel:        segmentWorkers(runtime.GOMAXPROCS(0)),
		Attach:          n.attachPolicy(),
		OpenS3:          s3.Open,

		Reserve:         n.reserve,
		IsUrgent:        n.isUrgentID,
		RangeCacheBytes: n.cacheLimit,
		PacksStatistics: n.packsStatistics,
		Unreadable:      n.suspect,
		RollRows:        n.segmentRows,
	})
	return err
}

func (n *Node) openCatalog(ctx context.Context) error {
	if err := n.startCatalog(ctx); err != nil {
		return err
	}
	if n.peers != nil {
		n.peers.catalog.Store(n.catalog)
		if err := n.join(ctx); err != nil {
			return err
		}
	}
	if !n.isMigrated() { // which includes a new member, whose catalog is empty until it has caught up
		if err := n.awaitMembers(ctx); err != nil {
			return err
		}
		return n.retry(ctx, "the catalog", n.awaitCatalog)
	}

	err := n.awaitCatalog(ctx)
	if err != nil && n.peers != nil && errs.Is(err, errs.Unavailable) {
		if n.peers.detectRemoval(ctx) {
			return nil
		}
		// A quorum may not be up yet. Local data can be read in the meantime.
		n.log.Warn("the catalog is not up to date yet", "error", err,
			"do", "start the other nodes; if most of them are lost for good, see assay raft recover --help")
		return nil
	}
	return err
}

// awaitCatalog waits until the catalog is up to date, then applies this node's cluster-wide settings.
func (n *Node) awaitCatalog(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if err := n.catalog.Ready(ctx); err != nil {
		return err
	}
	return n.applyClusterSettings(ctx)
}

// applyClusterSettings writes cluster-wide settings to the catalog. A cluster member proposes only values that were set
// explicitly, and the last writer wins.
func (n *Node) applyClusterSettings(ctx context.Context) error {
	now := n.catalog.Snapshot()
	if want := n.settings.RetainHistory.Microseconds(); now.Retention() != want &&
		(n.peers == nil || n.settings.IsSet("retain-history")) {
		if _, err := n.catalog.Propose(ctx, &catalog.SetRetention{Micros: want}); err != nil {
			return fmt.Errorf("set the retention of history: %w", err)
		}
	}
	if want := n.settings.Replicas; want > 0 && now.Replicas() != want {
		if _, err := n.catalog.Propose(ctx, &catalog.SetReplicas{N: want}); err != nil {
			return fmt.Errorf("set the replica count: %w", err)
		}
	}
	return nil
}

func (n *Node) openJobs(context.Context) (err error) {
	n.jobs, err = job.Open(job.Config{
		Dir:        n.path(jobDir),
		MaxRunning: n.settings.MaxJobs,
		Logger:     n.log.With("part", "jobs"),

		Confidential: n.hasSubject,
		QueuedKind:   upload.JobKind,
		Cluster:      n.pieces,
	})
	return err
}

func (n *Node) openLoader(context.Context) (err error) {
	n.losses = n.newLossTracker()
	cfg := ingest.Config{
		Store:    n.store,
		Files:    n.store,
		Fetcher:  n.losses.fetcher,
		Examine:  n.isLost,
		Catalog:  n.catalog,
		Access:   access.NewStore(n.audit.Watched()), // it only adds masks
		TempDir:  n.path(ingestDir),
		Logger:   n.log.With("part", "ingest"),
		AuditLog: n.audit,
		Reserve:  n.reserve,
		IsUrgent: n.isUrgent,

		SharedBytes: n.loadMemory(),
		Transient:   n.settings.Role == catalog.RoleQuery,

		Pieces:          n.pieces,
		RunPlan:         n.runPlan,
		CutParts:        cutParts,
		KeepsCold:       n.CheckTiering() == nil,
		ListEffect:      sqlparse.ListEffect,
		WithoutLiterals: sqlparse.WithoutLiterals,
		Limits:          source.Limits{MaxBytes: n.settings.MaxDecoded, MaxRatio: int64(n.settings.MaxRatio)},
		Text: dialect.Limits{
			LineBytes: int(min(n.settings.MaxLine, dialect.MaxLineBytes)),
			CellBytes: int(min(n.settings.MaxCell, dialect.MaxLineBytes)),
			Columns:   n.settings.MaxColumns,
		},
	}
	if n.mirror != nil {
		cfg.Mirror, cfg.MirrorIsOffsite = n.mirror, !isWithin(n.mirror.objects, n.settings.Data)
	}

	if n.replicas != nil {
		cfg.Copies = n.replicas
	}

	if n.peers != nil {
		cfg.Node = n.peers.self
		cfg.CheckQuorum = func(ctx context.Context) error {
			if err := n.checkAble(); err != nil {
				return err
			}
			return n.peers.checkQuorum(ctx)
		}
	}
	n.loader, err = ingest.New(cfg)
	return err
}

// openUploads opens the upload store and resumes loads interrupted by a crash. The catalog must be ready.
func (n *Node) openUploads(context.Context) (err error) {
	n.loads = queue.New(queue.Config{
		Slots: n.settings.MaxLoads, Dir: n.path(ingestDir), Space: n.settings.UploadSpace, Reserve: n.reserve,
		IsUrgent: n.isUrgent,
	})
	n.uploads, err = upload.Open(upload.Config{
		Dir:      n.path(uploadDir),
		Loader:   n.loader,
		Jobs:     n.jobs,
		Queue:    n.loads,
		Logger:   n.log.With("part", "uploads"),
		Failures: &n.failures,
		MaxBytes: n.settings.MaxUpload,
		MaxOpen:  n.settings.MaxOpenUploads,
		Space:    n.settings.UploadSpace,
		Expiry:   n.settings.UploadExpiry,
	})
	if err != nil {
		return err
	}
	return n.uploads.Resume()
}

func (n *Node) openEngine(context.Context) error {
	threads := n.settings.Threads
	if threads == 0 {
		threads = runtime.GOMAXPROCS(0)
	}

	log := n.log.With("part", "engine")
	n.grant = operator.NewGrant(n.memoryLimit() / 2)
	env := operator.Env{
		Storage: n.store, Memory: n.grant, TempDir: n.path(spillDir), Parallelism: threads, Logger: log,
		DiskReserve: n.reserve,
	}
	n.usage = usage.Open(n.settings.NodeID, n.catalog, n.commits)
	n.engine = planner.New(planner.Config{
		CheckDefinition: n.checkDefinition,

		Access:     n.NewAccessStore(),
		Audit:      n.audit,
		Catalog:    n.Catalog(),
		Usage:      n.usage,
		Statistics: n.store,
		Rejects:    n.loader,
		OptOuts:    n.loader,
		Retired:    lifecycle.IsRetired,
		WholeStudy: study.WholeStudySQL,
		Stopped:    n.Stopped,
		Coverage:   coverage.NewTracker(n.catalog.Snapshot),
		Writer:     n.Writer(),
		Shares:     true,

		RefreshView: func(ctx context.Context, t *schema.Table) error { return n.scheduler.Refresh(ctx, t) },

		NoRollups: n.settings.Rollups == string(rollups.Off),
		Index:     n.indexer.Of,
		Peers:     n.peers,
		Scheduler: n.workload.scheduler,
		History:   n.workload.history,
		Gate:      n.newGate(),
		Scatter:   n.newScatter(env),
		Logger:    log,
		Limits: planner.Limits{
			Timeout:       n.settings.QueryTimeout,
			MaxBytes:      n.settings.MaxBytes,
			MaxConcurrent: n.settings.MaxQueries,
			MemoryBytes:   n.queryMemory(),
			CacheBytes:    n.resultCacheBytes(),

			TemporaryBytes: n.memoryLimit() / 8,
		},
	})
	n.peers.serveQueries(n.engine, n.workload.history)
	n.peers.shareGuesses(&n.guesses)
	return nil
}

// Close stops the components in reverse order. It waits up to closeTimeout for running scans.
func (n *Node) Close() error {
	n.stop()
	n.wg.Wait()
	var all []error
	if n.inboxes != nil {
		all = append(all, n.inboxes.Close())
	}
	if n.jobs != nil {
		all = append(all, n.jobs.Close())
	}
	n.usage.Close()
	n.audit.Close()
	n.commits.Close()
	if n.mirror != nil {
		n.drainMirror()
		all = append(all, n.mirror.close())
		if n.peers == nil {
			all = append(all, n.updateCompleteMarker())
		}
	}

	if n.catalog != nil {
		all = append(all, n.catalog.Close())
	}

	all = append(all, n.peers.close())
	if n.store != nil {
		ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
		defer cancel()
		all = append(all, n.store.Close(ctx))
	}
	if n.lock != nil {
		all = append(all, n.lock.Close())
	}
	return errors.Join(all...)
}

// Engine returns the query engine.
func (n *Node) Engine() *planner.Engine { return n.engine }

// Loader returns the delivery loader.
func (n *Node) Loader() *ingest.Loader { return n.loader }

// Rewriter returns what carries out statements, retypes and erasures.
func (n *Node) Rewriter() *rewrite.Rewriter { return n.loader.Rewriter() }

// Jobs returns the job registry.
func (n *Node) Jobs() *job.Registry { return n.jobs }

// Uploads returns the store of resumable uploads.
func (n *Node) Uploads() *upload.Store { return n.uploads }

// Loads returns the queue that all loads share.
func (n *Node) Loads() *queue.Queue { return n.loads }

// Store returns the local segment store.
func (n *Node) Store() *storage.Store { return n.store }

// NewAccessStore returns a store for the cluster's users and their rights.
func (n *Node) NewAccessStore() *access.Store {
	store := access.NewStore(n.audit.Watch(n.Catalog()))
	store.Guesses = &n.guesses
	store.OnCredentialChange = n.queueCredentialMail
	store.MinPasswordCharacters = n.settings.PasswordMinLength
	return store
}

// Reserve returns the guard of the data disk's last free space.
func (n *Node) Reserve() *diskspace.Reserve { return n.reserve }

// ResultDir returns the directory for results of background queries.
func (n *Node) ResultDir() string { return n.path(resultDir) }

// Ready returns an error if the node cannot serve requests.
func (n *Node) Ready() error {
	if err := n.catalog.Err(); err != nil {
		return err
	}
	if err := cmp.Or(n.peers.checkRemoved(), n.Stopped(), n.checkDisk()); err != nil {
		return err
	}
	if id, _ := n.catalog.Leader(); id == "" {
		return errs.New(errs.Unavailable, "no-leader", "the catalog has no leader")
	}
	return n.catalog.CheckLag()
}
