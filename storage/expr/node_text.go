package expr

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
)

// lengthKernel is LENGTH, or CHAR_LENGTH where a batch is all ASCII. It reads only the offsets.
func lengthKernel(chars bool) columnFunc {
	return func(in *kernelNode) *batch.Vector {
		v := in.args[0]
		if v.Enc != batch.Flat || chars && !isDenseASCII(v, in.rows) {
			return nil
		}
		out := in.result()
		lengths, begin := out.I, v.Off[0]
		for i, end := range v.Off[1:][:len(lengths)] {
			lengths[i], begin = int64(end-begin), end
		}
		return out
	}
}

// letterCaseKernel is UPPER or LOWER where a batch is all ASCII. It converts all of its bytes at once.
func letterCaseKernel(upper bool) columnFunc {
	first := uint64('A')
	if upper {
		first = 'a'
	}
	return func(in *kernelNode) *batch.Vector {
		v := in.args[0]
		if !isDenseASCII(v, in.rows) || int(v.Off[v.Len]-v.Off[0]) > in.slow.maxTextBytes {
			return nil
		}

		out, text := in.result(), v.Data[v.Off[0]:v.Off[v.Len]]
		out.Off = resize(out.Off, v.Len+1)
		for i := range out.Off {
			out.Off[i] = v.Off[i] - v.Off[0]
		}
		out.Data = append(append(out.Data, text...), make([]byte, 7)...)
		flipLetters(out.Data, first)
		out.Data = out.Data[:len(text)]
		in.buf.retainText(out)
		return out
	}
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
