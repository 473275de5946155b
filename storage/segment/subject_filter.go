package segment

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"iter"
	"math"
	"slices"
	"strconv"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
	"github.com/assaydb/assay/storage/subject"
	"github.com/assaydb/assay/storage/wire"
)

// The filter of subjects says which people a segment may hold. It is a blocked Bloom filter (Putze, Sanders and
// Singler, 2007) whose blocks have their own checksums, so one person costs one small read however large the segment:
//
//	block: bits, XXH3:8
//
// Parquet's filters cannot do this job. There is one for each row group, and at 1% of false hits a cohort passes
// them all.
const (
	subjectBits       = 24 // for each distinct subject
	subjectHashes     = 16
	subjectBlockBytes = 4096 // at most, without the checksum
	minSubjectBytes   = 64
	blockSumBytes     = 8

	// SubjectFalseHits bounds the share of absent people whom a filter admits.
	SubjectFalseHits = 1.0 / 50_000
	// MaxSubjectProbes is the longest list for which filters are asked. It still skips four segments in five.
	MaxSubjectProbes = 10_000
)

// subjectsRef locates the filter. It is zero if there is none.
type subjectsRef struct {
	column             uint32
	offset             int64
	blocks, blockBytes int64
}

func (r *subjectsRef) wire(w *wire.Codec, dataEnd int64) {
	wire.Uvarint(w, &r.column)
	wire.Uvarint(w, &r.offset)
	wire.Bounded(w, &r.blocks, math.MaxInt32)
	wire.Bounded(w, &r.blockBytes, subjectBlockBytes)
	require(w, r.column != 0 && r.blocks > 0 && r.blockBytes > 0, "size of the filter of subjects")
	require(w, parquetmeta.InFile(r.offset, r.blocks*r.stride(), dataEnd), "location of the filter of subjects")
}

func (r *subjectsRef) stride() int64 { return r.blockBytes + blockSumBytes }

func (r *subjectsRef) blockOf(probe uint64) int64 { return int64(probe % uint64(r.blocks)) }

// bitsOf yields the byte and the mask of each of a probe's bits within its block.
func (r *subjectsRef) bitsOf(probe uint64) iter.Seq2[uint64, byte] {
	return func(yield func(uint64, byte) bool) {
		for range subjectHashes {
			probe = probe*6364136223846793005 + 1442695040888963407 // Knuth's generator, whose high bits are good
			bit := (probe >> 32) * uint64(8*r.blockBytes) >> 32
			if !yield(bit/8, 1<<(bit%8)) {
				return
			}
		}
	}
}

// ProbeOf returns the probe of an identifier that is not NULL.
func ProbeOf(v schema.Value) uint64 {
	if v.Type.Class() == schema.ClassBytes {
		return subject.Probe(subject.Canonical([]byte(v.S)))
	}
	var text [48]byte
	return subject.Probe(v.AppendText(text[:0]))
}

// collectSubjects notes the subjects of the buffered row group, if c is their column.
func (s *Writer) collectSubjects(c *columnBuffer) {
	if s.opt.SubjectFilter == 0 || c.ID != s.opt.SubjectFilter || s.storedFilter != nil {
		return
	}
	if c.dictEncoded {
		s.addSubjects(c, *c.dict.Entries)
	}
	s.addSubjects(c, *c.flat) // under a dictionary, those that it has not taken in yet
}

// addSubjects interns the probes a few hundred at a time, so that their cache misses overlap.
func (s *Writer) addSubjects(c *columnBuffer, values batch.Vector) {
	const step = 256
	if s.subjects == nil {
		s.subjects = encoding.NewDictBuilder(schema.TypeInt64)
	}
	values.Type = c.Type
	isText := c.Type.Class() == schema.ClassBytes
	probes, codes := &batch.Vector{Type: schema.TypeInt64, I: make([]int64, step)}, make([]int32, step)

	for at := 0; at < values.Len; at += step {
		probes.Len = min(step, values.Len-at)
		for i := range probes.Len {
			if isText {
				probes.I[i] = int64(subject.Probe(subject.Canonical(encoding.PayloadBytes(&values, at+i))))
			} else {
				probes.I[i] = int64(ProbeOf(values.Value(at + i)))
			}
		}
		s.subjects.InternAll(codes[:probes.Len], probes)
	}
}

