package expr

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"math"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/schema"
)

// RAND is a pure function of a seed and a key that identifies the row. A rewrite may therefore move or repeat it, and
// a task that runs again on another node draws the same numbers. Format omits the operands of both functions.
const (
	RowKey     = "row key"     // a hash of any values
	RandomDraw = "random draw" // of a seed and a row's key
	FirstDraw  = "first draw"  // the first number that MySQL gives for a seed
)

func randomFunctions() []*function {
	define := func(name, doc string, nulls NullRule, lo, hi int, bind bindFunc, row rowBuilder) *function {
		return &function{
			Function: Function{name, "math", []string{"RAND()"}, doc, nulls, Immutable},
			min:      lo, max: hi, bind: bind, row: row,
		}
	}
	return []*function{
		define(RowKey, "A hash of the values.", NullCustom, 1, -1, signature(schema.TypeInt64, "."), newRowKey),
		define(RandomDraw, "A number from 0 to below 1.", NullStrict, 2, 2, signature(schema.TypeDouble, "i"), newDraw),
		define(FirstDraw, "MySQL's first number for a seed.", NullCustom, 1, 1, signature(schema.TypeDouble, "u"),
			stateless(firstDraw)),
	}
}

func newRowKey(*Call, *Env) (rowFunc, error) {
	var buf []byte
	return func(r *row) error {
		buf = buf[:0]
		for i := range r.in {
			if r.null(i) {
				buf = append(buf, 0)
				continue
			}
			buf = appendPayload(append(buf, 1), r, i)
		}
		r.setInt(int64(xxh3.Hash(buf)))
		return nil
	}, nil
}

// appendPayload appends the same bytes for equal values of one type.
func appendPayload(dst []byte, r *row, arg int) []byte {
	word := binary.LittleEndian.AppendUint64
	switch r.typ(arg).Class() {
	case schema.ClassBytes:
		return append(word(dst, uint64(len(r.text(arg)))), r.text(arg)...)
	case schema.ClassInt128:
		return word(word(dst, r.wide(arg).Lo), uint64(r.wide(arg).Hi))
	case schema.ClassFloat64:
		if x := r.f64(arg); !math.IsNaN(x) {
			return word(dst, math.Float64bits(normalizeZero(x)))
		}
		return dst
	}
	return word(dst, uint64(r.i64(arg)))
}

// newDraw encrypts the key, because it derives from the row's position, which would reveal the rows that a policy
// hides.
func newDraw(*Call, *Env) (rowFunc, error) {
	var block cipher.Block
	var seed int64
	buf := make([]byte, aes.BlockSize)
	fill := func(x int64) {
		clear(buf)
		binary.LittleEndian.PutUint64(buf, uint64(x))
	}

	return func(r *row) (err error) {
		if block == nil || seed != r.i64(0) {
			seed = r.i64(0)
			fill(seed)
			if block, err = aes.NewCipher(buf); err != nil {
				return err
			}
		}
		fill(r.i64(1))
		block.Encrypt(buf, buf)
		r.setFloat(float64(binary.LittleEndian.Uint64(buf)>>11) / (1 << 53))
		return nil
	}, nil
}

// firstDraw takes one step of MySQL's generator. NULL is the seed 0.
func firstDraw(r *row) error {
	const modulus = 1<<30 - 1
	var seed uint32
	if !r.null(0) {
		seed = uint32(r.i64(0))
	}

	a, b := uint64(seed*0x10001+55555555)%modulus, uint64(seed*0x10000001)%modulus
	r.setFloat(float64((3*a+b)%modulus) / modulus)
	return nil
}
