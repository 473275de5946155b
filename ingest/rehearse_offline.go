package ingest

import (
	"context"
	"errors"
	"io"
	"iter"
	"time"

	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// TableState describes a remote table well enough to predict the outcome of a load.
type TableState struct {
	Table   schema.Table
	Rows    int64            // live rows; if there are any, only exact widening is allowed
	Mapping *profile.Mapping // the source's mapping, or nil
}

// RehearseOffline rehearses a load without a server, by running the real code over an in-memory catalog. It cannot
// detect duplicates, and assumes that stored numbers use all digits of their types.
func RehearseOffline(ctx context.Context, st *TableState, req *Request) (*Receipt, error) {
	return rehearseOffline(ctx, Config{}, st, *req)
}

// rehearseOffline gives a Loader of the configuration a catalog of its own, so that it can touch no stored table.
func rehearseOffline(ctx context.Context, cfg Config, st *TableState, req Request) (*Receipt, error) {
	cat := &memoryCatalog{catalog.New()}
	if err := cat.build(ctx, st, req.Source); err != nil {
		return nil, err
	}
	cfg.Catalog, cfg.Store = cat, noStore{}
	req.Table, req.Rehearse, req.Ack = st.Table.Name, true, write.AckLocal
	return assemble(cfg).Load(ctx, &req)
}

// memoryCatalog is a catalog without persistence.
type memoryCatalog struct{ m *catalog.Machine }

// Snapshot implements Catalog.
func (c *memoryCatalog) Snapshot() *catalog.Snapshot { return c.m.Snapshot() }

// Propose implements Catalog.
func (c *memoryCatalog) Propose(_ context.Context, cmd catalog.Command) (catalog.Result, error) {
	return c.m.Apply(catalog.Encode(cmd))
}

// build creates the table, its mapping and a placeholder delivery for its rows.
func (c *memoryCatalog) build(ctx context.Context, st *TableState, source string) error {
	res, err := c.Propose(ctx, &catalog.PutTable{Table: st.Table, At: 1})
	if err != nil {
		return err
	}

	t := res.Table
	if st.Mapping != nil {
		d := catalog.Document{Kind: profile.MappingKind, Table: t.ID, Name: source, Body: st.Mapping.Encode()}
		if _, err := c.Propose(ctx, &catalog.PutDocument{Document: d, At: 1}); err != nil {
			return err
		}
	}
	if st.Rows == 0 {
		return nil
	}

	id, now := schema.NewID(), time.Now().UnixMicro()
	_, err = c.Propose(ctx, &catalog.CommitDelivery{
		Delivery: catalog.Delivery{ID: id, Table: t.ID, RecordsIn: st.Rows, Accepted: st.Rows, LoadedAt: now},
		Segments: placeholderSegments(t, id, st.Rows), Expect: t.Version, StartedAt: now,
	})
	return err
}

// noStore is a Store without files. A rehearsal writes none.
type noStore struct{}

func (noStore) Begin(context.Context, schema.ID, *schema.Table, storage.DraftOptions) (*storage.Draft, error) {
	return nil, noFile()
}

func (noStore) OpenFile(context.Context, uint32, schema.ID, storage.FileRef) (io.ReadCloser, error) {
	return nil, noFile()
}

func (noStore) Verify(context.Context, iter.Seq[*schema.Segment], func(*schema.Segment, error)) error {
	return noFile()
}

func (noStore) HasReplica(storage.Replica) bool { return false }

func (noStore) Ensure(context.Context, *schema.Segment) error { return noFile() }

func (noStore) EnsureFile(context.Context, uint32, schema.ID, storage.FileRef) error {
	return noFile()
}

func (noStore) Scan(context.Context, *scan.Request) (scan.Scan, error) { return nil, noFile() }

func noFile() error {
	return errs.New(errs.NotFound, "no-file", "a dry run without a server has no files")
}

func (noStore) RemoveDelivery(uint32, schema.ID) error { return nil }

func (noStore) DropReplica(context.Context, storage.Replica) error { return errors.ErrUnsupported }

func (noStore) Stats(context.Context, *schema.Segment) (*segment.StatsFile, error) {
	return nil, errors.ErrUnsupported
}

func (noStore) OpenSegment(context.Context, *schema.Segment) (*segment.File, func(), error) {
	return nil, nil, errors.ErrUnsupported
}
