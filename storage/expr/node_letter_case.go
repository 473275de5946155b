package expr

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
)

// letterCaseNode is UPPER or LOWER. Where a batch is all ASCII, it converts all of its bytes at once.
type letterCaseNode struct {
	slow  *rowNode
	upper bool
	buf   buffer
}

func (n *letterCaseNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.slow.args[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if !isDenseASCII(v, rows) || int(v.Off[v.Len]-v.Off[0]) > n.slow.maxTextBytes {
		return n.slow.evalWith(b, rows, v)
	}

	out, text := n.buf.reset(n.slow.typ, v.Len), v.Data[v.Off[0]:v.Off[v.Len]]
	out.Off = resize(out.Off, v.Len+1)
	for i := range out.Off {
		out.Off[i] = v.Off[i] - v.Off[0]
	}
	out.Data = append(append(out.Data, text...), make([]byte, 7)...)
	if n.upper {
		flipLetters(out.Data, 'a')
	} else {
		flipLetters(out.Data, 'A')
	}
	out.Data, out.Valid = out.Data[:len(text)], rowValid(v)
	n.buf.retainText(out)
	return out, nil
}

// flipLetters changes the case of the 26 letters from first, in all whole words of an ASCII text. Adding 0x80-c to a
// byte sets its top bit if it is at least c.
func flipLetters(text []byte, first uint64) {
	const ones, tops = 0x0101_0101_0101_0101, 0x8080_8080_8080_8080
	for ; len(text) >= 8; text = text[8:] {
		word := binary.LittleEndian.Uint64(text)
		letters := (word + (0x80-first)*ones) &^ (word + (0x80-first-26)*ones) & tops
		binary.LittleEndian.PutUint64(text, word^letters>>2)
	}
}

// isDenseASCII reports whether v is flat and all ASCII. It does not look if few of the rows are listed.
func isDenseASCII(v *batch.Vector, rows []int32) bool {
	return v.Enc == batch.Flat && (rows == nil || 8*len(rows) >= v.Len) && batch.IsASCII(v.Data[v.Off[0]:v.Off[v.Len]])
}
