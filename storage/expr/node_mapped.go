package expr

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/conversion"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// mappedNode searches a mapping table once for each combination of keys. Few combinations occur, since a test has one
// or two units. Their results are remembered by the keys' texts, and in front of that by their dictionary codes.
// Rules seldom change, so one search serves a span of periods.
type mappedNode struct {
	*rowNode
	results *codebook
	byText  map[string]*mappedSpan // by the keys, of whose period it has only whether it is NULL
	spans   int
	text    []byte

	dicts     [mappedKeys]*batch.Dictionary // of the keys, while byCodes holds
	constants [mappedKeys]schema.Value
	byCodes   []mappedSlot // a direct-mapped cache

	combined, codes, starts []int32
}

type mappedSpan struct {
	periods conversion.Span
	result  int32 // a code in results; -1 is NULL
	next    *mappedSpan
}

type mappedSlot struct{ combined, result int32 }

const (
	mappedSlotBits = 12
	maxMappedSpans = 1 << 16
	minMappedRun   = 16 // rows
)

func (n *mappedNode) eval(b *batch.Batch, rows []int32) (_ *batch.Vector, err error) {
	for i, arg := range n.args[:mappedKeys] {
		if n.vecs[i], err = arg.eval(b, rows); err != nil {
			return nil, err
		}
		if v := n.vecs[i]; v.Enc != batch.Dict && v.Enc != batch.Const {
			n.vecs[i] = v.Flatten()
		}
		n.r.in[i] = bindCell(n.vecs[i])
	}
	if n.byText == nil || n.spans > maxMappedSpans {
		n.results, n.byText, n.spans = newCodebook(n.typ), map[string]*mappedSpan{}, 0
		clear(n.byCodes)
	}
	varies := func(v *batch.Vector) bool { return v.Enc != batch.Const }
	if b.Len > 0 && !slices.ContainsFunc(n.vecs[:mappedKeys], varies) { // as in most pages of a table sorted by test
		return n.constantOf(n.resultOf(0), b.Len), nil
	}
	if n.byCodes == nil {
		n.byCodes = make([]mappedSlot, 1<<mappedSlotBits)
	}
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}

	n.codes = resize(n.codes, b.Len)
	clear(n.codes)
	if !n.combine(b.Len, rows) {
		for _, row := range rows {
			n.codes[row] = n.resultOf(row)
		}
		return n.output(rows), nil
	}

	if 2*len(rows) > b.Len { // so all rows are combined
		n.starts = kernel.AppendChanges(append(n.starts[:0], 0), n.combined, 1)
		if len(n.starts)*minMappedRun <= b.Len {
			return n.byRun(), nil
		}
	}
	for _, row := range rows {
		n.codes[row] = n.cachedResultOf(row)
	}
	return n.output(rows), nil
}

func (n *mappedNode) cachedResultOf(row int32) int32 {
	key := n.combined[row] + 1 // a free slot has 0
	slot := &n.byCodes[uint32(key)*0x9e3779b1>>(32-mappedSlotBits)]
	if slot.combined != key {
		*slot = mappedSlot{key, n.resultOf(row)}
	}
	return slot.result
}

// byRun searches once for each run of a combination, as a table that is sorted by test has them.
func (n *mappedNode) byRun() *batch.Vector {
	n.starts = append(n.starts, int32(len(n.codes)))
	starts, ends := n.starts[:len(n.starts)-1], n.starts[1:]
	for i, start := range starts {
		kernel.Fill(n.codes[start:ends[i]], n.cachedResultOf(start))
	}
	return n.output(starts)
}

// combine numbers each row's combination as a pairNode does. It reports false if a key has no codes, or too many.
func (n *mappedNode) combine(length int, rows []int32) bool {
	n.combined = resize(n.combined, length)
	clear(n.combined)
	var dicts [mappedKeys]*batch.Dictionary
	var constants [mappedKeys]schema.Value
	stride := 1
	for i, v := range n.vecs[:mappedKeys] {
		if v.Enc == batch.Const {
			constants[i] = v.Value(0)
			continue
		}
		if v.Enc != batch.Dict || stride*(v.Dict.Values.Len+1) > math.MaxInt32 {
			return false
		}
		if v.Valid != nil || 2*len(rows) > length {
			addCodes(n.combined, v, int32(stride))
		} else {
			for _, row := range rows {
				n.combined[row] += v.Codes[row] * int32(stride)
			}
		}
		dicts[i] = v.Dict
		stride *= v.Dict.Values.Len + 1
	}
	if dicts != n.dicts || constants != n.constants {
		n.dicts, n.constants = dicts, constants
		clear(n.byCodes)
	}
	return true
}

func (n *mappedNode) resultOf(row int32) int32 {
	n.r.at, n.text = int(row), n.text[:0]
	for i := range periodKey {
		if n.r.in[i].move(int(row)) {
			n.text = append(binary.AppendUvarint(n.text, uint64(len(n.r.text(i))+1)), n.r.text(i)...)
		} else {
			n.text = append(n.text, 0)
		}
	}
	var period []byte
	if n.r.in[periodKey].move(int(row)) {
		period, n.text = n.r.text(periodKey), append(n.text, 1)
	}
	known := n.byText[string(n.text)]
	for span := known; span != nil; span = span.next {
		if span.periods.Has(string(period)) {
			return span.result
		}
	}

	var code int32
	v, periods := convertRow(n.call.(*Call), &n.r)
	switch {
	case v.Null:
		code = -1
	case v.Type.IsText():
		code = n.results.text([]byte(v.S))
	default:
		code = n.results.number(v.I)
	}
	n.byText[string(n.text)] = &mappedSpan{periods, code, known}
	n.spans++
	return code
}

func (n *mappedNode) constantOf(result int32, length int) *batch.Vector {
	if result < 0 {
		return constant(schema.NullValue(n.typ), length)
	}
	return constant(n.results.values.Value(int(result)), length)
}

// output takes rows that have all the results.
func (n *mappedNode) output(rows []int32) *batch.Vector {
	lowest, highest := int32(math.MaxInt32), int32(-1)
	for _, row := range rows {
		lowest, highest = min(lowest, n.codes[row]), max(highest, n.codes[row])
	}
	if highest == -1 || highest == lowest {
		return n.constantOf(highest, len(n.codes))
	}

	out := n.buf.reset(n.typ, len(n.codes))
	if lowest < 0 {
		out.Valid = n.buf.allValid(out.Len)
		for i, code := range n.codes {
			out.Valid[i], n.codes[i] = byte(boolInt(code >= 0)), max(code, 0)
		}
	}
	if n.typ.IsText() {
		out.Enc, out.Dict, out.Codes = batch.Dict, n.results.dictionary(), n.codes
	} else {
		batch.Take(out.I, n.results.values.I, n.codes)
	}
	return out
}
