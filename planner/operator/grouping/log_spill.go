package grouping

import (
	"slices"

	"github.com/assaydb/assay/planner/operator/spill"
)

// Once the tables of a log fill half of the memory and still grow fast, they stay as they are, and further rows go to
// disk as they are packed. Each is then aggregated once, with the rest of its partition. Spilling the tables instead
// would build, write, read and merge a group for nearly every row.

const (
	// mergeDivisor is the share of the grant that the partitions being merged may need. Beyond it, the tables spill.
	mergeDivisor = 8
	// maxRowsPerGroup is how often keys may repeat in a flush, since their groups take less disk than their rows.
	maxRowsPerGroup = 4
)

// spilledRows holds the rows of a log that wait on disk.
type spilledRows struct {
	files []*spill.File // by partition; nil once it has been read
	rows  int64
	ended bool // the tables spill instead

	// What the latest flush has shown.
	flushedRows, newGroups int
	groupBytes             int64
	hasDivisible           bool // one group can be of any size
}

func (s *spilledRows) has(p int) bool { return s.files != nil && s.files[p] != nil }

// mergeBytes bounds the memory that the spilled rows of one partition take as groups.
func (s *spilledRows) mergeBytes() int64 { return s.rows * s.groupBytes / int64(max(len(s.files), 1)) }

// makeRoom empties a full log, into the tables or onto the disk.
func (l *rowLog) makeRoom() error {
	s, p := &l.spilled, 0
	for ; s.files == nil && p < len(l.tables.parts) && !l.shouldSpill(); p++ {
		if _, err := l.flush(p); err != nil {
			return err
		}
	}
	if p == len(l.tables.parts) {
		wayLogFlushed.Hit()
		return nil
	}

	if err := l.spillRows(); err != nil {
		return err
	}
	a := l.tables.agg
	mergeBytes := s.mergeBytes() * int64(len(a.in.Workers)*a.rt.Env.Parallelism)
	hasRoom := 2*l.storedBytes() < l.limit // long texts stay in memory
	if hasRoom && mergeBytes <= a.rt.Grant.Limit()/mergeDivisor {
		return nil
	}
	wayLogSpillLeft.Hit()
	return l.flushAll()
}

func (l *rowLog) shouldSpill() bool {
	a, s := l.tables.agg, &l.spilled
	growsFast := s.newGroups > 0 && s.newGroups*maxRowsPerGroup >= s.flushedRows
	return a.rt.Grant.IsHalfUsed() && growsFast && !s.ended && !s.hasDivisible &&
		l.runArgs.bytes+l.runKeys.bytes < l.whole.bytes && a.rt.Env.TempDir != "" && !a.rt.Env.Debug.NoLogWaits
}

func (l *rowLog) spillRows() (err error) {
	a, s := l.tables.agg, &l.spilled
	wayLogSpill.Hit()
	if s.files == nil {
		if s.files, err = a.rt.Spill.CreateShared("rows", len(l.tables.parts)); err != nil {
			return err
		}
		a.stats.SpilledFiles.Add(1)
		l.repeats.Off = true // a run and its key would be apart
	}

	for p, file := range s.files {
		part := &l.whole.parts[p]
		for _, chunk := range part.chunks {
			bytes, err := file.WriteWords(chunk)
			if err != nil {
				return err
			}
			a.stats.SpilledBytes.Add(bytes)
			s.rows += int64(len(chunk) / l.whole.layout.Width)
			l.whole.bytes -= int64(8 * l.whole.chunkWords)
			recycle(chunk)
		}
		part.chunks = nil
	}
	return nil
}

// eachSpilled passes the spilled rows of partition p to f, a few chunks at a time, and discards their file.
func (l *rowLog) eachSpilled(p int, f func(chunks [][]uint64) error) error {
	if !l.spilled.has(p) {
		return nil
	}
	file := l.spilled.files[p]
	l.spilled.files[p] = nil
	defer file.Discard()

	in, err := file.Rewind()
	if err != nil {
		return err
	}
	for chunks := make([][]uint64, 0, 8); ; chunks = chunks[:0] {
		for len(chunks) < cap(chunks) {
			chunk, err := in.NextWords(chunkPool.Get().(*pooledChunk)[:0])
			if err != nil {
				return err
			}
			if chunk == nil {
				return f(chunks)
			}
			chunks = append(chunks, chunk)
		}
		if err := f(chunks); err != nil {
			return err
		}
	}
}

// hasSpilled reports whether some rows of partition p are on disk.
func hasSpilled(logs []*rowLog, p int) bool {
	return slices.ContainsFunc(logs, func(l *rowLog) bool { return l.spilled.has(p) })
}
