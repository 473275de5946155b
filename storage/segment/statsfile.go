package segment

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// StatsFile holds the statistics of the segments that one delivery or compaction wrote in one partition. It is stored
// next to them, locally and in the mirror, so that scan costs can be computed without opening a segment.
type StatsFile struct {
	Table    uint32
	Version  uint32 // schema version of the table
	Delivery schema.ID
	Columns  []schema.Column // in the order of Info.Columns
	Segments []SegmentStats

	// Packed selects version 2 of the format, whose dense sketches take half the space. They are most of the file.
	// Release 0.6 reads only version 1.
	Packed bool
}

// SegmentStats holds the statistics of one segment.
type SegmentStats struct {
	ID schema.ID
	Info
}

// The versions of the statistics file format.
const plainStatsVersion, packedStatsVersion = 1, 2

// The file format, in the notation of index_wire.go:
//
//	file       "ASTS" version:1 body XXH3-128:16 (of everything before it)
//	body       table tableVersion delivery:16 n {id type name} n {segment}
//	segment    id:16 rows bytes sha256:32 {column} n {rows {chunk}}
//	column     flags:1 min max nulls bytes hash:16 sketch
//	chunk      flags:1 min max nulls offset bytes entries digest:8
//	sketch     n {gap register:1}, or sparseLimit+1 dense
//	dense      registers:4096 in version 1; nibbles:2048 {register:1} in version 2
const (
	statsMagic    = "ASTS"
	statsSumBytes = 16
)

// Append appends the encoded file.
func (s *StatsFile) Append(dst []byte) []byte {
	start := len(dst)
	version := byte(plainStatsVersion)
	if s.Packed {
		version = packedStatsVersion
	}
	w := wire.NewWriter(append(append(dst, statsMagic...), version))
	s.wire(w)
	dst = w.Output()

	sum := xxh3.Hash128(dst[start:])
	dst = binary.LittleEndian.AppendUint64(dst, sum.Lo)
	return binary.LittleEndian.AppendUint64(dst, sum.Hi)
}

// DecodeStats decodes a statistics file. It returns errs.Corrupt if the file is damaged.
func DecodeStats(b []byte) (*StatsFile, error) {
	s, err := decodeStats(b)
	if err != nil {
		return nil, errs.New(errs.Corrupt, "corrupt-statistics", "the statistics file is damaged: %w", err)
	}
	return s, nil
}

func decodeStats(b []byte) (*StatsFile, error) {
	head := len(statsMagic) + 1
	if len(b) < head+statsSumBytes || !bytes.HasPrefix(b, []byte(statsMagic)) {
		return nil, fmt.Errorf("%d bytes without the magic", len(b))
	}
	version := b[head-1]
	if version != plainStatsVersion && version != packedStatsVersion {
		return nil, fmt.Errorf("version %d, this build reads up to %d", version, packedStatsVersion)
	}

	body, tail := b[:len(b)-statsSumBytes], b[len(b)-statsSumBytes:]
	sum := xxh3.Uint128{Lo: binary.LittleEndian.Uint64(tail), Hi: binary.LittleEndian.Uint64(tail[8:])}
	if xxh3.Hash128(body) != sum {
		return nil, fmt.Errorf("it does not match its checksum")
	}
	return decodeStatsBody(body[head:], version == packedStatsVersion)
}

func decodeStatsBody(body []byte, packed bool) (*StatsFile, error) {
	s, w := &StatsFile{Packed: packed}, wire.NewReader(body)
	s.wire(w)
	return s, w.End()
}

// Lower bounds on encoded sizes, for checking counts before allocating.
const (
	minColumnDef    = 1 + 3 + 1
	minSegmentStats = 16 + 2 + 32 + 1
	minColumnStats  = 1 + 2 + 2 + 16 + 1
	minChunkStats   = 1 + 2 + 4 + 8
)

func (s *StatsFile) wire(w *wire.Codec) {
	wire.Uvarint(w, &s.Table)
	wire.Uvarint(w, &s.Version)
	w.Raw(s.Delivery[:])
	for i := range wire.Slice(w, &s.Columns, minColumnDef, wire.NoLimit) {
		wire.Uvarint(w, &s.Columns[i].ID)
		wireType(w, &s.Columns[i].Type)
		w.String(&s.Columns[i].Name)
	}

	for i := range wire.Slice(w, &s.Segments, minSegmentStats+len(s.Columns)*minColumnStats, wire.NoLimit) {
		s.Segments[i].wire(w, s.Columns, s.Packed)
	}
}

