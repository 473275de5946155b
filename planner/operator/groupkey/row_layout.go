package groupkey

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// RowLayout describes a row packed into 64-bit words. The first word holds the hash of the key and, below it, one NULL
// bit per column. The keys follow, then the aggregates' arguments. For SUM(value) GROUP BY patient, device_id:
//
//	| hash:32 NULLs:32 | patient (an intern.Span) | device_id | value |
//
// Rows hold values rather than codes, so that all workers agree on them. The words of a NULL are zero.
type RowLayout struct {
	Dense    *DenseRange // if set, the key's offset replaces the hash, and the key is not a column
	Width    int         // words per row
	cols     []layoutColumn
	keys     int // number of leading columns that are keys
	keyWords int // including the first word
}

type layoutColumn struct {
	intern.Span
	typ      schema.Type
	nullWord int
	nullBit  uint64
}

// headColumns is the number of NULL bits in the first word. Each further column has a word for its bit.
const headColumns = 32

// add appends a column. text gives the width if it is a text.
func (l *RowLayout) add(t schema.Type, text intern.Span) {
	c := layoutColumn{typ: t, Span: intern.Span{Words: 1}, nullBit: 1 << (len(l.cols) % headColumns)}
	switch t.Class() {
	case schema.ClassBytes:
		c.Span = text
	case schema.ClassInt128:
		c.Words = 2
	}
	if len(l.cols) >= headColumns {
		c.nullWord = l.Width
		l.Width++
	}

	c.At = l.Width
	l.Width += c.Words
	l.cols = append(l.cols, c)
}

func (k *Keys) newLayout(sample []*batch.Vector) *RowLayout {
	l := &RowLayout{Width: 1, keys: len(sample)}
	for i, v := range sample {
		l.add(k.types[i], k.fitSpan(v))
	}
	l.keyWords = l.Width
	return l
}

// RowLayout returns a layout for rows of keys and arguments, fitted to a sample of each. dense may be nil.
func (k *Keys) RowLayout(dense *DenseRange, keys Table, argTypes []schema.Type, args []*batch.Vector) *RowLayout {
	l := RowLayout{Dense: dense, Width: 1, keyWords: 1}
	if dense == nil {
		k.fitLayoutTo(keys)
		l = *k.layout
		l.cols = slices.Clone(l.cols)
	}
	for i, v := range args {
		l.add(argTypes[i], k.fitSpan(v))
	}
	return &l
}

// Split returns one layout for the keys alone, whose rows a table takes like those of l, and one for the arguments.
func (l *RowLayout) Split() (keys, args *RowLayout) {
	keys = &RowLayout{Width: l.keyWords, cols: l.cols[:l.keys], keys: l.keys, keyWords: l.keyWords}
	args = &RowLayout{Width: 1, keyWords: 1}
	for _, c := range l.cols[l.keys:] {
		args.add(c.typ, c.Span)
	}
	return keys, args
}

const (
	sampleRows = 512
	// longTextCost is what a text in an arena costs beyond its length, in bytes of a row that take as long.
	longTextCost = 128
)

// fitSpan returns the cheapest Span for texts like those of v. The choice affects only speed.
func (k *Keys) fitSpan(v *batch.Vector) intern.Span {
	switch {
	case v.Type.Class() != schema.ClassBytes || k.debug.NoTextSpans:
		return intern.Span{Words: 2}
	case hasCommonFormat(v, k.OneSource):
		wayIdentifierKeys.Hit()
		return intern.Span{Words: 1, Digits: v.Digits}
	}

	var costs [intern.MaxSpanWords]int
	for row := 0; row < v.Len; row += 1 + v.Len/sampleRows {
		var text []byte
		if !v.IsNull(row) {
			text = v.Bytes(row)
		}
		_, _, isUUID := batch.ParseUUID(text)
		for i := range costs {
			words := i + 1
			if costs[i] += 8 * words; len(text) >= 8*words && (!isUUID || words != intern.UUIDWords) {
				costs[i] += longTextCost + len(text)
			}
		}
	}
	words := 1 + slices.Index(costs[:], slices.Min(costs[:]))
	wayInlineTexts.HitIf(words > 2)
	return intern.Span{Words: words}
}

// hasCommonFormat reports whether v holds identifiers whose format later batches are likely to share. The key of a
// person, such as H1/P7, has another for each source.
func hasCommonFormat(v *batch.Vector, oneSource bool) bool {
	return v.Enc == batch.Numbered && (oneSource || !strings.Contains(v.Digits.Prefix, "/"))
}
