package distribute

import (
	"context"
	"log/slog"
	"os"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Distributor is a load's view of the other nodes.
type Distributor interface {
	rows.Offloader

	// Collect waits for the offloaded work, adds its segments to the draft and merges its totals and rejects.
	Collect(context.Context, *sink.Totals, *reject.Log) error
	// PollEvidence returns all type evidence received so far, or nil if none arrived since the last call.
	PollEvidence() []infer.Partial
	// Evidence returns the type evidence of all offloaded chunks. It requires the end of the scan, and Wait, Collect
	// or Cancel.
	Evidence(context.Context) ([]infer.Partial, error)
	// Wait waits for the offloaded work. It requires the end of the scan.
	Wait(context.Context) error
	// Retarget discards that work, so that Collect converts it here with other forms. It requires Wait.
	Retarget(*infer.Target) error
	// Cancel stops the work on other nodes.
	Cancel()
	// Close releases all resources after the scan has ended.
	Close()
}

// Local is the Distributor of a load that stays on one node. Its methods do nothing.
type Local struct{ rows.NoOffload }

// Collect implements Distributor.
func (Local) Collect(context.Context, *sink.Totals, *reject.Log) error { return nil }

// PollEvidence implements Distributor.
func (Local) PollEvidence() []infer.Partial { return nil }

// Evidence implements Distributor.
func (Local) Evidence(context.Context) ([]infer.Partial, error) { return nil, nil }

// Wait implements Distributor.
func (Local) Wait(context.Context) error { return nil }

// Retarget implements Distributor.
func (Local) Retarget(*infer.Target) error { return nil }

// Cancel implements Distributor.
func (Local) Cancel() {}

// Close implements Distributor.
func (Local) Close() {}

// Config holds a node's settings for distributing loads.
type Config struct {
	Workers   Workers
	Local     *Worker // converts the runs that fail elsewhere
	Threshold int64   // see DefaultThreshold
	RunBytes  int64   // see DefaultRunBytes
	Logger    *slog.Logger
}

// Load describes the conversion to distribute.
type Load struct {
	Delivery       schema.ID
	Source, Period string
	File           *dialect.File
	Target         *infer.Target
	Draft          *storage.Draft
	Spool          *os.File // the upload's bytes, if they are being spooled
	Speculative    bool     // workers must report type evidence
	Measured       drift.Columns
	Erased         *erasure.List // whom to leave out; may be nil
	Roles          *check.Roles  // Collect adds what the workers have found; may be nil
}

// Supports reports whether the protocol can describe the conversion of a file to a target.
func Supports(file *dialect.File, _ *infer.Target) bool {
	return file.Dialect.Format == "" && file.Width <= rows.WideColumns && !file.EmptyLinesAreNull() &&
		!file.MergesFields() && !file.SplitsRanges()
}
