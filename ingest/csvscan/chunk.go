package csvscan

import "sort"

// Limits.
const (
	// DefaultRecordLimit is the longest record, in bytes without its line end.
	DefaultRecordLimit = 1 << 20
	// MaxFields caps the fields stored per record. Further fields are only counted.
	MaxFields = 10_001
	// MaxRecords caps the records in a chunk.
	MaxRecords = 8192
	// Padding is the spare capacity that lets a consumer read Chunk.Data in whole vectors. A Scanner usually leaves it.
	Padding = 64

	// A chunk is read once per column, so it should fit into the L2 cache with its fields and records.
	targetRecords  = 2048
	maxChunkBytes  = 256 << 10
	minChunkBytes  = 64 << 10
	maxChunkFields = 128 << 10 // soft limit per chunk
)

// Field is one field of a record: Start and End are offsets into Chunk.Data, without the quotes. The two high bits of
// End are flags.
type Field struct {
	Start uint32
	end   uint32
}

const (
	flagQuoted  = 1 << 31
	flagEscaped = 1 << 30
	endMask     = flagEscaped - 1
)

// NewField returns the field at data[start:end], for scanners of other formats. quoted distinguishes an empty string
// from a missing value.
func NewField(start, end int, quoted bool) Field {
	f := Field{uint32(start), uint32(end)}
	if quoted {
		f.end |= flagQuoted
	}
	return f
}

// End returns the offset just past the field's last byte.
func (f Field) End() uint32 { return f.end & endMask }

// Key combines the length with the flags. Fields with equal keys and bytes have the same value.
func (f Field) Key() uint32 { return f.end - f.Start }

// Quoted reports whether the field was quoted.
func (f Field) Quoted() bool { return f.end&flagQuoted != 0 }

// Escaped reports whether the field holds escapes that Unescape must undo.
func (f Field) Escaped() bool { return f.end&flagEscaped != 0 }

// Record is one record of a chunk.
type Record struct {
	Offset int64  // input offset of the first byte
	Line   int64  // physical line of its first byte, from 1
	Span   int64  // input bytes consumed, including the line end
	Start  uint32 // offset in Chunk.Data
	End    uint32 // excludes the line end; truncated for FaultTooLong
	First  uint32 // index of the first field in Chunk.Fields
	Fields uint32 // field count; at most MaxFields are stored
	Fault  Fault
}

// Fault is the reason a record could not be split into fields. A faulty record has no fields.
type Fault uint8

// The faults.
const (
	NoFault Fault = iota
	FaultStrayQuote
	FaultUnclosedQuote
	FaultTooLong
	FaultCustom // reported by another format's scanner; see Chunk.FaultDetails
)

// FaultDetail describes a FaultCustom.
type FaultDetail struct {
	Column string // name in the file; empty if the whole record is at fault
	Reason string
	Class  string // Reason without its record-specific parts, if it has any
}

var faultText = [...]string{
	NoFault:            "",
	FaultStrayQuote:    "a closing quote is followed by something other than a delimiter or a line end",
	FaultUnclosedQuote: "a quote is opened and not closed",
	FaultTooLong:       "the line is longer than the record limit",
	FaultCustom:        "the record cannot be read",
}

// String returns a user-facing description.
func (f Fault) String() string { return faultText[f] }

// Chunk is a sequence of complete records. It is valid until it is passed to Next again.
type Chunk struct {
	Data    []byte
	Fields  []Field
	Records []Record
	Blank   int64 // blank lines
	// BlankBytes is the total size of the blank lines.
	BlankBytes int64
	// High and NUL say whether Data may hold bytes from 0x80, and zero bytes; without either it is plain ASCII.
	High, NUL bool
	// Contiguous means that Data holds each record verbatim, with its delimiters and quotes. Equal byte ranges that
	// span several fields therefore contain equal fields, and scanning Data again yields the same records.
	Contiguous bool
	// FaultDetails describes each FaultCustom, keyed by index in Records.
	FaultDetails map[int32]FaultDetail
	// Origin has the lines of a wide file if the records were derived from those. Both chunks have the same Data.
	Origin *Chunk
	// Columns has the cells instead of Data and Fields, until JoinColumns. Most chunks of a columnar file reach the
	// encoder without anybody asking for a row.
	Columns []Column
}

// SetFault gives the record at an index a FaultCustom.
func (c *Chunk) SetFault(record int, reason string) {
	if c.FaultDetails == nil {
		c.FaultDetails = map[int32]FaultDetail{}
	}
	c.FaultDetails[int32(record)] = FaultDetail{Reason: reason}
	c.Records[record].Fault = FaultCustom
}

// LineOf returns the index in Origin of the line that a record comes from.
func (c *Chunk) LineOf(r *Record) int {
	return sort.Search(len(c.Origin.Records), func(i int) bool { return c.Origin.Records[i].Line >= r.Line })
}

// Bytes returns a field's bytes without unescaping them.
func (c *Chunk) Bytes(f Field) []byte { return c.Data[f.Start:f.End()] }

// Raw returns a record's own bytes without its line end.
func (c *Chunk) Raw(r *Record) []byte {
	if c.IsColumnar() {
		c.JoinColumns()
	}
	return c.Data[r.Start:r.End]
}

// Row returns the stored fields of a record.
func (c *Chunk) Row(r *Record) []Field {
	if c.IsColumnar() {
		c.JoinColumns()
	}
	n := min(r.Fields, MaxFields)
	return c.Fields[r.First : r.First+n : r.First+n]
}

func (c *Chunk) reset() {
	c.Fields, c.Records, c.Columns = c.Fields[:0], c.Records[:0], c.Columns[:0]
	c.Blank, c.BlankBytes = 0, 0
	c.High, c.NUL, c.Contiguous = true, true, true
}

// Unescape appends a quoted field's value to dst, resolving doubled quotes or escape sequences.
func Unescape(dst, field []byte, escape byte) []byte {
	for i := 0; i < len(field); i++ {
		if field[i] == escape && i+1 < len(field) {
			i++
		}
		dst = append(dst, field[i])
	}
	return dst
}
