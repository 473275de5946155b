// Package ingesttest sets up tables and deliveries for the tests of ingest's packages, without a node.
//
// Test it with: make test PKG=./ingest/rewrite
package ingesttest

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
	"github.com/assaydb/assay/storage/vfs"
)

// Site is a Loader over a real store in a temporary directory, and an unreplicated catalog with the table "labs".
type Site struct {
	*ingest.Loader
	Log   *catalogtest.Log
	Store *storage.Store

	// AfterPropose, if set, is called after each command that the Loader commits. Its error replaces the reply.
	AfterPropose func() error

	t testing.TB
}

// Header is the first line of a file for "labs". patient is the table's subject.
const Header = "id,patient,value\n"

// New returns a Site. key names the columns of the table's primary key, if it has one.
func New(t testing.TB, key ...string) *Site {
	t.Helper()
	return NewOn(t, vfs.OS{}, key...)
}

// NewOn is New with a file system for the store.
func NewOn(t testing.TB, fs vfs.FS, key ...string) *Site {
	t.Helper()
	s := &Site{t: t, Log: catalogtest.New(), Store: Must(storage.Open(storage.Config{Dir: t.TempDir(), FS: fs}))}
	t.Cleanup(func() { _ = s.Store.Close(context.Background()) })
	s.Loader = Must(ingest.New(ingest.Config{Store: s.Store, Catalog: hookedLog{s.Log, s}, TempDir: t.TempDir()}))

	Must(s.Log.Propose(t.Context(), catalog.RaiseLevel(catalog.MaxLevel)))
	labs := schema.Table{Name: "labs", Codec: schema.CodecZstd, Columns: []schema.Column{
		{Name: "id", Type: schema.TypeVarchar},
		{Name: "patient", Type: schema.TypeVarchar},
		{Name: "value", Type: Must(schema.ParseType("DECIMAL(9,1)"))},
	}}
	Must(s.Log.Propose(t.Context(), &catalog.PutTable{Table: labs, At: 1}))

	def := &tables.Definition{Subject: &tables.Subject{Column: "patient"}}
	if len(key) > 0 {
		def.Key = &tables.Key{Columns: key}
	}
	Must(tables.Put(t.Context(), s.Committer(), "labs", def))
	return s
}

type hookedLog struct {
	*catalogtest.Log
	site *Site
}

func (l hookedLog) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	res, err := l.Log.Propose(ctx, cmd)
	if err == nil && l.site.AfterPropose != nil {
		if err := l.site.AfterPropose(); err != nil {
			return catalog.Result{}, err
		}
	}
	return res, err
}

// Must returns v, and panics on an error.
func Must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Code returns the code of an error, its text if it has no code, or "" for nil.
func Code(err error) string {
	if e := errs.As(err); e != nil {
		return e.Code
	} else if err != nil {
		return err.Error()
	}
	return ""
}

// Table returns the present definition of "labs".
func (s *Site) Table() *schema.Table {
	t, _ := s.Log.Snapshot().Table("labs")
	return t
}

// Send loads a file of the source "north". lines are separated by spaces, as in "1,p1,5.0 2,p2,6.0". options are load
// options such as "mode=append".
func (s *Site) Send(period, lines string, options ...string) *receipt.Receipt {
	s.t.Helper()
	req := Must(ingest.ParseRequest(Must(url.ParseQuery(strings.Join(options, "&"))).Get))
	req.Table = "labs"
	req.Source = cmp.Or(req.Source, "north")
	req.Period = period
	req.Body = strings.NewReader(Header + strings.Join(strings.Fields(lines), "\n") + "\n")

	r, err := s.Load(s.t.Context(), req)
	if err != nil {
		s.t.Fatalf("load %s: %v", period, err)
	}
	return r
}

// Stream returns lines, written as for Send, as the rows of a statement.
func (s *Site) Stream(lines string) storage.Stream {
	var batches []*batch.Batch
	for line := range strings.FieldsSeq(lines) {
		b := &batch.Batch{Len: 1}
		for i, cell := range strings.Split(line, ",") {
			v, ok := tables.ParseCell(cell, s.Table().Columns[i].Type)
			if !ok {
				s.t.Fatalf("%q does not fit its column", cell)
			}
			b.Cols = append(b.Cols, batch.NewConst(v, 1).Flatten())
		}
		batches = append(batches, b)
	}
	return storagetest.Source(batches...)
}

// Rows returns the rows that count, sorted and written as for Send.
func (s *Site) Rows() string {
	var segments []schema.Segment
	for seg := range s.Log.Snapshot().Segments(s.Table().ID) {
		segments = append(segments, *seg)
	}
	return s.RowsIn(segments)
}

// RowsIn is Rows for the given segments.
func (s *Site) RowsIn(segments []schema.Segment) string {
	t := s.Table()
	columns := []uint32{t.Columns[0].ID, t.Columns[1].ID, t.Columns[2].ID}
	var lines []string
	err := s.Writer().Rows().Read(s.t.Context(), t, columns, segments, func(b *batch.Batch) {
		for i := range b.Len {
			lines = append(lines, fmt.Sprintf("%s,%s,%s", b.Cols[0].Value(i), b.Cols[1].Value(i), b.Cols[2].Value(i)))
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	slices.Sort(lines)
	return strings.Join(lines, " ")
}

// BeginErasure puts a patient on the erasure list, and returns the list. It removes no stored row.
func (s *Site) BeginErasure(patient string) *erasure.List {
	snap := s.Log.Snapshot()
	req := Must(erasure.NewRequest(snap, s.Writer().Policy(snap), []erasure.Subject{{Identifier: patient}}))
	Must(s.Log.Propose(s.t.Context(), req.Submit(snap, &erasure.Job{})))
	return req.List
}
