package reject

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/schema"
)

// fingerprint stands for a record when corrections are compared with rejects.
type fingerprint struct {
	cells []cellHash // per field of the corrections; nil if the record is malformed
	words []uint32   // sorted hashes, which are compared if either record is malformed
}

// cellHash identifies a cell's value. Its high half ignores case and leading zeros, which spreadsheets change. Zero
// means that the cell is not compared, because it is at fault or is not loaded.
type cellHash uint64

func hashText(text string) cellHash {
	loose := strings.ToLower(strings.TrimLeft(text, "+0"))
	return cellHash(xxh3.HashString(loose)<<32 | xxh3.HashString(text)>>32 | 1)
}

const maxWords = 64

func hashWords(text []byte) (words []uint32) {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range bytes.FieldsFuncSeq(text, separates) {
		words = append(words, uint32(xxh3.Hash(word)))
		if len(words) == maxWords {
			break
		}
	}
	slices.Sort(words)
	return words
}

// similarity returns the share of a reject's sound cells that a correction repeats.
func (f *fingerprint) similarity(correction *fingerprint) float64 {
	if f.cells == nil || correction.cells == nil {
		return commonShare(f.words, correction.words)
	}

	var agreeing, compared float64
	for i, cell := range f.cells {
		switch other := correction.cells[i]; {
		case cell == 0:
			continue
		case cell == other:
			agreeing++
		case cell>>32 == other>>32:
			agreeing += 0.9
		}
		compared++
	}
	return agreeing / max(1, compared)
}

// isBlank reports whether a reject has nothing that its correction could repeat, as when its only cell is at fault.
func (f *fingerprint) isBlank() bool {
	if f.cells == nil {
		return len(f.words) == 0
	}
	return slices.Max(f.cells) == 0
}

// commonShare returns how much of the shorter of two sorted lists is in the other.
func commonShare(a, b []uint32) float64 {
	common, shorter := 0, min(len(a), len(b))
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0] < b[0]:
			a = a[1:]
		case a[0] > b[0]:
			b = b[1:]
		default:
			common++
			a, b = a[1:], b[1:]
		}
	}
	return float64(common) / float64(max(1, shorter))
}

func (f *fingerprint) equal(other *fingerprint) bool {
	return slices.Equal(f.cells, other.cells) && (f.cells != nil || slices.Equal(f.words, other.words))
}

// cellHasher reads the cells of one column as the load does. So 1.50 equals 1.5, and every bad cell of a record is
// known, although its reject names only the first.
type cellHasher struct {
	column    string
	converter *convert.Converter // nil for text
	chunk     csvscan.Chunk
	result    *convert.Result
}

func newCellHasher(column schema.Column, i int, whole *convert.Plan) *cellHasher {
	h := &cellHasher{column: column.Name}
	if column.Type == schema.TypeVarchar || column.Type.Kind == schema.JSON {
		return h
	}

	plan := &convert.Plan{Rules: whole.Rules, Types: whole.Types[i : i+1], Fields: []int{0}, Width: 1}
	plan.Rules.Ends, plan.Rules.FieldFormats = false, nil
	if whole.Forms != nil {
		plan.Forms = whole.Forms[i : i+1]
	}
	h.converter = convert.NewConverter(plan, convert.NewDictionaries(plan, true), nil)
	return h
}

func (h *cellHasher) hash(cell []byte) cellHash {
	cell = bytes.TrimSpace(cell)
	if !utf8.Valid(cell) || bytes.IndexByte(cell, 0) >= 0 {
		return 0
	}
	if h.converter == nil {
		return hashText(string(bytes.Trim(cell, `="'`))) // the marks that keep a spreadsheet from changing a cell
	}

	ch := &h.chunk
	ch.Data, ch.High = slices.Grow(append(ch.Data[:0], cell...), csvscan.Padding), true
	ch.Fields = append(ch.Fields[:0], csvscan.NewField(0, len(cell), false))
	ch.Records = append(ch.Records[:0], csvscan.Record{End: uint32(len(cell)), Fields: 1})
	h.result = h.converter.Convert(ch, h.result)
	if h.result.Batch.Len == 0 {
		return 0
	}

	value := h.result.Batch.Cols[0].Value(0)
	if value.Null || bytes.ContainsAny(cell, "<>≤≥") { // a companion holds the rest
		return hashText(string(cell))
	}
	return hashText(value.String())
}
