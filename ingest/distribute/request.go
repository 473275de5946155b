package distribute

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A request is a version byte, a length-prefixed JSON spec, and spans. A span is its length, the offset and line of its
// first byte, and whole records. A zero length ends the request. All numbers are uvarints.
const (
	// protocolVersion also covers the rules for reading cells. Nodes with different versions refuse each other, and the
	// coordinator converts the spans itself.
	protocolVersion = 3
	endOfSpans      = 0

	maxSpecBytes = 64 << 20 // enough for the widest table
	// MaxErased is the length of the longest list of erased people that a spec can carry.
	MaxErased    = 500_000
	maxSpanBytes = 2 * dialect.MaxLineBytes
)

// spec lets a worker convert spans exactly as the coordinator would, without a catalog.
type spec struct {
	Delivery schema.ID           `json:"delivery"`
	Source   string              `json:"source"`
	Period   string              `json:"period"`
	Table    *schema.Table       `json:"table"`
	Fields   []int               `json:"fields"`
	Forms    []*infer.ColumnForm `json:"forms,omitempty"`
	Width    int                 `json:"width"`
	Names    []string            `json:"names,omitempty"` // of the fields
	Dialect  dialect.Dialect     `json:"dialect"`
	Point    bool                `json:"point,omitempty"` // the decimal point is declared
	Ends     bool                `json:"ends,omitempty"`  // records end with a delimiter
	Limits   dialect.Limits      `json:"limits"`
	Infer    bool                `json:"infer,omitempty"` // the load is speculative: report type evidence
	Measured drift.Columns       `json:"measured,omitzero"`
	Erased   *erasure.List       `json:"erased,omitempty"`
	Roles    *check.RoleColumns  `json:"roles,omitempty"`
	Flags    []bool              `json:"flags,omitempty"` // the fields whose flags are cut; nil means all
}

func encodeSpec(load *Load) ([]byte, error) {
	file, t := load.File, load.Target
	s := spec{
		Delivery: load.Delivery,
		Source:   load.Source,
		Period:   load.Period,
		Table:    t.Table,
		Fields:   t.Fields,
		Width:    file.Width,
		Names:    file.Names,
		Dialect:  file.Dialect,
		Point:    file.DecimalDeclared,
		Ends:     file.TrailingDelimiter,
		Limits:   file.Limits,
		Infer:    load.Speculative,
		Measured: load.Measured,
		Roles:    load.Roles.Columns(),
	}
	if file.Dialect.CutFlags {
		s.Flags = file.FlagFields()
	}
	if exclude.Concerns(load.Erased, t.Table, load.Source) {
		s.Erased = load.Erased
	}
	for _, f := range t.Forms {
		s.Forms = append(s.Forms, infer.DescribeForm(f))
	}

	body, err := json.Marshal(s)
	if err != nil {
		return nil, fmt.Errorf("describe the conversion of delivery %s: %w", load.Delivery, err)
	}
	return append(binary.AppendUvarint([]byte{protocolVersion}, uint64(len(body))), body...), nil
}

func readSpec(in *bufio.Reader) (*spec, error) {
	version, err := in.ReadByte()
	if err != nil {
		return nil, badRequest(err)
	}
	if version != protocolVersion {
		return nil, errs.New(errs.Unavailable, "other-version", "the request has version %d, this node reads %d",
			version, protocolVersion)
	}

	body, err := readSized(in, maxSpecBytes)
	if err != nil {
		return nil, badRequest(err)
	}

	s := &spec{}
	if err := json.Unmarshal(body, s); err != nil {
		return nil, badRequest(err)
	}
	return s, s.check()
}

// check rejects a spec that would crash the conversion. The sender is trusted, but may run another release.
func (s *spec) check() error {
	bad := func(what string) error { return badRequest(errors.New(what)) }
	switch {
	case s.Table == nil || len(s.Fields) != len(s.Table.Columns) || s.Forms != nil && len(s.Forms) != len(s.Fields):
		return bad("columns do not match the table")
	case s.Width < 1 || s.Width > csvscan.MaxFields:
		return bad("record width out of range")
	case len(s.Dialect.Delimiter) != 1 ||
		s.Dialect.Quote != "" && (len(s.Dialect.Quote) != 1 || len(s.Dialect.Escape) != 1):
		return bad("the dialect is not complete")
	case (s.Point || s.Dialect.Thousands != "") && s.Dialect.Decimal == "":
		return bad("there is no decimal point")
	}

	for _, f := range s.Fields {
		if f < -1 || f >= s.Width {
			return bad("a column has no field")
		}
	}
	return s.Table.Validate()
}

