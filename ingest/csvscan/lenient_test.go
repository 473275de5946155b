package csvscan_test

import (
	"io"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/csvscan"
)

// scanLeniently splits the multi-line records of even length.
func scanLeniently(t *testing.T, r io.Reader, slow bool) outcome {
	s := csvscan.New(r, csvscan.Dialect{Delimiter: ',', Quote: '"', PaddedQuotes: true, EOFMark: true}, 0)
	s.SplitWhen(func(raw []byte, _ int64) bool { return len(raw)%2 == 0 })
	if slow {
		s.Plain()
		s.ReserveWidth(1000) // moves the chunk boundaries
	}
	out, err := scanWith(t, s)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestLenientRules(t *testing.T) {
	for in, want := range map[string]string{
		`a, "b,c"  ,d`:     "a|Qb,c|d",
		`a, "b" c, d`:      `a| "b" c| d`,
		"a, \"b\nc":        `a| "b / c`,
		"\"a\nbc\"\n\"d\"": `"a / bc" / Qd`,
		"\"a\nb\"\n":       "Qa\nb",
		"a\x1a,b\x1a\x1a":  "a\x1a|b",
		"\x1a":             "",
	} {
		var records []string
		for _, r := range scanLeniently(t, strings.NewReader(in), false).rows {
			records = append(records, strings.Join(r.Fields, "|"))
		}
		if got := strings.Join(records, " / "); got != want {
			t.Errorf("%q: got %q, want %q", in, got, want)
		}
	}
}

func TestLenientScanIsIndependentOfPathAndChunks(t *testing.T) {
	const alphabet = "aa,,  \"\"\n\r\x1a"
	r := rand.New(rand.NewPCG(3, 4))
	for _, size := range []int{1, 2, 3, 5, 8, 13, 100, 200_000, 300_000} {
		for range max(2, 500/size) {
			in := make([]byte, size)
			for i := range in {
				in[i] = alphabet[r.IntN(len(alphabet))]
			}

			fast := scanLeniently(t, strings.NewReader(string(in)), false)
			total := fast.bytes
			for _, row := range fast.rows {
				total += row.Span
			}
			if total != int64(size) || !reflect.DeepEqual(fast, scanLeniently(t, strings.NewReader(string(in)), true)) {
				t.Fatalf("%.100q: the scans differ, or cover %d of %d bytes", in, total, size)
			}
		}
	}
}
