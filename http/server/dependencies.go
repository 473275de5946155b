package server

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/auth/sso"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/upload"
	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/node/compact"
	"github.com/assaydb/assay/node/mirror/lakeview"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/optout"
	"github.com/assaydb/assay/node/rollups"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/schema"
)

// Engine runs SQL. Each Result is used by one goroutine.
type Engine interface {
	Query(ctx context.Context, req *planner.Request) (*planner.Result, error)
	Running() []planner.Running
	Waiting() int
	Activity(ctx context.Context, rights *access.Rights, search activity.Search) activity.Report
	Cancel(id schema.ID, by string) bool
	ExposureAdded(ctx context.Context, before *catalog.Snapshot, accounts []string) []planner.Warning
	ObstacleFor(ctx context.Context, asker, reader *access.Rights, sql string) *planner.Obstacle
}

// Loader loads files and manages the resulting deliveries. It is safe for concurrent use.
type Loader interface {
	optout.Loader

	Load(ctx context.Context, req *ingest.Request) (*ingest.Receipt, error)
	Versions(ctx context.Context, table string, of keys.VersionsRequest) (*keys.Versions, error)
	AfterMoves(ctx context.Context, delivery schema.ID) schema.ID
	// LoadSplit returns the outcome of every part beside the first error.
	LoadSplit(ctx context.Context, req *ingest.Request, opts *ingest.SplitOptions) (*ingest.Split, error)
	Revert(ctx context.Context, delivery schema.ID, choices txn.Choices) (*ingest.Receipt, error)
	Approve(ctx context.Context, delivery schema.ID, by string, choices txn.Choices) (*ingest.Receipt, error)
	Answer(ctx context.Context, delivery schema.ID, a ingest.Answer) (*ingest.Receipt, error)
	Reject(ctx context.Context, delivery schema.ID, reason, by string) (*ingest.Receipt, error)
	DeclareEmpty(ctx context.Context, table string, e ingest.EmptyPeriod) (*ingest.Receipt, error)
	DoubtfulDeliveries(ctx context.Context, t *schema.Table) ([]profile.Doubtful, error)
	SourceRecord(ctx context.Context, t *schema.Table, source string) (profile.SourceRecord, error)
	EditSourceRecord(ctx context.Context, edit profile.RecordEdit) error
	Receipt(ctx context.Context, delivery schema.ID) (*ingest.Receipt, error)
	Rejects(ctx context.Context, delivery schema.ID, format reject.Format) (io.ReadCloser, error)
	// Resend returns a delivery's rejected lines verbatim, prefixed with an error column.
	Resend(ctx context.Context, delivery schema.ID, wording reject.Wording) (io.ReadCloser, error)
	// OpenRows lists the rejected lines that are still to be corrected, and Correct edits and loads some of them.
	OpenRows(ctx context.Context, delivery schema.ID, after int64, limit int) (_ []reject.Row, more bool, _ error)
	Correct(ctx context.Context, delivery schema.ID, edits []reject.Edit) (*ingest.Corrected, error)
	// ReviewLists implements accounts.ListReviewer.
	ReviewLists(ctx context.Context, snap *catalog.Snapshot, p *access.RowPolicy) ([]string, error)
	// CheckMapping returns why a table cannot map tests and units, or nil.
	CheckMapping(ctx context.Context, t *schema.Table) error
	// Committer commits a definition that comes with txn.Choices.
	Committer() *txn.Committer
	// Attach creates a table from external Parquet files without copying them.
	Attach(ctx context.Context, req *attach.Request) (*attach.Result, error)
	Reattach(ctx context.Context, table string, cond *catalog.Condition) (*attach.Result, error)
}

// Rewriter changes stored rows. It is safe for concurrent use.
type Rewriter interface {
	// RevertChange undoes a DELETE or UPDATE.
	RevertChange(ctx context.Context, change schema.ID, choices txn.Choices) (*catalog.Change, error)
	// Retype changes the type of a column.
	Retype(ctx context.Context, req *rewrite.RetypeRequest) (*rewrite.Retyped, error)
	CheckRetype(ctx context.Context, req *rewrite.RetypeRequest) (pieces.Spec, error)
	SortSpec(ctx context.Context, t *schema.Table) (pieces.Spec, error)
	CheckFilters(ctx context.Context, table string) (*schema.Table, error)
}

