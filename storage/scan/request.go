package scan

import (
	"context"
	"iter"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Request describes a scan of one table.
type Request struct {
	Table    *schema.Table // schema version to read as: older segments are cast, missing columns are NULL
	Columns  []uint32      // column IDs; may include virtual columns and schema.RowPositionID
	Output   int           // batches hold the first Output columns; the rest only serve Filter
	Filter   expr.Expr     // predicate over Columns, by ordinal; nil selects all rows
	Segments []schema.Segment
	Ordinal  []int32 // high bits of RowPositionID for each segment; nil counts from 0
	// Rows has the positions of the only rows to be read, in a scan of one segment. nil reads them all.
	Rows *roaring.Bitmap
	// Source yields up to SourceCount more segments, lazily, after those in Segments.
	Source         iter.Seq[*schema.Segment]
	SourceCount    int64
	Zone           string          // time zone for expressions in Filter
	Projection     []expr.Expr     // if not nil, all that the consumer computes from the output columns
	Top            *TopN           // optional
	Limited        bool            // the consumer may stop after the first rows
	Order          []expr.OrderKey // the consumer reads all rows, but does less work if they come in this order
	Numbered       []int           // ordinals of text columns that may be returned as batch.Numbered
	PreAggregation PreAggregation  // which pre-aggregated rows the consumer accepts
	Keys           []*KeyFilter    // pushed down by joins; pre-aggregated rows are not tested
	Uncached       bool            // the page cache is bypassed, because no query will ask for these pages soon
	InPlace        bool            // segments of other nodes are read by ranges instead of being downloaded

	Warnings *expr.Warnings // collects warnings raised by Filter; nil discards them
	Disabled string         // names of further Options to set, separated by commas
}

// Scan is a running scan. Reader and Stats may be called from any goroutine.
type Scan interface {
	// Reader returns an independent reader; readers of one scan share a queue of row groups, so each row is read once.
	Reader() Reader
	// Stats returns what has been read and skipped so far.
	Stats() Stats
	// Close releases files and caches once every reader has stopped.
	Close() error
}

// Reader returns batches until it is exhausted, and (nil, nil) from then on. A batch is valid until the next call.
type Reader interface {
	Next(ctx context.Context) (*batch.Batch, error)
}

// Stats counts the work that a scan did and avoided. BytesScanned counts compressed bytes.
type Stats struct {
	RowsScanned, BytesScanned       int64
	SegmentsTotal, SegmentsPruned   int64
	RowGroupsTotal, RowGroupsPruned int64
	PagesTotal, PagesPruned         int64
}

// SegmentOpener opens segments for a scan. The scan calls release exactly once, when it is done with the file.
type SegmentOpener interface {
	OpenSegment(ctx context.Context, s *schema.Segment) (f *segment.File, release func(), err error)
}

// ColdOpener is a SegmentOpener that knows which segments it reads from a store by ranges.
type ColdOpener interface {
	IsCold(s *schema.Segment) bool
}
