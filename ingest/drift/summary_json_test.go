package drift

import (
	"encoding/json"
	"math"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestParseSummaryAgreesWithEncodingJSON(t *testing.T) {
	text := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"", "K", `a"b\`, "<5 µg", "\xff", `","count":`}))
	value := rapid.Float32Range(-math.MaxFloat32, math.MaxFloat32)
	series := rapid.Custom(func(t *rapid.T) Series {
		s := Series{Key: Key{text.Draw(t, "test"), text.Draw(t, "unit")}, Count: rapid.Int64Min(0).Draw(t, "count")}
		if rapid.Bool().Draw(t, "has quartiles") {
			s.Quartiles = [3]float32{value.Draw(t, "first"), value.Draw(t, "second"), value.Draw(t, "third")}
		}
		return s
	})
	rapid.Check(t, func(t *rapid.T) {
		id := rapid.Uint32()
		s := Summary{
			Columns: Columns{id.Draw(t, "test"), id.Draw(t, "value"), id.Draw(t, "unit")},
			Series:  rapid.SliceOfN(series, 0, 4).Draw(t, "series"), Overflow: rapid.Bool().Draw(t, "overflow"),
		}
		compact, _ := json.Marshal(s)
		indented, _ := json.MarshalIndent(s, "", " ")
		var want *Summary
		if err := json.Unmarshal(compact, &want); err != nil {
			t.Fatal(err)
		}

		for _, encoded := range [][]byte{compact, indented} {
			if got, err := ParseSummary(string(encoded), nil); err != nil || !cmp.Equal(got, want) {
				t.Fatalf("%s: %+v, %v", encoded, got, err)
			}
		}
		r := summaryReader{rest: string(compact)}
		if r.summary(); r.failed && len(s.Series) > 0 {
			t.Fatalf("%s is not read directly", compact)
		}
		if len(want.Series) > 0 {
			test := rapid.SampledFrom(want.Series).Draw(t, "wanted").Test
			want.Series = slices.DeleteFunc(want.Series, func(s Series) bool { return s.Test != test })
			got, err := ParseSummary(string(compact), map[string]bool{test: true})
			if err != nil || !cmp.Equal(got, want) {
				t.Fatalf("%q of %s: %+v, %v", test, compact, got, err)
			}
		}
		cut := compact[:rapid.IntRange(0, len(compact)-1).Draw(t, "cut")]
		if _, err := ParseSummary(string(cut), nil); err == nil {
			t.Fatalf("%s is accepted", cut)
		}
	})
}
