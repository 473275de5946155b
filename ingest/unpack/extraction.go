package unpack

import (
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/schema"
)

// Extraction is what a Body knows beyond its text. With it, a stored copy of that text is read as the upload was.
type Extraction struct {
	Digest    schema.Digest     `json:"sha256"`
	Container dialect.Container `json:"container"`
	Decimal   string            `json:"decimal,omitempty"`
	Thousands string            `json:"thousands,omitempty"`
	Respelled bool              `json:"respelled,omitempty"`

	// These can quote the file, so they are stored in a receipt, where an erasure reaches them.
	Member, Sheet   string   `json:"-"`
	Warnings, Notes []string `json:"-"`
}

// Extraction describes a Body that has been read to its end.
func (b *Body) Extraction() Extraction {
	return Extraction{
		Digest: b.Digest(), Container: b.Container, Decimal: b.decimal, Thousands: b.thousands, Respelled: b.respelled,
	}
}

func (b *Body) restore(e *Extraction) {
	b.identity, b.Container, b.respelled = e.Digest[:], e.Container, e.Respelled
	b.decimal, b.thousands = e.Decimal, e.Thousands
	b.Member, b.Sheet, b.Warnings, b.Notes = e.Member, e.Sheet, e.Warnings, e.Notes
}
