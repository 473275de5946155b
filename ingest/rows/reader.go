package rows

import (
	"context"
	"io"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/panics"
)

const (
	maxConverters      = 4
	chunksPerConverter = 6 // lets conversion fill the gaps while a row group is encoded

	// WideColumns is the width above which per-column state dominates memory. Wider files are converted without
	// dictionaries and with fewer chunks in flight.
	WideColumns = 1024
)

// Debug disables optimizations in tests.
type Debug struct {
	PlainScan      bool // scan and parse without the SIMD fast paths
	NoDictionaries bool // convert without dictionary encoding
}

// Config configures a converting Reader.
type Config struct {
	Plan  *convert.Plan
	Watch *convert.Watch // optional; flags cells that add type evidence
	Part  *Part          // optional; its records are read instead of the file's
	Debug Debug
}

// Reader returns the chunks of a file in order. Only one goroutine may call its methods.
type Reader struct {
	// Counts covers the chunks returned so far.
	Counts Counts
	// Trailer lists the trailer's lines, last first. It is valid once Next has reported the end.
	Trailer []dialect.SkippedLine

	file    *dialect.File // as sent
	results *dialect.File // as it is converted
	wide    *dialect.Wide // or nil
	part    *Part         // or nil
	current *Chunk

	ordered chan *Chunk // to Next
	work    chan *Chunk // to the converters
	free    chan *Chunk
	cancel  context.CancelFunc
	group   sync.WaitGroup

	converting atomic.Bool

	// Owned by the scanning goroutine until ordered is closed.
	err        error
	normalizer *dialect.Normalizer
}

// Scan starts a Reader that does not convert.
func Scan(ctx context.Context, file *dialect.File) *Reader {
	r := newReader(file)
	r.start(ctx)
	return r
}

// Convert starts a Reader that converts every chunk.
func Convert(ctx context.Context, file *dialect.File, cfg Config) *Reader {
	if s, ok := file.Scanner.(interface{ Plain() }); ok && cfg.Debug.PlainScan {
		s.Plain()
	}

	r := newReader(file)
	r.part = cfg.Part
	r.converting.Store(true)
	dictionaries := convert.NewDictionaries(cfg.Plan, cfg.Debug.NoDictionaries || len(cfg.Plan.Types) > WideColumns)
	for range converters() {
		r.group.Go(func() { r.convertChunks(cfg, dictionaries) })
	}
	r.start(ctx)
	return r
}

func converters() int { return min(runtime.GOMAXPROCS(0), maxConverters) }

func newReader(file *dialect.File) *Reader {
	n := chunksPerConverter * converters()
	if file.Width > WideColumns {
		n = converters() + 1
	}
	r := &Reader{
		file: file.AsSent(), results: file, wide: file.Wide, normalizer: file.AsSent().NewNormalizer(),
		ordered: make(chan *Chunk, n), work: make(chan *Chunk, n), free: make(chan *Chunk, n),
	}
	for range n {
		r.free <- nil // see acquire
	}
	return r
}

func (r *Reader) start(ctx context.Context) {
	r.file.ReleaseHead()
	ctx, r.cancel = context.WithCancel(ctx)
	r.group.Go(func() { r.scan(ctx) })
}

// convertChunks converts until the scan ends. After a panic it fails the remaining chunks, for which Next may wait.
func (r *Reader) convertChunks(cfg Config, dictionaries *convert.Dictionaries) {
	var converter *convert.Converter
	err := panics.Run(func() {
		converter = convert.NewConverter(cfg.Plan, dictionaries, cfg.Watch)
		converter.NoKernels = cfg.Debug.PlainScan
	})
	for c := range r.work {
		if err == nil && r.converting.Load() {
			err = panics.Run(func() { r.convert(converter, c) })
		}
		c.err = err
		close(c.ready)
	}
}

func (r *Reader) convert(converter *convert.Converter, c *Chunk) {
	c.Result = converter.Convert(&c.Chunk, c.Result)
	if r.wide != nil && len(c.Result.Rejects) > 0 {
		c.rejectWholeLines()
		c.Result = converter.Convert(&c.Chunk, c.Result)
	}
}

// Next returns the next chunk, which is valid until the following call. At the end it keeps returning nil.
func (r *Reader) Next() (*Chunk, error) {
	if r.current != nil {
		r.release(r.current)
	}
	if r.current = <-r.ordered; r.current == nil {
		return nil, r.finish()
	}
	<-r.current.ready
	if err := r.current.err; err != nil {
		return nil, err
	}
	r.Counts.addChunk(r.current)
	return r.current, nil
}

// finish checks that the counts cover every scanned byte.
func (r *Reader) finish() error {
	if r.err != io.EOF {
		return r.err
	}
	if r.part != nil {
		r.finishPart()
		return nil
	}
	if scanned := r.file.Scanner.Offset(); r.Counts.Bytes != scanned {
		return errs.New(errs.Internal, "not-conserved", "BUG: %d bytes were scanned, %d are accounted for",
			scanned, r.Counts.Bytes)
	}
	return nil
}

func (r *Reader) release(c *Chunk) {
	if c.Origin != nil { // other chunks share its data
		return
	}
	select {
	case r.free <- c:
	default: // an extra chunk from acquire
	}
}

// Findings reports the irregular records of the file. It is valid once Next has reported the end.
func (r *Reader) Findings() dialect.Report {
	if r.part != nil {
		return r.part.of.findings
	}
	return r.normalizer.Findings()
}

// StopConverting makes the Reader only scan from now on. The Result of later chunks is meaningless.
func (r *Reader) StopConverting() { r.converting.Store(false) }

// Close stops the goroutines and waits for them.
func (r *Reader) Close() {
	r.cancel()
	for range r.ordered {
	}
	r.group.Wait()

	// Only a CSV scanner is known to leave a chunk's memory to the chunk alone.
	isPlainCSV := r.file.Dialect.Format == "" && r.wide == nil && r.part == nil
	for isPlainCSV && len(r.free) > 0 {
		if c := <-r.free; c != nil {
			c.recycle()
		}
	}
}