func badRequest(err error) error {
	if errs.As(err) != nil {
		return err
	}
	return errs.New(errs.Corrupt, "bad-work", "malformed conversion request: %w", err)
}

// readSized reads a length-prefixed byte string.
func readSized(in *bufio.Reader, most uint64) ([]byte, error) {
	n, err := binary.ReadUvarint(in)
	if err != nil {
		return nil, noEOF(err)
	}
	if n > most {
		return nil, fmt.Errorf("length %d exceeds the limit", n)
	}
	b, err := io.ReadAll(io.LimitReader(in, int64(n))) // allocate only for bytes that arrive
	if err == nil && uint64(len(b)) < n {
		err = io.ErrUnexpectedEOF
	}
	return b, err
}

// noEOF turns io.EOF into io.ErrUnexpectedEOF.
func noEOF(err error) error {
	if err == io.EOF { // readers return it unwrapped
		return io.ErrUnexpectedEOF
	}
	return err
}

// open returns the file made of the spans that follow the spec, and its target.
func (s *spec) open(in *bufio.Reader) (*dialect.File, *infer.Target, error) {
	none := 0
	s.Dialect.Trailer = &none
	file := &dialect.File{
		Dialect:           s.Dialect,
		Width:             s.Width,
		Names:             s.Names,
		DecimalDeclared:   s.Point,
		TrailingDelimiter: s.Ends,
		Limits:            s.Limits,
		FlagScope:         dialect.FlagScope{Fields: s.Flags},
	}
	file.Scanner = &spanScanner{in: in, scanner: csvscan.New(nil, file.Dialect.CSV(), file.Limits.LineBytes)}
	t := &infer.Target{Table: s.Table, Fields: s.Fields}
	for _, c := range s.Forms {
		f, err := c.Parse()
		if err != nil {
			return nil, nil, badRequest(err)
		}
		t.Forms = append(t.Forms, f)
	}

	return file, t, nil
}

func spanHeader(size int, offset, line int64) []byte {
	b := binary.AppendUvarint(nil, uint64(size))
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(offset)), uint64(line))
}

// spanScanner scans consecutive spans. Records keep their positions in the whole file.
type spanScanner struct {
	in      *bufio.Reader
	scanner *csvscan.Scanner
	left    int64 // unread bytes of the current span
	read    int64 // bytes scanned in all spans
	within  bool
}

// Next fills a chunk. It returns io.EOF after the last span.
func (p *spanScanner) Next(c *csvscan.Chunk) error {
	for {
		if p.within {
			from := p.scanner.Offset()
			err := p.scanner.Next(c)
			p.read += p.scanner.Offset() - from
			if err != io.EOF { // the scanner returns it unwrapped
				return err
			}
		}
		if err := p.nextSpan(); err != nil {
			return err
		}
	}
}

// Offset returns the number of bytes consumed by the chunks so far.
func (p *spanScanner) Offset() int64 { return p.read }

func (p *spanScanner) nextSpan() error {
	n, err := binary.ReadUvarint(p.in)
	if err != nil {
		return badRequest(noEOF(err))
	}
	if n == endOfSpans {
		p.within = false
		return io.EOF
	}

	offset, err := binary.ReadUvarint(p.in)
	if err != nil {
		return badRequest(noEOF(err))
	}

	line, err := binary.ReadUvarint(p.in)
	if err != nil {
		return badRequest(noEOF(err))
	}
	if n > maxSpanBytes || offset > 1<<62 || line > 1<<62 {
		return badRequest(errors.New("span out of range"))
	}

	p.left, p.within = int64(n), true
	p.scanner.Reset(spanBody{p}, int64(offset), int64(line))
	return nil
}

// spanBody reads the current span and fails if it is truncated.
type spanBody struct{ p *spanScanner }

func (b spanBody) Read(buf []byte) (int, error) {
	if b.p.left == 0 {
		return 0, io.EOF
	}
	n, err := b.p.in.Read(buf[:min(int64(len(buf)), b.p.left)])
	b.p.left -= int64(n)
	if err != nil {
		err = badRequest(noEOF(err))
	}
	return n, err
}

// Plain disables the scanner's fast path.
func (p *spanScanner) Plain() { p.scanner.Plain() }
