package dialect

import (
	"io"
	"iter"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/jsonscan"
)

// A preview shows SampleRows of the rows that a sample keeps.
const (
	SampleRows = 10
	keptRows   = 5000
	keptCells  = 200_000
)

// IsFullSample reports whether enough rows have been kept to tell what their columns hold.
func IsFullSample(rows [][]string) bool {
	return len(rows) >= keptRows || len(rows) >= SampleRows && len(rows)*len(rows[0]) >= keptCells
}

// Sampler returns a function that gives the first rows of a CSV or JSON Lines file. Call Sampler before the scan, which
// releases the head, and the function once after it, when all keys are known.
func (f *File) Sampler() func() [][]string {
	head := headReader(f.head, f.whole)
	return func() [][]string {
		switch {
		case f.fhir != nil:
			return FirstRows(f.newFHIRScanner(head))
		case f.json != nil:
			return FirstRows(jsonscan.New(head, jsonscan.Config{
				LineBytes: f.Limits.LineBytes, Keys: f.json.Keys(), Nested: f.nesting, Paths: f.paths,
			}))
		}
		return firstRows(f.records(head), f.Dialect.CSV().Escape)
	}
}

// records iterates over the normalized records in the beginning of a CSV file after its preamble.
func (f *File) records(text io.Reader) iter.Seq2[*csvscan.Chunk, *csvscan.Record] {
	view := *f
	view.Scanner = csvscan.New(text, f.csvDialect(), f.Limits.LineBytes)
	normalizer := view.NewNormalizer()
	return eachRecord(new(csvscan.Chunk), func(ch *csvscan.Chunk) error {
		if err := view.Scanner.Next(ch); err != nil {
			return err
		}
		normalizer.RemoveHeader(ch)
		if _, err := normalizer.RemoveFiller(ch); err != nil {
			return err
		}
		normalizer.Repair(ch, false)
		return nil
	})
}

// eachRecord iterates over the records with which next fills a chunk, up to the first error. The load reports that.
func eachRecord(ch *csvscan.Chunk, next func(*csvscan.Chunk) error) iter.Seq2[*csvscan.Chunk, *csvscan.Record] {
	return func(yield func(*csvscan.Chunk, *csvscan.Record) bool) {
		for next(ch) == nil {
			for i := range ch.Records {
				if !yield(ch, &ch.Records[i]) {
					return
				}
			}
		}
	}
}

// FirstRows returns up to keptRows records from a scanner that produces no escapes.
func FirstRows(s Scanner) [][]string { return firstRows(eachRecord(new(csvscan.Chunk), s.Next), 0) }

func firstRows(records iter.Seq2[*csvscan.Chunk, *csvscan.Record], escape byte) [][]string {
	out := [][]string{}
	for ch, rec := range records {
		if rec.Fault == csvscan.NoFault {
			out = append(out, cells(ch, rec, escape))
		}
		if IsFullSample(out) {
			break
		}
	}
	return out
}
