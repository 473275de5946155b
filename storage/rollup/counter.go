package rollup

import (
	"bytes"
	"encoding/binary"
	"math"
	"unicode"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MinRows is the size of a delivery from which its hospital is counted. Smaller ones repeat few values. A large
// hospital's corrections are counted too, or else each cold one would cost every card a request to the store.
const MinRows = 50_000

// These stand in for the words in a column of Layout.Words. Rollups of version 0.6 have only the first.
const (
	anyWord   = "word"  // it may have a digit
	plainWord = "plain" // it has none
)

// DigitPattern is a regular expression for the words that may hide a number, such as "5.9 mg". It has the same outcome
// for a word and for what stands in for that word.
const DigitPattern = `\p{Nd}|^` + anyWord + `$`

// standIn returns what a rollup stores for a word. It must agree with DigitPattern.
func standIn(word []byte) string {
	if string(word) == anyWord || bytes.ContainsFunc(word, unicode.IsDigit) {
		return anyWord
	}
	return plainWord
}

// IsWord is false for the two texts that mean, like NULL, that a result is a number. A rollup keeps those as they are.
func IsWord(cell string) bool { return cell != "" && cell != "=" }

// Layout lists the columns of a rollup by their IDs.
type Layout struct {
	// Columns begins with the test and ends with the value. The rows are sorted in this order.
	Columns []uint32
	// Words has the columns of which a rollup records only which cells are words, with or without digits, since free
	// text can name a patient.
	Words []uint32
}

// Scanned returns the columns that Counter.Add takes: the test, the delivery, and the others with the value last.
func (l Layout) Scanned() []uint32 {
	last := len(l.Columns) - 1
	ids := append([]uint32{l.Columns[0], schema.VirtualDeliveryID}, l.Columns[1:last]...)
	return append(append(ids, l.Words...), l.Columns[last])
}

// Counter counts combinations of cells. Cells are equal if their bits are: segments store only one zero and one NaN.
//
// A row's kind is all of its cells but the value. Sorted rows come in long runs of one kind, so most rows cost one
// lookup of their value and one of their count.
type Counter struct {
	table   *schema.Table
	ids     []uint32
	columns []cellCodes

	kinds     map[string]uint32 // by the codes of their cells
	kindCodes [][]uint32
	counts    map[combination]int64
}

// combination has a kind in its upper half, and the code of a value in its lower half.
type combination uint64

func (c combination) kind() uint32  { return uint32(c >> 32) }
func (c combination) value() uint32 { return uint32(c) }

// NewCounter returns a counter without rows. t must have all columns of the layout.
func NewCounter(t *schema.Table, l Layout) *Counter {
	c := &Counter{table: t, ids: l.Scanned(), kinds: map[string]uint32{}, counts: map[combination]int64{}}
	firstWord := len(c.ids) - 1 - len(l.Words)
	for k, id := range c.ids {
		typ := schema.TypeVarchar
		if id != schema.VirtualDeliveryID {
			typ = t.Columns[t.ColumnByID(id)].Type
		}
		c.columns = append(c.columns, cellCodes{
			isWord: k >= firstWord && k < len(c.ids)-1,
			byBits: map[string]uint32{}, cells: []schema.Value{schema.NullValue(typ)},
		})
	}
	return c
}

// Len returns the number of combinations.
func (c *Counter) Len() int { return len(c.counts) }

// Add counts the rows of a batch with the columns of Layout.Scanned. A further column holds their weights. With a sign
// of -1, it takes the rows away again.
func (c *Counter) Add(b *batch.Batch, sign int64) {
	b = b.Compact()
	for k := range c.columns {
		c.columns[k].encode(b.Cols[k])
	}
	var weights []int64
	if len(b.Cols) > len(c.columns) {
		weights = b.Cols[len(c.columns)].Flatten().I
	}

	values := c.columns[len(c.columns)-1].codes
	var kind uint32
	var key []byte
	for row := range b.Len {
		if row == 0 || c.changesKind(row) {
			kind, key = c.kindOf(row, key[:0])
		}
		n := sign
		if weights != nil {
			n *= weights[row]
		}
		c.counts[combination(kind)<<32|combination(values[row])] += n
	}
}

func (c *Counter) changesKind(row int) bool {
	for k := range len(c.columns) - 1 {
		if codes := c.columns[k].codes; codes[row] != codes[row-1] {
			return true
		}
	}
	return false
}

// kindOf also returns its buffer.
func (c *Counter) kindOf(row int, key []byte) (uint32, []byte) {
	cells := c.columns[:len(c.columns)-1]
	for k := range cells {
		key = binary.LittleEndian.AppendUint32(key, cells[k].codes[row])
	}
	kind, known := c.kinds[string(key)]
	if !known {
		codes := make([]uint32, len(cells))
		for k := range cells {
			codes[k] = cells[k].codes[row]
		}
		kind = uint32(len(c.kindCodes))
		c.kinds[string(key)], c.kindCodes = kind, append(c.kindCodes, codes)
	}
	return kind, key
}

// Entries returns the number of kinds and of distinct values. Each takes several times the memory of a count.
func (c *Counter) Entries() int { return len(c.kindCodes) + len(c.columns[len(c.columns)-1].cells) }

// cellCodes numbers the distinct cells of one column. NULL has the code 0.
type cellCodes struct {
	isWord bool
	byBits map[string]uint32
	cells  []schema.Value // by code
	codes  []uint32       // of the rows of the latest batch

	dictionary *batch.Dictionary
	byEntry    []uint32 // the codes of its entries; 0 until a row has used the entry
	bits       []byte
}

func (c *cellCodes) encode(v *batch.Vector) {
	c.codes = c.codes[:0]
	switch v.Enc {
	case batch.Const:
		code := c.codeOf(v, 0)
		for range v.Len {
			c.codes = append(c.codes, code)
		}
	case batch.Dict:
		c.encodeEntries(v)
	default:
		v = v.Flatten()
		for row := range v.Len {
			c.codes = append(c.codes, c.codeOf(v, row))
		}
	}
}

func (c *cellCodes) encodeEntries(v *batch.Vector) {
	if c.dictionary != v.Dict || len(c.byEntry) != v.Dict.Values.Len {
		c.dictionary, c.byEntry = v.Dict, make([]uint32, v.Dict.Values.Len)
	}
	for row, entry := range v.Codes[:v.Len] {
		if v.Valid != nil && v.Valid[row] == 0 {
			c.codes = append(c.codes, 0)
			continue
		}
		if c.byEntry[entry] == 0 {
			c.byEntry[entry] = c.codeOf(v.Dict.Values, int(entry))
		}
		c.codes = append(c.codes, c.byEntry[entry])
	}
}

func (c *cellCodes) codeOf(v *batch.Vector, row int) uint32 {
	if v.IsNull(row) {
		return 0
	}
	bits := c.bitsOf(v, row)
	code, known := c.byBits[string(bits)]
	if !known {
		cell := v.Value(row)
		if c.isWord {
			cell = schema.TextValue(string(bits))
		}
		code = uint32(len(c.cells))
		c.byBits[string(bits)], c.cells = code, append(c.cells, cell)
	}
	return code
}

func (c *cellCodes) bitsOf(v *batch.Vector, row int) []byte {
	c.bits = c.bits[:0]
	switch class := v.Type.Class(); {
	case c.isWord && IsWord(string(v.Bytes(row))):
		c.bits = append(c.bits, standIn(v.Bytes(row))...)
	case class == schema.ClassInt64:
		c.bits = binary.LittleEndian.AppendUint64(c.bits, uint64(v.Int64(row)))
	case class == schema.ClassFloat64:
		c.bits = binary.LittleEndian.AppendUint64(c.bits, math.Float64bits(v.Float64(row)))
	case class == schema.ClassInt128:
		wide := v.Int128(row)
		c.bits = binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(c.bits, wide.Lo), uint64(wide.Hi))
	default:
		return v.Bytes(row)
	}
	return c.bits
}
