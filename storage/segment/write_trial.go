package segment

import (
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// Some kinds of page have a second form, which is much smaller for some data but slower to read. Both are ordinary
// Parquet. A chunk tries both forms on a sample from its middle, and takes the slower one only for a large gain.
const (
	trialValues = 4096
	// maxSlowShare is the most that the slower form may take of the faster one's bytes.
	maxSlowShare = 0.6
	// maxSlowShareSorted replaces it for the sorted results of patients, of which most queries read a small part.
	maxSlowShareSorted = 0.85
)

// pageForm says how the pages of a chunk depart from the fastest form.
type pageForm struct {
	// alignedDeltas suits times that repeat or lie close together; see encoding.Encoder.EncodeAlignedDeltas.
	alignedDeltas bool
	// searchMatches suits identifiers that count up. compression.RecordCompressor stores all digits that vary within a
	// page, whereas zstd's own search finds that neighbors differ in only one.
	searchMatches bool
	// onlyLiterals suits identifiers in random order; see compression.RecordCompressor.CompressLiterals.
	onlyLiterals bool
}

func (e *chunkEncoder) chooseForm(c *columnBuffer, kind encoding.Kind) (form pageForm, err error) {
	if e.codec == compression.None || c.flat.Len < trialValues {
		return form, nil
	}
	from := (c.flat.Len - trialValues) / 2
	switch {
	case kind == encoding.Delta && c.Type.Kind == schema.Timestamp:
		form.alignedDeltas, err = e.alignmentPays(c, from, from+trialValues)
	case kind == encoding.DeltaLength && e.codec == compression.Zstd:
		return e.chooseTextForm(c, from, from+trialValues)
	}
	return form, err
}

func (e *chunkEncoder) alignmentPays(c *columnBuffer, from, to int) (bool, error) {
	packed, err := e.values.Encode(encoding.Delta, c.flat, from, to)
	if err != nil {
		return false, err
	}
	if e.scratch, err = e.codec.Compress(e.scratch, packed); err != nil {
		return false, err
	}
	fastBytes := min(len(packed), len(e.scratch))
	return e.compressesFarBelow(c, e.values.EncodeAlignedDeltas(c.flat.I[from:to]), fastBytes)
}

func (e *chunkEncoder) chooseTextForm(c *columnBuffer, from, to int) (form pageForm, err error) {
	texts := c.flat.Data[c.flat.Off[from]:c.flat.Off[to]]
	layout := compression.DetectLayout(c.flat.Off, c.flat.Data, from, to)
	isShort := len(texts) > 0 && len(texts) <= shortTextBytes*trialValues
	switch {
	case layout.Size > 0:
		var fits bool
		if e.scratch, fits = e.records.Compress(e.scratch[:0], texts, len(texts), layout); fits {
			form.searchMatches, err = e.compressesFarBelow(c, texts, len(e.scratch))
		}
	case c.ofSortedResults && isShort:
		// Where the search finds matches, it is the slower form.
		e.scratch = e.records.CompressLiterals(e.scratch[:0], texts)
		form.searchMatches, err = e.compressesFarBelow(c, texts, len(e.scratch))
		form.onlyLiterals = !form.searchMatches
	}
	return form, err
}

func (e *chunkEncoder) compressesFarBelow(c *columnBuffer, sample []byte, fastBytes int) (_ bool, err error) {
	share := maxSlowShare
	if c.ofSortedResults {
		share = maxSlowShareSorted
	}
	e.scratch, err = e.codec.Compress(e.scratch, sample)
	return float64(len(e.scratch)) <= share*float64(fastBytes), err
}
