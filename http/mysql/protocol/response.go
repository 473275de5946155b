package protocol

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// The flags of a Status.
const (
	InTransaction = 1 << 0
	Autocommit    = 1 << 1
	MoreResults   = 1 << 3

	NoBackslashEscapes = 1 << 9
)

// Status ends each successful response.
type Status struct {
	Flags    uint64
	Warnings int
}

func (s Status) warnings() uint64 { return uint64(min(s.Warnings, math.MaxUint16)) }

// OK reports success without rows.
func (c *Conn) OK(affectedRows int64, info string, s Status) {
	p := append(appendLength([]byte{0x00}, uint64(affectedRows)), 0) // no last insert ID
	p = appendFixed(appendFixed(p, s.Flags, 2), s.warnings(), 2)
	if info != "" {
		p = appendText(p, c.Results.encode(info))
	}
	c.Write(p)
}

// EOF ends a list of columns or rows.
func (c *Conn) EOF(s Status) {
	c.Write(appendFixed(appendFixed([]byte{0xfe}, s.warnings(), 2), s.Flags, 2))
}

// Error reports a failure. In place of the EOF after rows, it tells the client that they are incomplete.
func (c *Conn) Error(errno int, sqlState, message string) {
	c.Write(append(appendFixed([]byte{0xff}, uint64(errno), 2), "#"+sqlState+c.Results.encode(message)...))
}

// BeginResult announces the columns of the rows that follow. There is an origin for each, or none at all.
func (c *Conn) BeginResult(fields []batch.Field, s Status, origins ...Origin) {
	c.Write(appendLength(nil, uint64(len(fields))))
	c.columns(fields, s, origins)
}

// Prepared answers COM_STMT_PREPARE.
func (c *Conn) Prepared(id uint32, params int, fields []batch.Field, s Status, origins ...Origin) {
	p := appendFixed([]byte{0x00}, uint64(id), 4)
	p = appendFixed(appendFixed(p, uint64(len(fields)), 2), uint64(params), 2)
	c.Write(append(p, 0, 0, 0)) // filler, no warnings

	c.columns(slices.Repeat([]batch.Field{{Name: "?", Type: schema.TypeVarchar}}, params), s, nil)
	c.columns(fields, s, origins)
}

// FieldList answers COM_FIELD_LIST.
func (c *Conn) FieldList(fields []batch.Field, s Status, origins ...Origin) {
	for i, f := range fields {
		c.Write(append(columnDefinition(f, originAt(origins, i), c.Results), nullCell)) // no default value
	}
	c.EOF(s)
}

func (c *Conn) columns(fields []batch.Field, s Status, origins []Origin) {
	for i, f := range fields {
		c.Write(columnDefinition(f, originAt(origins, i), c.Results))
	}
	if len(fields) > 0 {
		c.EOF(s)
	}
}
