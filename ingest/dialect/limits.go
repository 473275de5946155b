package dialect

import (
	"cmp"
	"fmt"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/schema"
)

// Limits bounds the records of a file. Zero values select the defaults. The node settings are named in brackets.
type Limits struct {
	LineBytes int // [max-line] a record without its line end; default 1 MiB, at most MaxLineBytes
	CellBytes int // [max-cell] one field; default 1 MiB
	Columns   int // [max-columns] default and at most schema.MaxColumns
}

// MaxLineBytes caps Limits.LineBytes, because several records are in memory at once.
const MaxLineBytes = 64 << 20

// WithDefaults replaces zero and out-of-range values.
func (l Limits) WithDefaults() Limits {
	l.LineBytes = cmp.Or(max(l.LineBytes, 0), csvscan.DefaultRecordLimit)
	l.CellBytes = cmp.Or(max(l.CellBytes, 0), csvscan.DefaultRecordLimit)
	if l.Columns <= 0 || l.Columns > schema.MaxColumns {
		l.Columns = schema.MaxColumns
	}
	l.LineBytes = min(l.LineBytes, MaxLineBytes)
	return l
}

// FaultHint names the limit behind a fault and how to raise it. It returns "" for other faults.
func (l Limits) FaultHint(f csvscan.Fault) string {
	switch f {
	case csvscan.FaultTooLong:
		return fmt.Sprintf(" (max-line = %d bytes; the node's setting --max-line raises it)", l.LineBytes)
	case csvscan.FaultUnclosedQuote:
		return fmt.Sprintf(" (close or double the quote; if the record is meant to exceed max-line = %d bytes, "+
			"the node's setting --max-line raises it)", l.LineBytes)
	}
	return ""
}

// CellHint names the cell limit and how to raise it.
func (l Limits) CellHint() string {
	return fmt.Sprintf(" (max-cell = %d bytes; the node's setting --max-cell raises it)", l.CellBytes)
}