// Catalog provides snapshots and accepts commands. Handlers write to it only through raft/tables.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error)
}

// Node is the local node.
type Node interface {
	// Ready returns the reason why the node cannot serve requests, or nil.
	Ready() error
	// Refusal returns the reason why the node serves only its status, or nil.
	Refusal() error
	// Compact merges a table's small segments until none are left to merge. Compacted returns a compaction counter;
	// metrics.go lists the names.
	Compact(ctx context.Context, table uint32, report func(done, total int64)) (*compact.Result, error)
	Compacted(what string) float64
	// Memory returns a size in bytes: "granted" to running queries, "hot" for cached pages and dictionaries, or the
	// overall "limit".
	Memory(what string) float64
	// CheckTiering returns why segments cannot go cold, or nil.
	CheckTiering() error

	Rollups
	Lake
}

// Rollups keeps the counts of values in tables with a measure.
type Rollups interface {
	RollupStatus(ctx context.Context, t *schema.Table) (rollups.Status, error)
	// RollupSpec describes the job that counts all rows of a table. Its input is the table's ID.
	RollupSpec(ctx context.Context, t *schema.Table) (pieces.Spec, error)
}

// Lake reads the Iceberg view of the mirror.
type Lake interface {
	// CheckIceberg returns why there is no view, or nil.
	CheckIceberg(ctx context.Context) error
	// LoadIceberg returns the newest metadata of a published table. The caller may modify it.
	LoadIceberg(ctx context.Context, t *schema.Table) (*lakeview.Version, error)
	// DDL returns what another engine needs to read a published table.
	DDL(ctx context.Context, t *schema.Table, target string) (string, error)
	// MeasureIceberg lists a table's files in the view.
	MeasureIceberg(ctx context.Context, t *schema.Table) (lakeview.Cost, error)
}

// ClusterAdmin administers the cluster; node/admin implements it.
type ClusterAdmin interface {
	Overview
	Membership
	Maintenance
}

// Overview reports the state of the cluster as seen from this node.
type Overview interface {
	// Cluster returns a status summary. Peers returns the members with their Raft log positions.
	Cluster(ctx context.Context) *admin.Cluster
	Peers(ctx context.Context) []admin.Peer
	Node(ctx context.Context, id string) (*admin.Node, error)
	// Gauges measures this node, without asking others; metrics_status.go lists the names.
	Gauges() map[string]float64
}

// Membership changes the members, the leader, the replication factor and the format level.
type Membership interface {
	// Drainable returns the reason why a node cannot be drained, or nil.
	Drainable(id string) error
	// Drain returns once all of the node's files are stored on other nodes. Undrain returns the node to service.
	Drain(ctx context.Context, id string, report func(done, total int64)) (*admin.DrainResult, error)
	Undrain(ctx context.Context, id string) error
	// Plan is a dry run of Decommission, which drains a node and then removes it.
	Plan(ctx context.Context, id string) (*admin.Plan, error)
	Decommission(ctx context.Context, id string, report func(done, total int64)) (*admin.DrainResult, error)
	// Remove removes a node without draining it.
	Remove(ctx context.Context, id string, force bool) error
	// Transfer hands leadership to the given node, or to any voter if to is empty, and returns the new leader.
	Transfer(ctx context.Context, to string) (string, error)
	SetReplicas(ctx context.Context, n int) error
	Upgrade(ctx context.Context) (admin.Upgraded, error)
}

// Maintenance runs cluster-wide maintenance.
type Maintenance interface {
	// RunOnAll runs "verify" or "repair" on every node and merges their node.VerifyResults. It works on the JSON,
	// so that it keeps what a node of another release adds.
	RunOnAll(ctx context.Context, kind string, report func(done, total int64)) (json.RawMessage, error)
	// Rebalance returns once every segment is on its assigned nodes.
	Rebalance(ctx context.Context, report func(done, total int64)) (*admin.RebalanceResult, error)
	// Backups lists the catalog backups, newest first. Backup creates one.
	Backups(ctx context.Context) ([]admin.Backup, error)
	Backup(ctx context.Context) (admin.Backup, error)
	DiscardBackup(ctx context.Context, name string) error
}

