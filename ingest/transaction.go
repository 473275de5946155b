package ingest

import (
	"context"
	"io"

	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// enclosingTx is a transaction into which loads commit, so that they take effect together with something else: the
// other months of a rolling export, or a retype. Its owner takes the locks, commits, and waits for durability.
type enclosingTx struct {
	*txn.Tx
	periods  slots.Index // the Loader's own index must not learn of deliveries that may never be committed
	ofRetype bool        // the files are rejects that the new type may accept
}

// writerFor returns the Writer that sees the catalog as a request does.
func (l *Loader) writerFor(req *Request) *write.Writer {
	if req.within != nil {
		return req.within.Writer()
	}
	return l.writer
}

func (ld *load) snapshot() *catalog.Snapshot { return ld.writer.Snapshot() }

func (ld *load) periods() *slots.Index {
	if ld.req.within != nil {
		return &ld.req.within.periods
	}
	return &ld.loader.periods
}

// begin starts a transaction of the load.
func (ld *load) begin() *txn.Tx {
	if ld.req.within != nil {
		return ld.req.within.Begin()
	}
	return ld.loader.committer.Begin()
}

// lock waits for this node's other loads of the table that have locked the same key.
func (ld *load) lock(ctx context.Context, key schema.Digest) (release func(), _ error) {
	if ld.req.within != nil {
		return func() {}, nil
	}
	return ld.loader.commits.Acquire(ctx, ld.req.Table, key)
}

// awaitDurableCommit waits until the commit of d meets the load's ack level.
func (ld *load) awaitDurableCommit(ctx context.Context, d *catalog.Delivery) error {
	if ld.req.within != nil {
		return nil
	}
	return ld.writer.AwaitCommit(ctx, ld.durability, d)
}

// recoversRejects reports whether a retype has made the request.
func (r *Request) recoversRejects() bool { return r.within != nil && r.within.ofRetype }

// loadRejects is rewrite.Config.LoadRejects.
func (l *Loader) loadRejects(ctx context.Context, tx *txn.Tx, table string, delivery schema.ID, file io.Reader) error {
	req := &Request{Table: table, Body: file, Amends: delivery, Force: true}
	req.within = &enclosingTx{Tx: tx, ofRetype: true}
	req.Options.Charset = string(source.UTF8)
	req.Options.MaxRejects = MaxRejects{Percent: 100, Set: true}
	_, err := l.Load(ctx, req)
	return err
}
