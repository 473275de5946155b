package batch

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/schema"
)

// TestEightDigitsExhaustively counts through all 10^8 texts of eight digits, in both directions.
func TestEightDigitsExhaustively(t *testing.T) {
	var halves [10_000]uint64
	for n := range halves {
		halves[n] = uint64(binary.LittleEndian.Uint32(fmt.Appendf(nil, "%04d", n)))
	}

	step := 1
	if testing.Short() {
		step = 99
	}

	for high := 0; high < len(halves); high += step {
		for low, digits := range &halves {
			n, text := uint32(10_000*high+low), halves[high]|digits<<32
			if parseEightDigits(text) != n || formatEightDigits(n) != text {
				t.Fatalf("%08d does not make the round trip", n)
			}
		}
	}
}

// TestAdjacentBytes puts all pairs of bytes side by side in a word: a carry is the only way for one to hide another.
func TestAdjacentBytes(t *testing.T) {
	digits := (&Digits{Width: 8}).tail()
	for at := range 7 {
		for pair := range 1 << 16 {
			text := []byte("90817263")
			binary.LittleEndian.PutUint16(text[at:], uint16(pair))
			x := binary.LittleEndian.Uint64(text)
			parsed := digits.parse([]uint32{16}, append([]byte("any text"), text...))
			if parsed != (len(bytes.Trim(text, "0123456789")) == 0) {
				t.Fatalf("parse misjudges %q", text)
			}

			n, bad := parseEightHex(x)
			if (bad == 0) != (len(bytes.Trim(text, "0123456789abcdef")) == 0) {
				t.Fatalf("eightHex misjudges %q", text)
			}
			if bad == 0 && (fmt.Sprintf("%08x", n) != string(text) || formatEightHex(n) != x) {
				t.Fatalf("%q became %x", text, n)
			}
		}
	}
}

// survives encodes a column in which odd appears among valid strings, and reports whether it was accepted. If so, it
// must round-trip.
func survives(t *testing.T, encode func(*Vector) *Vector, usual, odd string) bool {
	pad := 1 + 16/len(usual) // rows at the edges of a column are parsed byte by byte
	b := NewBuilder(schema.TypeVarchar, 0)
	for i := range 2*pad + 1 {
		if i == pad {
			b.Text(odd)
		} else {
			b.Text(usual)
		}
	}

	in := b.Finish()
	v := encode(in)
	if v != nil && (!bytes.Equal(v.Flatten().Data, in.Data) || string(v.Bytes(pad)) != odd) {
		t.Fatalf("%q among %q became %q", odd, usual, v.Bytes(pad))
	}
	return v != nil
}

func everyByteEverywhere(t *testing.T, encode func(*Vector) *Vector, usual string) {
	if !survives(t, encode, usual, usual) {
		t.Fatalf("%q is not encoded", usual)
	}
	for at := range len(usual) {
		survives(t, encode, usual, usual[:at])
		survives(t, encode, usual, usual[:at]+"0"+usual[at:])
		for c := range 256 {
			survives(t, encode, usual, usual[:at]+string([]byte{byte(c)})+usual[at+1:])
		}
	}
}

func TestIdentifiersRoundTrip(t *testing.T) {
	for _, prefix := range []string{"", "\x00", "Lab-7/a", "Lab-7/ab", "Lab-7/abc"} {
		for width := 1; width <= maxDigits; width++ {
			everyByteEverywhere(t, Numbers, prefix+"0000004294967290"[maxDigits-width:])
		}
	}

	for n := 1<<32 - 2; n < 1<<32+2; n++ {
		if survives(t, Numbers, "0000000001", strconv.Itoa(n)) != (n < 1<<32) {
			t.Errorf("%d is on the wrong side of the limit", n)
		}
	}

	if long := strings.Repeat("x", 1<<16) + "12"; survives(t, Numbers, long, long) {
		t.Error("a prefix that no frame can describe is numbered")
	}
}

func TestUUIDsRoundTrip(t *testing.T) {
	for _, half := range []uint64{0, 0x0123456789abcdef, 1<<64 - 1} {
		everyByteEverywhere(t, UUIDsOf, string(AppendUUID(nil, half, half)))
	}
}

func FuzzRoundTrip(f *testing.F) {
	f.Add("20250317", "2025-3-7")
	f.Add("c0ffee00-0000-4000-8000-00000000000a", "C0FFEE00-0000-4000-8000-00000000000A")
	f.Fuzz(func(t *testing.T, usual, odd string) {
		if usual != "" {
			survives(t, Numbers, usual, odd)
			survives(t, UUIDsOf, usual, odd)
		}
	})
}