// Jobs tracks work that outlives a request.
type Jobs interface {
	Start(spec job.Spec, do job.Work) (job.Job, error)
	StartInPieces(ctx context.Context, spec pieces.Spec, input any) (job.Job, error)
	Get(id schema.ID) (job.Job, error)
	List() []job.Job
	Cancel(id schema.ID) (job.Job, error)
	Watch(id schema.ID, after uint64) (*job.Watcher, error)
}

// Uploads stores resumable uploads until they are loaded.
type Uploads interface {
	Limit() int64
	Create(owner permit.Owner, table string, length int64, metadata string) (upload.Upload, error)
	Append(ctx context.Context, id schema.ID, p upload.Chunk) (upload.Upload, error)
	Get(id schema.ID) (upload.Upload, error)
	List() []upload.Upload
	Remove(ctx context.Context, id schema.ID) error
	Preview(ctx context.Context, id schema.ID, opts ingest.Options) (*ingest.Sniffed, error)
	Examine(ctx context.Context, id schema.ID, limit int64, opts ingest.Options) (*ingest.Sniffed, error)
	Commit(ctx context.Context, id schema.ID, table string, params map[string]string) (job.Job, error)
}

// Inboxes manages watched directories and object store prefixes.
type Inboxes interface {
	Put(ctx context.Context, name string, c inbox.Change) (inbox.View, error)
	Get(name string) (inbox.View, error)
	List() []inbox.View
	Delete(ctx context.Context, name string, pre saved.Precondition) error
	SetPaused(ctx context.Context, name string, paused bool) (inbox.View, error)
	Objects(name, state string) ([]inbox.Object, error)
	Revive(ctx context.Context, name, key, state string) (int, error)
	Scans(name string) bool
}

// Schedules manages schedules as the context's principal; node/schedule implements it.
type Schedules interface {
	Put(ctx context.Context, name string, spec schedule.Spec, options saved.PutOptions) (schedule.View, bool, error)
	Get(ctx context.Context, name string) (schedule.View, error)
	List(ctx context.Context) []schedule.View
	Delete(ctx context.Context, name string, pre saved.Precondition) error
	SetPaused(ctx context.Context, name string, paused bool) (schedule.View, error)
	RunNow(ctx context.Context, name, source, period string) (schedule.Run, error)
	Compares(t *schema.Table) bool
	SetComparison(ctx context.Context, t *schema.Table, on bool) error
	// Runs lists the waiting runs and the history, newest first.
	Runs(ctx context.Context, name string) ([]schedule.Run, error)
	Finding(ctx context.Context, name, runID string) (schedule.Finding, error)
	Triggers(ctx context.Context, t *schema.Table) []string
	// Metric returns a count; handle_schedules.go lists the names.
	Metric(what string) float64
}

// Erasures removes people from all tables with a subject. No report and no error may hold an identifier.
type Erasures interface {
	// Plan is a dry run of Start. Both validate the subjects, and take the author from the context's principal.
	Plan(ctx context.Context, subjects []erasure.Subject) (*erasure.Report, error)
	Start(ctx context.Context, subjects []erasure.Subject) (*erasure.Report, error)
	Report(ctx context.Context, id schema.ID) (*erasure.Report, error)
	// Reports lists the erasures, newest first.
	Reports(ctx context.Context) ([]*erasure.Report, error)
}

// Dependencies are the components that a Server exposes over HTTP.
type Dependencies struct {
	Engine  Engine
	Loader  Loader
	Catalog Catalog
	Node    Node
	Cluster ClusterAdmin
	Jobs    Jobs
	Loads   *queue.Queue
	Uploads Uploads
	Inboxes Inboxes
	Members relay.Members // nil on a standalone node
	Auth    *auth.Service
	OIDC    *sso.Provider // nil without an identity provider
	Logger  *slog.Logger

	Rewriter  Rewriter
	Schedules Schedules
	Erasures  Erasures
	Mail      Mailer // optional
}

// Mailer sends invitations, links for forgotten passwords, and news of changed contacts; see notice.Sender.
type Mailer interface {
	SendsMail() bool
	Check(to string) error
	Send(ctx context.Context, to string, n notice.Notice) error
}
