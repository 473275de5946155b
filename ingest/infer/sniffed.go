package infer

import (
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/storage/schema"
)

// Sniffed describes how a file would be loaded.
type Sniffed struct {
	Dialect  dialect.Dialect       `json:"dialect"`
	Member   string                `json:"member,omitempty"` // of a ZIP archive
	Sheet    string                `json:"sheet,omitempty"`  // of a workbook
	Columns  []SniffColumn         `json:"columns"`
	Headings []string              `json:"headings,omitempty"` // as the file spells them
	Records  int64                 `json:"records"`
	Bytes    int64                 `json:"bytes"`
	SHA256   schema.Digest         `json:"sha256"`
	Rejected int64                 `json:"rejected"`
	Blank    int64                 `json:"blank"`
	Header   int64                 `json:"header"`
	Preamble int64                 `json:"preamble"`
	Trailer  int64                 `json:"trailer"`
	Evidence []dialect.Evidence    `json:"evidence"` // the reasons for Dialect
	Aside    []dialect.SkippedLine `json:"aside,omitempty"`
	Problems []reject.Problem      `json:"problems,omitempty"`
	Rejects  []reject.Record       `json:"rejects,omitempty"` // at most reject.MaxFirst
	Warnings []string              `json:"warnings"`
	Notes    []string              `json:"notes,omitempty"` // how the file was read
	Sample   [][]string            `json:"sample"`          // the first rows as text
	Rows     [][]string            `json:"-"`               // more of them

	IsPartial bool `json:"-"` // only the beginning of the file was read
}

// SniffColumn describes a column. Line and Example identify the cell that last widened its type.
type SniffColumn struct {
	Name    string      `json:"name"`
	Type    schema.Type `json:"type"`
	Nulls   int64       `json:"nulls"`
	Line    int64       `json:"line,omitempty"`
	Example string      `json:"example,omitempty"`
	Form    string      `json:"form,omitempty"` // number or date format proven by the cells

	Evidence []dialect.Evidence `json:"evidence,omitempty"` // the reasons for Type and Form

	OddCells bool `json:"-"` // it has limits or words beside its numbers or dates
}