func (s *Writer) writeSubjectFilter() error {
	if s.opt.SubjectFilter == 0 {
		return nil
	}

	if stored := s.storedFilter; stored != nil {
		s.index.subjects = stored.ref
		s.index.subjects.offset = s.out.n
		_, err := s.out.Write(stored.blocks)
		return err
	}

	var probes []int64
	if s.subjects != nil {
		probes = s.subjects.Entries.I
	}

	size := int64(len(probes))*subjectBits/8 + minSubjectBytes
	r := subjectsRef{column: s.opt.SubjectFilter, offset: s.out.n}
	r.blocks = (size + subjectBlockBytes - 1) / subjectBlockBytes
	r.blockBytes = size / r.blocks

	filter := make([]byte, r.blocks*r.stride())
	for _, probe := range probes {
		block := filter[r.blockOf(uint64(probe))*r.stride():]
		for at, mask := range r.bitsOf(uint64(probe)) {
			block[at] |= mask
		}
	}
	for block := range slices.Chunk(filter, int(r.stride())) {
		binary.LittleEndian.PutUint64(block[r.blockBytes:], xxh3.Hash(block[:r.blockBytes]))
	}

	s.index.subjects = r
	_, err := s.out.Write(filter)
	return err
}

// FiltersSubjects reports whether the file has a filter of subjects for a column.
func (f *File) FiltersSubjects(column uint32) bool {
	return column != 0 && f.index.subjects.column == column
}

// MayHoldSubjects returns false if the filter of subjects, which the file must have, rules out all probes. It reads
// once.
func (f *File) MayHoldSubjects(ctx context.Context, probes []uint64) (may bool, _ error) {
	if len(probes) == 0 {
		return false, nil
	}
	admits, err := f.ReadSubjectFilter(ctx, probes)
	return slices.ContainsFunc(probes, admits), err
}

// ReadSubjectFilter reads the part of the filter of subjects that some probes need, at least one, and returns a test
// for each of them.
func (f *File) ReadSubjectFilter(ctx context.Context, probes []uint64) (admits func(probe uint64) bool, _ error) {
	r := &f.index.subjects
	first, last := r.blocks, int64(0)
	for _, probe := range probes {
		first, last = min(first, r.blockOf(probe)), max(last, r.blockOf(probe))
	}

	blocks, err := f.readFilterBlocks(ctx, first, last)
	return func(probe uint64) bool {
		block := blocks[(r.blockOf(probe)-first)*r.stride():]
		for at, mask := range r.bitsOf(probe) {
			if block[at]&mask == 0 {
				return false
			}
		}
		return true
	}, err
}

// readFilterBlocks reads and verifies the blocks of the filter of subjects from first to last.
func (f *File) readFilterBlocks(ctx context.Context, first, last int64) ([]byte, error) {
	r := &f.index.subjects
	view := f.ReadAhead(ctx)
	defer view.Stop()
	blocks := make([]byte, (last-first+1)*r.stride())
	return blocks, guard(f.fileLocation(), func() error {
		if err := readAt(view.r, blocks, r.offset+first*r.stride()); err != nil {
			return err
		}
		for block := range slices.Chunk(blocks, int(r.stride())) {
			if binary.LittleEndian.Uint64(block[r.blockBytes:]) != xxh3.Hash(block[:r.blockBytes]) {
				return errors.New("the filter of subjects does not match its checksum")
			}
		}
		return nil
	})
}

// indexBytesKey names the size of the index near the end of the Parquet footer. With it, opening a file takes two
// reads at most, however long its footer is.
const (
	indexBytesKey    = "assay.index_bytes"
	indexBytesDigits = 9
)

// indexBytesIn finds that size in the end of a footer that cannot be parsed yet, or returns 0. It is only a hint.
func indexBytesIn(tail []byte) int64 {
	const valueHeader = 2 // Thrift's field header and the length of the string
	_, rest, _ := bytes.Cut(tail, []byte(indexBytesKey))
	if len(rest) < valueHeader+indexBytesDigits {
		return 0
	}
	n, _ := strconv.ParseUint(string(rest[valueHeader:][:indexBytesDigits]), 10, 32)
	return int64(n)
}