func (s *SegmentStats) wire(w *wire.Codec, columns []schema.Column, packed bool) {
	w.Raw(s.ID[:])
	wire.Uvarint(w, &s.Rows)
	wire.Uvarint(w, &s.Bytes)
	w.Raw(s.SHA256[:])

	if w.Reading() {
		s.Columns = make([]ColumnStats, len(columns))
	}
	for i := range s.Columns {
		s.Columns[i].wire(w, &columns[i], packed)
	}

	for i := range wire.Slice(w, &s.RowGroups, 1+len(columns)*minChunkStats, wire.NoLimit) {
		s.RowGroups[i].wire(w, columns)
	}
}

func (c *ColumnStats) wire(w *wire.Codec, column *schema.Column, packed bool) {
	if w.Reading() {
		c.Column = column.ID
	}

	w.Flags(&c.Exact, &c.NaN)
	wireValue(w, &c.Min, column.Type)
	wireValue(w, &c.Max, column.Type)
	wire.Uvarint(w, &c.Nulls)
	wire.Uvarint(w, &c.Bytes)
	wire.Fixed64(w, &c.Hash.Lo)
	wire.Fixed64(w, &c.Hash.Hi)
	c.Distinct.wire(w, packed)
}

func (g *RowGroupStats) wire(w *wire.Codec, columns []schema.Column) {
	wire.Uvarint(w, &g.Rows)
	if w.Reading() {
		g.Chunks = make([]ChunkStats, len(columns))
	}
	for i := range g.Chunks {
		g.Chunks[i].wire(w, columns[i].Type)
	}
}

func (c *ChunkStats) wire(w *wire.Codec, t schema.Type) {
	w.Flags(&c.Exact, &c.NaN)
	wireValue(w, &c.Min, t)
	wireValue(w, &c.Max, t)
	wire.Uvarint(w, &c.Nulls)
	wire.Uvarint(w, &c.Offset)
	wire.Uvarint(w, &c.Bytes)
	wire.Bounded(w, &c.Entries, min(math.MaxUint32, math.MaxInt))
	wire.Fixed64(w, &c.Digest)
}

const (
	sparseLimit = sketchRegisters / 4 // most non-zero registers in the sparse form
	maxRegister = 64 - sketchBits + 1 // rank of a hash whose counted bits are all zero
)

func (s *Sketch) wire(w *wire.Codec, packed bool) {
	used := min(len(s.registers)-bytes.Count(s.registers, []byte{0}), sparseLimit+1)
	wire.Uvarint(w, &used)
	if used == 0 {
		return
	}
	if w.Reading() {
		s.registers = make([]uint8, sketchRegisters)
	}

	if used > sparseLimit && packed {
		s.wireNibbles(w)
		return
	}
	if used > sparseLimit {
		w.Raw(s.registers)
		require(w, !slices.ContainsFunc(s.registers, func(r uint8) bool { return r > maxRegister }), "sketch register")
		return
	}

	at := -1
	for range used {
		gap := 1
		for !w.Reading() && s.registers[at+gap] == 0 {
			gap++
		}
		wire.Bounded(w, &gap, sketchRegisters-1-at)
		if at += gap; at < 0 {
			failInvalid(w, "sketch gap")
			return
		}
		wire.Enum(w, &s.registers[at], maxRegister, "sketch register")
	}
}

// largeNibble stands for a register that does not fit four bits. Few reach it below ten million distinct values.
const largeNibble = 15

// wireNibbles codes two registers in a byte, and then the large ones in full: 3, 17, 2, 5 are F3 52, and later 17.
func (s *Sketch) wireNibbles(w *wire.Codec) {
	var nibbles [sketchRegisters / 2]byte
	for i := 0; !w.Reading() && i < len(nibbles); i++ {
		nibbles[i] = min(s.registers[2*i], largeNibble) | min(s.registers[2*i+1], largeNibble)<<4
	}
	w.Raw(nibbles[:])
	for i := 0; w.Reading() && i < len(nibbles); i++ {
		s.registers[2*i], s.registers[2*i+1] = nibbles[i]&15, nibbles[i]>>4
	}

	for i, r := range s.registers {
		if r >= largeNibble {
			wire.Enum(w, &s.registers[i], maxRegister, "sketch register")
		}
	}
}

// Find returns the statistics of a segment, and reports whether its columns still have their types in a table. The file
// may be nil.
func (f *StatsFile) Find(id schema.ID, t *schema.Table) (_ *Info, current bool) {
	widened := func(c schema.Column) bool {
		at := t.ColumnByID(c.ID)
		return at >= 0 && t.Columns[at].Type != c.Type
	}
	for i := 0; f != nil && i < len(f.Segments); i++ {
		if f.Segments[i].ID == id {
			return &f.Segments[i].Info, !slices.ContainsFunc(f.Columns, widened)
		}
	}
	return &Info{}, false
}
