package infer

import (
	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rows"
)

// Collector accumulates type evidence from chunks, which must arrive in file order.
type Collector struct {
	file      *dialect.File
	inference *convert.Inference
	watch     *convert.Watch
	malformed reject.Summary
}

// NewCollector returns an empty Collector. It passes over words, so a Target from its evidence can be Partial.
func NewCollector(file *dialect.File) (*Collector, error) {
	rules, err := file.Rules()
	if err != nil {
		return nil, err
	}
	c := &Collector{file: file, inference: convert.NewInference(rules, file.Width)}
	c.inference.Sieve, c.inference.BaseLine = true, file.BaseLine
	return c, nil
}

// StartWatch returns the watch under which chunks for ObserveConverted must be converted.
func (c *Collector) StartWatch() *convert.Watch {
	c.watch = convert.NewWatch(c.inference)
	return c.watch
}

// ObserveConverted examines only the cells that the converter flagged, and reports whether the evidence changed.
func (c *Collector) ObserveConverted(chunk *rows.Chunk) bool {
	changed := c.watch.Observe(&chunk.Chunk, chunk.Result)
	c.observeRecords(&chunk.Chunk, chunk.Result.Malformed())
	return changed
}

// Drain examines every cell of the reader's remaining chunks, calling progress after each chunk.
func (c *Collector) Drain(reader *rows.Reader, progress func()) error {
	for {
		chunk, err := reader.Next()
		if chunk == nil {
			return err
		}
		if c.file.IsJSON() {
			c.inference.Grow(widthOf(&chunk.Chunk))
		}
		c.observeRecords(&chunk.Chunk, c.inference.Observe(&chunk.Chunk))
		progress()
	}
}

// widthOf returns the number of fields in a chunk's well-formed records.
func widthOf(ch *csvscan.Chunk) int {
	for i := range ch.Records {
		if ch.Records[i].Fault == csvscan.NoFault {
			return int(ch.Records[i].Fields)
		}
	}
	return 0
}

func (c *Collector) observeRecords(ch *csvscan.Chunk, malformed []convert.Reject) {
	for _, r := range malformed {
		record := reject.Describe(ch, r, nil, c.file, 256)
		c.malformed.Count++
		c.malformed.Add(&record)
		if len(c.malformed.First) < reject.MaxFirst {
			c.malformed.First = append(c.malformed.First, record)
		}
	}
}

// Malformed returns the number of malformed records so far.
func (c *Collector) Malformed() int64 { return c.malformed.Count }

// Interim returns the evidence so far. It is valid until the next chunk.
func (c *Collector) Interim(counts rows.Counts) *Evidence {
	return &Evidence{inference: c.inference, Counts: counts, file: c.file}
}

// Finish returns the complete evidence, once the reader has reached the end of the file.
func (c *Collector) Finish(reader *rows.Reader) *Evidence {
	c.file.SettleCharset()
	if c.file.IsJSON() {
		c.file.NameKeys()
		c.inference.Grow(c.file.Width) // some keys may occur only in malformed lines
		c.inference.SetFlagFields(c.file.FlagFields())
	}

	e := c.Interim(reader.Counts)
	e.Trailer, e.Findings = reader.Trailer, reader.Findings()
	e.Malformed = c.malformed
	return e
}
