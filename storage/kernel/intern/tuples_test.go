package intern_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/assaydb/assay/storage/kernel/intern"
	"pgregory.net/rapid"
)

// tuple is a key of a number, a flag, a text and another text.
type tuple struct {
	n    uint64
	null bool
	a, b string
}

// spansOf lays two texts out behind the first word and a number; width is that of the key.
func spansOf(a, b int) (spans []intern.Span, width int) {
	return []intern.Span{{At: 2, Words: a}, {At: 2 + a, Words: b}}, 2 + a + b
}

func (x tuple) words(texts *intern.Arena, spans []intern.Span, hashBits int) []uint64 {
	row := []uint64{0, x.n}
	h := intern.Key{x.n, 1}.Hash()
	for i, s := range []string{x.a, x.b} {
		h ^= intern.KeyOf([]byte(s)).Hash() * 31
		row = append(row, make([]uint64, spans[i].Words)...)
		put(spans[i], row, []byte(s), 0, texts)
	}

	row[0] = h >> (64 - hashBits) << 32 // few bits: many keys share them
	if x.null {
		row[0] |= 1
	}
	row[0] |= 2 // a flag of the row alone
	return append(row, 12345)
}

func drawTuple(t *rapid.T) tuple {
	text := func(name string) string {
		return string(bytes.Repeat([]byte{'x'},
			rapid.SampledFrom([]int{0, 1, 7, 8, 14, 15, 16, 22, 23, 24, 31, 38, 39, 40, 200}).Draw(t, name))) +
			rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "end")
	}
	return tuple{rapid.Uint64Range(0, 3).Draw(t, "n"), rapid.Bool().Draw(t, "null"), text("a"), text("b")}
}

// TestTuples compares with a map.
func TestTuples(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		most := rapid.IntRange(1, 6)
		spans, width := spansOf(most.Draw(t, "words of a"), most.Draw(t, "words of b"))
		table := intern.NewTuples(width, 1, spans)
		known := map[tuple]uint32{}
		hashBits := rapid.SampledFrom([]int{1, 4, 32}).Draw(t, "bits")
		for range rapid.IntRange(1, 4).Draw(t, "batches") {
			var texts intern.Arena
			tuples := rapid.SliceOfN(rapid.Custom(drawTuple), 0, 100).Draw(t, "tuples")
			var rows []uint64
			for _, x := range tuples {
				rows = append(rows, x.words(&texts, spans, hashBits)...)
			}

			ids := make([]uint32, len(tuples))
			table.Intern(ids, rows, width+1, &texts)
			for i, x := range tuples {
				if _, ok := known[x]; !ok {
					known[x] = uint32(len(known))
				}
				if ids[i] != known[x] {
					t.Fatalf("%v has number %d, want %d", x, ids[i], known[x])
				}
			}
		}

		rows, texts := table.Rows()
		for key, id := range known {
			row := rows[int(id)*width:]
			a, b := textOf(spans[0], row, texts), textOf(spans[1], row, texts)
			if (tuple{row[1], row[0]&1 == 1, a, b}) != key {
				t.Fatalf("%v is kept as %q %q", key, a, b)
			}
		}
	})
}

// BenchmarkTuples interns keys of a number and a text, one partition's worth of them.
func BenchmarkTuples(b *testing.B) {
	for _, c := range []struct {
		form  string
		words int
	}{{"S%09d", 2}, {"too long for a key %09d", 2}, {"too long for a key %09d", 4}} {
		b.Run(fmt.Sprintf("%d in %d words", len(c.form), c.words), func(b *testing.B) {
			const distinct, batch = 8 << 10, 4 << 10
			var texts intern.Arena
			var rows []uint64
			spans, width := spansOf(c.words, 2)
			for i := range distinct {
				x := tuple{n: uint64(i % 100), a: fmt.Sprintf(c.form, i)}
				rows = append(rows, x.words(&texts, spans, 32)...)
			}

			table, ids := intern.NewTuples(width, 1, spans), make([]uint32, batch)
			for i := 0; b.Loop(); i++ {
				table.Intern(ids, rows[i%2*(width+1)*batch:], width+1, &texts)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/batch, "ns/row")
		})
	}
}
