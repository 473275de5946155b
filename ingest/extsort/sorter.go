package extsort

import (
	"fmt"
	"os"

	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
)

// Config configures a Sorter.
type Config struct {
	Types       []schema.Type    // of the batches' columns
	Keys        []int            // columns, most significant first
	MemoryBytes int64            // budget for buffered batches
	Shared      *tempfile.Budget // for more of them, if that spares it the disk; may be nil
	Dir         string           // for runs
	Serial      bool             // work only during calls; for tests
}

// Limits.
const (
	blockRows = 4096
	// MaxRuns bounds the files merged at once: each holds one block in memory.
	MaxRuns = 256
	// maxDictionary bounds a merged dictionary. Larger columns are flattened.
	maxDictionary = 1 << 16
)

// Sorter collects batches and sorts them.
type Sorter struct {
	cfg     Config
	buffer  []*batch.Batch
	memory  int64
	shared  tempfile.Reservation
	counted map[any]int64 // dictionary bytes already counted, by family or dictionary
	runs    []*run
	writing chan error // result of the spill in progress, if any
	it      *Iterator
}

// New returns an empty Sorter.
func New(cfg Config) *Sorter {
	return &Sorter{cfg: cfg, counted: map[any]int64{}}
}

// Add takes ownership of a batch, which must have no selection. Half the memory buffers new batches while the other
// half is spilled.
func (s *Sorter) Add(b *batch.Batch) error {
	if b.Len == 0 {
		return nil
	}
	s.buffer = append(s.buffer, b)
	s.memory += b.MemBytes() + 16*int64(b.Len) // plus the sort's scratch space
	for _, c := range b.Cols {
		s.countDictionary(c)
	}
	if s.memory < s.cfg.MemoryBytes/2 || len(s.runs) == 0 && s.shared.GrowTo(s.cfg.Shared, s.memory) {
		return nil
	}
	return s.spill()
}

// countDictionary accounts for a column's dictionary. Dictionaries of one family share memory.
func (s *Sorter) countDictionary(c *batch.Vector) {
	if c.Enc != batch.Dict {
		return
	}
	var key any = c.Dict
	if c.Dict.Family != nil {
		key = c.Dict.Family
	}
	n := c.Dict.Values.MemBytes()
	if grown := n - s.counted[key]; grown > 0 {
		s.counted[key] = n
		s.memory += grown
	}
}

// spill sorts and writes the buffer in the background.
func (s *Sorter) spill() error {
	if err := s.wait(); err != nil {
		return err
	}
	if len(s.runs) == MaxRuns {
		if err := s.collapse(); err != nil {
			return err
		}
	}

	f, err := os.CreateTemp(s.cfg.Dir, "sort-*.run")
	if err != nil {
		return fmt.Errorf("create sort run: %w", err)
	}
	s.startRun(f)
	return nil
}

// startRun begins to write the buffer to a file. wait returns the outcome.
func (s *Sorter) startRun(f *os.File) {
	r, buffer := &run{file: f}, s.buffer
	s.runs = append(s.runs, r)
	s.resetBuffer()
	done := make(chan error, 1) // a local, because wait clears s.writing
	s.writing = done
	write := func() {
		if err := panics.Catch(func() error { return r.write(newMemoryRun(s.cfg, buffer)) }); err != nil {
			done <- fmt.Errorf("write sort run %s: %w", f.Name(), err)
		}
		close(done)
	}
	if s.cfg.Serial {
		write()
	} else {
		go write()
	}
}

// wait returns once no run is being written.
func (s *Sorter) wait() error {
	if s.writing == nil {
		return nil
	}
	err := <-s.writing
	s.writing = nil
	s.shared.Release() // only the first run has any
	return err
}

// collapse merges all runs into one, so that their number stays bounded.
func (s *Sorter) collapse() error {
	f, err := os.CreateTemp(s.cfg.Dir, "sort-*.run")
	if err != nil {
		return fmt.Errorf("create sort run: %w", err)
	}

	united := &run{file: f}
	m, err := newMerge(s.cfg, s.runs, nil)
	for err == nil {
		var b *batch.Batch
		if b, err = m.next(); b == nil {
			break
		}
		err = united.write(newMemoryRun(Config{Types: s.cfg.Types}, []*batch.Batch{b})) // no keys: b is in order
	}

	for _, r := range s.runs {
		r.remove()
	}
	s.runs = []*run{united}
	return err
}

func (s *Sorter) resetBuffer() {
	s.buffer, s.memory = nil, 0
	clear(s.counted)
}

// Sort ends the input. The iterator is valid until the Sorter is closed.
func (s *Sorter) Sort() (*Iterator, error) {
	var last *memoryRun
	if len(s.buffer) > 0 || len(s.runs) == 0 {
		last = newMemoryRun(s.cfg, s.buffer) // overlaps with the last spill
		s.resetBuffer()
	}
	if err := s.wait(); err != nil {
		return nil, err
	}

	next := last.next
	if len(s.runs) > 0 {
		m, err := newMerge(s.cfg, s.runs, last)
		if err != nil {
			return nil, err
		}
		next = m.next
	}
	s.it = newIterator(next, &s.cfg)
	return s.it, nil
}

// Close removes the runs.
func (s *Sorter) Close() {
	s.wait() //nolint:errcheck // the run is being discarded
	if s.it != nil {
		s.it.close()
	}
	s.resetBuffer()
	s.shared.Release()
	for _, r := range s.runs {
		r.remove()
	}
	s.runs = nil
}
