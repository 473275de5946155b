package convert_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

const everyKindOfCell = "1|-20|+3|007|1.5|1,5|7.0|1.234|1,234|1.234,5|1e5|1,5e-3|NaN|Inf|<1|>2,5|= 2|LESS THAN 4|1+|++|" +
	"NA|?|pending|negative|too old|5 mg|A1|B2|true||'01|=\"02\"|2025-01-02|2025-01-02 03:04|13/01/2025|01/02/2025|" +
	"10.2.30.4|1.234.567.890|/a/1|1e5-|01/02/25|March 3, 2025|03MAR2025|4e1f09aa|9b2d7c1e-0a4f-4c3b-8d6e-1f2a3b4c5d6e"

// decideByChunks examines runs of cells, as a load does: with the sieve, and again without it if that was not enough.
func decideByChunks(t *testing.T, runs [][]string, target convert.Target) (d convert.Decision, sieved bool) {
	for _, sieve := range []bool{true, false} {
		n := convert.NewInference(convert.Rules{Escape: '"'}, 1)
		n.Sieve = sieve
		for _, run := range runs {
			n.Observe(chunkOfColumns(t, [][]string{run}))
		}
		sieved = sieved || n.Evidence()[0].Sieved
		if d = n.Decide([]convert.Target{target})[0]; !d.Partial {
			break
		}
	}
	return d, sieved
}

func TestSizeAndOrderChangeNoDecision(t *testing.T) {
	r, pool, reached := rand.New(rand.NewPCG(49, 1)), strings.Split(everyKindOfCell, "|"), 0
	for range testtier.Scaled(3000) {
		var small []string
		var large [][]string
		for range 1 + r.IntN(4) {
			cell := pick(r, pick(r, pool...), pick(r, pool...), pick(r, "too old", "negative", "1.5"))
			for range []int{1, 1, 2, 9, 24}[r.IntN(5)] {
				small = append(small, cell)
				large = append(large, slices.Repeat([]string{cell}, 128))
			}
		}
		r.Shuffle(len(small), func(i, j int) { small[i], small[j] = small[j], small[i] })

		types := []schema.Type{{}, {}, schema.TypeInt64, schema.TypeDate, schema.TypeVarchar}
		target := convert.Target{Type: types[r.IntN(len(types))], Guarded: true, Text: convert.Availability(r.IntN(2))}
		compare := func(shuffled []string, sorted [][]string) (sieved bool) {
			want, _ := decideByChunks(t, [][]string{shuffled}, target)
			got, sieved := decideByChunks(t, sorted, target)
			if got.Type != want.Type || got.Form != want.Form || got.Natural != want.Natural {
				t.Fatalf("%q into %+v: %s %#v, but sorted into %d runs %s %#v",
					small, target, want.Type, want.Form, len(sorted), got.Type, got.Form)
			}
			return sieved
		}
		compare(small, [][]string{slices.Sorted(slices.Values(small))})

		// Up to three cells may be one slip of the finger, so size must not matter from four on. The next test has those.
		if compare(slices.Repeat(small, 4), large) {
			reached++
		}
	}
	if reached < testtier.Scaled(300) {
		t.Errorf("only %d columns were sieved", reached)
	}
}

// Up to three odd cells prove no notation for their column, wherever they stand. They are rejected, or the sender is
// asked. From four on they prove it.
func TestUpToThreeOddCellsProveNothing(t *testing.T) {
	const usualCells = 60
	for _, c := range []struct{ usual, odd, upToThree, fromFour string }{
		{"1.5", "1,234", "1.5 rejected", "1.5 1234.0"},
		{"1,5", "1.234", "1.5 rejected", "1.5 1234.0"},
		{"1,5e-3", "1.234", "0.0015 rejected", "0.0015 1234"},
		{"1.234", "1,234", "1.234 rejected", "1.234 1,234"}, // two notations: the column stays text
		{"01/02/2025", "13/01/2025", "question", "2025-02-01 2025-01-13"},
	} {
		for n, want := range map[int]string{1: c.upToThree, 2: c.upToThree, 3: c.upToThree, 4: c.fromFour} {
			for _, at := range []int{0, usualCells / 2, usualCells} {
				cells := slices.Insert(slices.Repeat([]string{c.usual}, usualCells), at, slices.Repeat([]string{c.odd}, n)...)
				d, _ := decideByChunks(t, slices.Collect(slices.Chunk(cells, 16)), convert.Target{Guarded: true})
				got := "question"
				if d.Question == nil {
					got = convertCell(t, d, c.usual) + " " + convertCell(t, d, c.odd)
				}
				if got != want {
					t.Errorf("%d of %q at row %d among %q: %s, want %s", n, c.odd, at, c.usual, got, want)
				}
			}
		}
	}
}

// convertCell returns the value of a cell under a decision, or "rejected".
func convertCell(t *testing.T, d convert.Decision, cell string) string {
	p := &convert.Plan{Types: []schema.Type{d.Type}, Forms: []convert.Form{d.Form}, Fields: []int{0}, Width: 1}
	out := convert.NewConverter(p, nil, nil).Convert(chunkOfColumns(t, [][]string{{cell}}), nil)
	if len(out.Rejects) > 0 {
		return "rejected"
	}
	return out.Batch.Cols[0].Value(0).String()
}

func FuzzSieveMissesNoValue(f *testing.F) {
	for cell := range strings.SplitSeq(everyKindOfCell, "|") {
		f.Add(cell)
	}
	f.Fuzz(func(t *testing.T, cell string) {
		alone, _ := decideByChunks(t, [][]string{{cell}}, convert.Target{})
		_, sieved := decideByChunks(t, [][]string{slices.Repeat([]string{"word"}, 1000), {cell}}, convert.Target{})
		isValue := alone.Type.IsNumeric() && !alone.Form.NullWords || alone.Type.IsTemporal() || alone.Form.Unwrap
		if isValue && sieved {
			t.Errorf("%q is %s, and was passed over", cell, alone.Type)
		}
	})
}

func TestExactNumbersInAnyNotation(t *testing.T) {
	r := rand.New(rand.NewPCG(49, 2))
	for range testtier.Scaled(20_000) {
		cell := fmt.Sprint(pick(r, "", "-"), r.IntN(1+r.IntN(500)), pick(r, "", ".0", ".00", ".5", ".0250"),
			pick(r, "", fmt.Sprintf("e%+03d", r.IntN(19)-9), "e+60", "e-60"))
		typ := []schema.Type{schema.TypeInt64, schema.DecimalType(18, 4), schema.DecimalType(30, 9)}[r.IntN(3)]
		p := &convert.Plan{Types: []schema.Type{typ}, Fields: []int{0}, Width: 1}
		out := convert.NewConverter(p, nil, nil).Convert(chunkOf(t, cell+"\n"), nil)

		want, _ := new(big.Rat).SetString(cell)
		places, _ := want.FloatPrec()
		fits := places <= int(typ.Scale) && want.Num().BitLen() < 100
		if fits != (out.Batch.Len == 1) || fits && out.Batch.Cols[0].Value(0).String() != want.FloatString(int(typ.Scale)) {
			t.Fatalf("%s as %s: rejects %v, rows %d", cell, typ, out.Rejects, out.Batch.Len)
		}
	}
}
