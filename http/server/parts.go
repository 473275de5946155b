package server

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/upload"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Engine runs SQL. Each Result is used by one goroutine.
type Engine interface {
	Query(ctx context.Context, req *planner.Request) (*planner.Result, error)
	Running() []planner.Running
	Cancel(id schema.ID) bool
}

// Loader loads files and manages the resulting deliveries. It is safe for concurrent use.
type Loader interface {
	Load(ctx context.Context, req *ingest.Request) (*ingest.Receipt, error)
	Revert(ctx context.Context, delivery schema.ID) (*ingest.Receipt, error)
	// RevertChange undoes a DELETE or UPDATE.
	RevertChange(ctx context.Context, change schema.ID) (*catalog.Change, error)
	Approve(ctx context.Context, delivery schema.ID, by string) (*ingest.Receipt, error)
	Reject(ctx context.Context, delivery schema.ID, reason, by string) (*ingest.Receipt, error)
	Receipt(ctx context.Context, delivery schema.ID) (*ingest.Receipt, error)
	Rejects(ctx context.Context, delivery schema.ID, format ingest.RejectFormat) (io.ReadCloser, error)
	// Resend returns a delivery's rejected lines verbatim, prefixed with an error column.
	Resend(ctx context.Context, delivery schema.ID) (io.ReadCloser, error)
	// Attach creates a table from external Parquet files without copying them.
	Attach(ctx context.Context, req *ingest.AttachRequest) (*ingest.Attached, error)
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
	// Compact merges a table's small segments until none are left to merge. Compacted returns a compaction counter; metrics.go lists the names.
	Compact(ctx context.Context, table uint32, report func(done, total int64)) (any, error)
	Compacted(what string) float64
	// Memory returns a size in bytes: "granted" to running queries, "hot" for cached pages and dictionaries, or the overall "limit".
	Memory(what string) float64
	// DDL returns the statement that lets another engine read a table's mirror.
	DDL(table, engine string) (string, error)
}

// Jobs tracks work that outlives a request.
type Jobs interface {
	Start(spec job.Spec, do job.Work) (job.Job, error)
	Get(id schema.ID) (job.Job, error)
	List() []job.Job
	Cancel(id schema.ID) (job.Job, error)
	Watch(id schema.ID, after uint64) (*job.Watcher, error)
}

// Uploads stores resumable uploads until they are loaded.
type Uploads interface {
	Limit() int64
	Create(length int64, metadata string) (upload.Upload, error)
	Append(ctx context.Context, id schema.ID, p upload.Piece) (upload.Upload, error)
	Get(id schema.ID) (upload.Upload, error)
	List() []upload.Upload
	Remove(ctx context.Context, id schema.ID) error
	Preview(ctx context.Context, id schema.ID, opts ingest.Options) (*ingest.Sniffed, error)
	Commit(ctx context.Context, id schema.ID, table string, params map[string]string) (job.Job, error)
}

// Inboxes manages watched directories and object store prefixes.
type Inboxes interface {
	Put(name string, spec inbox.Spec) (inbox.View, error)
	Get(name string) (inbox.View, error)
	List() []inbox.View
	Delete(name string) error
	Objects(name, state string) ([]inbox.Object, error)
	Revive(name, key string) (int, error)
}

// Members reaches the other nodes over the peer port. It is safe for concurrent use.
type Members interface {
	// Others returns the IDs of all members except this one.
	Others() []string
	// Patience returns the timeout for a small request to a member. It is shorter if the member appears to be down.
	Patience(node string) time.Duration
	// Call sends r, whose URL has only a path and a query, to a member. Any status other than 2xx is an error. Canceling ctx closes the connection.
	Call(ctx context.Context, node string, r *http.Request) (*http.Response, error)
}

// Authenticator returns the principal that sent a request.
type Authenticator interface {
	Identify(r *http.Request) (string, error)
}

// Dependencies are the components that a Server exposes over HTTP.
type Dependencies struct {
	Engine  Engine
	Loader  Loader
	Catalog Catalog
	Node    Node
	Cluster ClusterAdmin
	Jobs    Jobs
	Uploads Uploads
	Inboxes Inboxes
	Members Members       // nil on a standalone node
	Tokens  Authenticator // nil disables authentication
	Logger  *slog.Logger
}

// Config configures a Server. Zero values select the defaults.
type Config struct {
	Version         string
	Node            string        // ID of this node, shown in cluster-wide lists
	Dir             string        // directory for background query results; required
	Settings        any           // shown at /v1/config; must marshal to JSON and contain no secrets
	MaxLoads        int           // concurrent loads; default 4
	MaxUpload       int64         // bytes per upload, before decompression; default 1 TiB
	MaxConns        int           // open connections; default 4096
	HeaderTimeout   time.Duration // time to receive the request headers; default 10 s
	IdleRead        time.Duration // how long a client may stall while sending; default 60 s
	IdleWrite       time.Duration // how long a client may stall while receiving; default 60 s
	MaxBackground   int           // concurrent background queries; default 2
	MaxResult       int64         // bytes per stored result; default 4 GiB
	ResultRetention time.Duration // retention of stored results; default 24 h
}

// Fixed limits.
const (
	maxHeaderBytes   = 64 << 10
	maxSQLBytes      = 256 << 10
	maxJSONBytes     = 4 << 20
	maxFieldBytes    = 64 << 10
	idleTimeout      = 2 * time.Minute
	loadQueueTimeout = 2 * time.Second
)

func (c Config) withDefaults() Config {
	setDefault(&c.MaxLoads, 4)
	setDefault(&c.MaxUpload, 1<<40)
	setDefault(&c.MaxConns, 4096)
	setDefault(&c.HeaderTimeout, 10*time.Second)
	setDefault(&c.IdleRead, time.Minute)
	setDefault(&c.IdleWrite, time.Minute)
	setDefault(&c.MaxBackground, 2)
	setDefault(&c.MaxResult, 4<<30)
	setDefault(&c.ResultRetention, 24*time.Hour)
	return c
}

func setDefault[T int | int64 | time.Duration](v *T, otherwise T) {
	if *v <= 0 {
		*v = otherwise
	}
}
