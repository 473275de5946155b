package expr

import (
	"math/rand/v2"
	"testing"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/batch"
)

// A third of the texts have a damaged or missing byte.
func TestCharCountAgreesWithUTF8(t *testing.T) {
	r := rand.New(rand.NewPCG(18, 29))
	for i := range 30_000 {
		var s []byte
		for range r.IntN(60) {
			s = utf8.AppendRune(s, r.Int32N([]rune{0x80, 0x80, 0x800, 0x10000, utf8.MaxRune + 1}[r.IntN(5)]))
		}
		if at := r.IntN(len(s) + 1); i%6 == 0 {
			s = s[:at]
		} else if i%6 == 1 && at < len(s) {
			s[at] = byte(r.IntN(256))
		}
		if charCount(s) != int64(utf8.RuneCount(s)) || batch.IsUTF8(s) != utf8.Valid(s) {
			t.Fatalf("%q has %d characters, and is valid: %t", s, charCount(s), batch.IsUTF8(s))
		}
	}
}
