package convert_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/schema"
)

// Looking up adjacent cells as a group must equal converting each one, with quotes, NULLs, bad cells and changing
// combinations.
func TestColumnGroupsMatchSingleCells(t *testing.T) {
	cells := [][]string{
		{
			"13146-4", "x", `"x"`, `"a ""b"""`, `x"`, "", `""`, "NA", `"NA"`, "a text longer than sixteen bytes",
			`"with, a delimiter"`,
		},
		{"1", "22", "", "NA", "333", "4444", " 5"},
		{"Sodium [Moles/volume] in Blood", "Sodium [Moles/volume] in Serum", `"x,y"`, "", `""`, "x"},
		{"1.5", "2.25", "-0.1", "", "10"},
		{"2025-01-02", "2025-01-03 04:05:06", ""},
		{"final", "corrected", "", `"final"`},
	}
	bad := []string{"x", "1.2.3", "2025-13-01", "99999999999999999999"}
	p := &convert.Plan{
		Types: []schema.Type{
			schema.TypeVarchar, schema.TypeVarchar, schema.TypeInt64, schema.TypeVarchar, schema.DecimalType(12, 2),
			schema.TypeTimestamp,
		},
		// Columns are not in the order of the fields, and the last field has none.
		Fields: []int{2, 0, 1, 5, 3, 4}, Width: 7,
		Rules: convert.Rules{Null: []string{"NA"}, Escape: '"'},
	}
	r := rand.New(rand.NewPCG(11, 12))
	for _, round := range []int{0, 3, 5} { // few combinations, too many of them, too many numbers
		flat := convert.NewConverter(p, convert.NewDictionaries(p, true), nil)
		shared := convert.NewDictionaries(p, false)
		coded := convert.NewConverter(p, shared, nil)
		other := convert.NewConverter(p, shared, nil)
		var combinations []string
		var old *convert.Result
		for n := range 25 {
			fresh := 20 + r.IntN(40)*(n%5/4)
			if round > 2 && n > 4 {
				fresh = 700 // more than are kept, and in one round more numbers than a dictionary takes
			}

			for range fresh {
				row := make([]string, len(cells))
				for j := range row {
					row[j] = cells[j][r.IntN(len(cells[j]))]
				}
				if round == 5 && n > 4 {
					row[1] = fmt.Sprint(r.IntN(1e6))
				}
				combinations = append(combinations, strings.Join(row, ","))
			}

			var text strings.Builder
			for i := range 600 + r.IntN(600) {
				row := combinations[r.IntN(len(combinations))]
				if n%3 == 1 && r.IntN(200) == 0 {
					parts := []string{"x", "1", "x", "1", "2025-01-01", "x"}
					parts[r.IntN(len(parts))] = bad[r.IntN(len(bad))]
					row = strings.Join(parts, ",")
				}
				fmt.Fprintf(&text, "%s,%d\n", row, i)
			}

			if n%7 == 6 {
				combinations = nil
			}

			want := rowsOf(flat.Convert(chunkOf(t, text.String()), nil))
			apart := chunkOf(t, text.String())
			apart.Contiguous = false
			old = coded.Convert(chunkOf(t, text.String()), old)
			for _, got := range []string{rowsOf(old), rowsOf(other.Convert(apart, nil))} {
				if got != want {
					t.Fatalf("chunk %d differs", n)
				}
			}
		}
	}
}
