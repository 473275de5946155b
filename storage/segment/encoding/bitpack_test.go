package encoding

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/parquet-go/bitpack"
)

// Every stored integer passes through bitpack, which has separate assembly for each width and processor. A fault in
// both directions would survive a round trip, so each is compared with the definition.
func TestBitpackFollowsTheFormat(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for width := uint(1); width <= 64; width++ {
		for _, n := range []int{1, 7, 8, 9, 31, 32, 33, 64, 100, 128, 1000} {
			checkBitpack[int64](t, r, width, n)
			if width <= 32 {
				checkBitpack[int32](t, r, width, n)
			}
		}
	}
}

func checkBitpack[T int32 | int64](t *testing.T, r *rand.Rand, width uint, n int) {
	t.Helper()
	size := bitpack.ByteCount(width * uint(n))
	values, want := make([]T, n), make([]byte, size, size+bitpack.PaddingInt64)
	for i := range values {
		x := r.Uint64() >> (64 - width)
		values[i] = T(x)
		for b := range width {
			at := uint(i)*width + b
			want[at/8] |= byte(x>>b&1) << (at % 8)
		}
	}

	packed := make([]byte, size+bitpack.PaddingInt64)
	if bitpack.Pack(packed, values, width); !bytes.Equal(packed[:size], want) {
		t.Errorf("%d values of %d bits are packed wrongly from %T", n, width, values)
	}

	copy(want[size:cap(want)], bytes.Repeat([]byte{0xff}, bitpack.PaddingInt64))
	got := make([]T, n+8)
	if bitpack.Unpack(got[:n], want, width); !slices.Equal(got, append(values, make([]T, 8)...)) {
		t.Errorf("%d values of %d bits are unpacked wrongly to %T", n, width, values)
	}
}
