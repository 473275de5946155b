package txn

import (
	"context"
	"sync"

	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// Catalog is the replicated catalog; *consensus.Log implements it.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// Config configures a Committer.
type Config struct {
	Catalog Catalog
	Writer  *write.Writer
	Pieces  *pieces.Runner
	// BeforeExchange is called before an approval, revert or UNDO is proposed for a table with a subject, and may
	// refuse it. mixUp is Choices.MixUp, if the caller may declare one. It is optional.
	BeforeExchange func(ctx context.Context, t *schema.Table, cmd catalog.Command, mixUp bool) error
	// BeforeCommit is called before any command is proposed, and may refuse it. It is optional.
	BeforeCommit func(ctx context.Context, cmd catalog.Command) (Addition, error)
}

// Addition is what Config.BeforeCommit adds to a command. Both fields may be nil.
type Addition struct {
	Command catalog.Command       // takes effect at the same index, in the same table, which must have no key
	After   func(context.Context) // runs once the command has been committed
}

// Committer begins transactions. A node has one, which is safe for concurrent use.
type Committer struct {
	cfg  Config
	keys *keys.Comparer

	comparing slots.Locks // by table, so that this node's comparisons do not keep overtaking each other
	mappings  sync.Mutex  // held from the check of a mapping table to its commit
}

// New returns a Committer.
func New(cfg Config) *Committer { return &Committer{cfg: cfg, keys: keys.New(cfg.Writer, cfg.Pieces)} }

// Keys returns the comparer of keys, for callers of Tx.SetCompared.
func (c *Committer) Keys() *keys.Comparer { return c.keys }

// Snapshot returns the newest catalog.
func (c *Committer) Snapshot() *catalog.Snapshot { return c.cfg.Catalog.Snapshot() }

// Propose commits one command in a transaction of its own.
func (c *Committer) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	return c.Begin().Commit(ctx, cmd)
}

// StatementJob is the kind of job that does the work of an SQL statement.
const StatementJob = "statement"

// JobOfStatement describes work on a table for which a client waits. Its claim keeps the table's compaction away, and
// keeps repair from removing the uncommitted files.
func JobOfStatement(ctx context.Context, t *schema.Table) pieces.Spec {
	return pieces.Spec{
		Kind: StatementJob, Subject: map[string]string{"table": t.Name}, Owner: permit.OwnerOf(ctx),
		Private: true, Urgent: true, Claim: &catalog.Claim{Table: t.ID},
	}
}
