package groupkey

import (
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// RowLayout describes a row packed into 64-bit words. The first word holds the upper half of the key hash and, below
// it, one validity bit per column. The keys follow, then the aggregates' arguments. A number takes one word; a text
// (intern.Key) or a 128-bit number takes two. A key text may take more (intern.Span).
//
// For SUM(value) GROUP BY patient, device_id:
//
//	| hash:32 validity:32 | patient (2 words) | device_id | value |
//
// Rows hold values rather than codes, so that all workers agree on them.
type RowLayout struct {
	cols         []layoutColumn
	keys         int         // number of leading columns that are keys
	Dense        *DenseRange // if set, the key's offset replaces the hash and the key takes no words
	keyWords     int         // including the first word
	Width        int         // words per row
	inputColumns int
}

type layoutColumn struct {
	typ   schema.Type
	input int // ordinal in the input batch
	at    int // index of the first word
	words int
}

// maxLayoutColumns is the number of validity bits that share a word with the hash.
const maxLayoutColumns = 32

func (c *layoutColumn) isText() bool { return c.typ.Class() == schema.ClassBytes }

func (c *layoutColumn) span() intern.Span { return intern.Span{At: c.at, Words: c.words} }

// NewRowLayout lays out the key and argument columns of an input, given by ordinal. spans optionally gives the words of
// each key text (see TextWords); the default is two. It returns false if there are no keys or too many columns.
func NewRowLayout(fields []batch.Field, keys, args, spans []int, keyRange *DenseRange) (*RowLayout, bool) {
	s := &RowLayout{inputColumns: len(fields), keys: len(keys), Width: 1, Dense: keyRange}
	add := func(input int) {
		c := layoutColumn{typ: fields[input].Type, input: input, at: s.Width, words: 2}
		if isNumber(c.typ) {
			c.words = 1
		} else if i := len(s.cols); i < len(spans) {
			c.words = spans[i]
		}
		s.cols = append(s.cols, c)
		if keyRange == nil || len(s.cols) > s.keys {
			s.Width += c.words
		}
	}
	for _, k := range keys {
		add(k)
	}

	s.keyWords = s.Width
	for _, c := range args {
		add(c)
	}
	return s, len(s.cols) <= maxLayoutColumns && s.keys > 0
}

// newTuples returns an empty table for keys in this layout.
func (s *RowLayout) newTuples() *intern.Tuples {
	var texts []intern.Span
	for i := range s.keys {
		if s.cols[i].isText() {
			texts = append(texts, s.cols[i].span())
		}
	}
	return intern.NewTuples(s.keyWords, 1<<s.keys-1, texts)
}

// spanDivisor sets the fraction of rows that must benefit before a column gets extra words.
const spanDivisor = 8

// TextWords returns the number of words that a key column should get in a RowLayout, judging by the flat vector v:
// enough to store its texts inline, unless few would benefit.
func TextWords(v *batch.Vector, b *batch.Batch) int {
	n := b.NumSelected()
	fit := 0
	over := 0
	longest := 0
	uuids := 0
	for k := range n {
		row := operator.RowAt(b, k)
		if v.IsNull(row) {
			continue
		}
		if _, _, ok := batch.ParseUUID(v.Bytes(row)); ok {
			uuids++
		}

		switch size := len(v.Bytes(row)); {
		case size > intern.MaxSpan:
			over++
		case size > intern.MaxInline:
			fit++
			longest = max(longest, size)
		}
	}

	if fit <= over || fit < n/spanDivisor {
		return 2
	}
	if 2*uuids > fit {
		wayUUIDKeys.Hit()
		return intern.UUIDSpan
	}
	wayInlineTexts.Hit()
	return longest/8 + 1
}
