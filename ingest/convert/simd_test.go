package convert

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// joinCells omits delimiters, so that a kernel that looks beyond a cell finds plausible bytes.
func joinCells(r *rand.Rand, texts []string) (data []byte, cells []csvscan.Field) {
	for _, text := range texts {
		cells = append(cells, csvscan.NewField(len(data), len(data)+len(text), r.IntN(8) == 0))
		data = append(data, text...)
	}
	return slices.Grow(data, csvscan.Padding), cells
}

func numberLikeTexts(r *rand.Rand, n int) (texts []string) {
	edges := strings.Fields(`9223372036854775807 9223372036854775808 -9223372036854775808 18446744073709551617 -0 -0.0
		9007199254740993 900719925474099.30 0.0009223372036854775807 127 128 -129 256 65536 2147483648 -999 - . -.5 5.`)
	for range n {
		b := make([]byte, r.IntN(1+r.IntN(36)))
		for i := range b {
			b[i] = "0001234567899"[r.IntN(13)]
		}
		for k := r.IntN(3); k > 0 && len(b) > 0; k-- {
			b[r.IntN(len(b))] = "........,,-+e/: \xb0"[r.IntN(17)]
		}
		texts = append(texts, []string{string(b), string(b), "-" + string(b), edges[r.IntN(len(edges))]}[r.IntN(4)])
	}
	return texts
}

func TestShapesMatchScalar(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	texts := numberLikeTexts(r, 100_000)
	data, cells := joinCells(r, texts)
	for _, point := range []byte(".,") {
		var p plainNumbers
		p.scan(data, cells, point)
		for i, text := range texts {
			if s, digits := shapeOf([]byte(text), point); s != p.shapes[i] || digits != p.digits[i] {
				t.Fatalf("%q: %x %d, want %x %d", text, p.shapes[i], p.digits[i], s, digits)
			}
		}
	}
}

func TestPlainNumbersMatchParsers(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	texts := numberLikeTexts(r, 30_000)
	data, cells := joinCells(r, texts)
	for name := range strings.SplitSeq("TINYINT;SMALLINT;INT;BIGINT;TINYINT UNSIGNED;INT UNSIGNED;BIGINT UNSIGNED;"+
		"DOUBLE;DECIMAL(18,0);DECIMAL(18,6);DECIMAL(18,17);DECIMAL(5,2);DECIMAL(20,2);DECIMAL(38,30)", ";") {
		typ, err := schema.ParseType(name)
		if err != nil {
			t.Fatal(err)
		}
		form := Form{Point: '.', Handling: Handling{RejectCodes: true}}
		reader := &cellReader{typ: typ, form: form, rules: &Rules{Null: []string{"-999"}}}
		v := &batch.Vector{Type: typ, I: make([]int64, len(cells)), F: make([]float64, len(cells))}
		v.W = make([]decimal.Int128, len(cells))
		rest := new(Converter).numbers(data, cells, reader, v)
		if len(cells)-len(rest) < 500 {
			t.Fatalf("%s: only %d plain numbers", name, len(cells)-len(rest))
		}

		for i, text := range texts {
			if _, skipped := slices.BinarySearch(rest, int32(i)); skipped {
				continue
			}
			var same bool
			switch typ.Class() {
			case schema.ClassFloat64:
				want, why := reader.doubleParser()([]byte(text))
				same = why == OK && math.Float64bits(want) == math.Float64bits(v.F[i])
			case schema.ClassInt128:
				negative, digits := sign([]byte(text))
				want, why := decimalWide(negative, digits, '.', int(typ.Precision), int(typ.Scale))
				quick, _ := reader.int128Parser()([]byte(text))
				same = why == OK && want == v.W[i] && want == quick
			default:
				want, why := reader.int64Parser()([]byte(text))
				same = why == OK && want == v.I[i]
			}
			if !same || text == "-999" {
				t.Fatalf("%s: %q became %d or %g", name, text, v.I[i], v.F[i])
			}
		}
	}
}

// The cells differ in one byte, in their length or in their quotes, and small tables make them collide.
func TestCellTableMatchesMap(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	for round := range 1000 {
		texts, size := make([]string, 200), r.IntN(100)
		for i := range texts {
			b := make([]byte, size+2)
			b[r.IntN(len(b))] = byte(r.IntN(2))
			texts[i] = string(b[:size+r.IntN(2)])
		}
		data, cells := joinCells(r, texts)

		table, codes := newCellTable(), make([]int32, len(cells))
		probe := table.probe
		if round%2 == 0 {
			probe = table.probeScalar
		}
		for i := 0; i < len(cells); {
			known, hash := probe(data, cells[i:], codes[i:])
			if i += known; i < len(cells) {
				table.insert(data, cells[i], hash, int32(i))
			}
		}

		first := map[string]int32{}
		for i, text := range texts {
			key := text + strconv.FormatBool(cells[i].Quoted())
			if _, ok := first[key]; !ok {
				first[key] = int32(i)
			}
			if codes[i] != first[key] {
				t.Fatalf("round %d, cell %d: code %d, want %d", round, i, codes[i], first[key])
			}
		}
	}
}
