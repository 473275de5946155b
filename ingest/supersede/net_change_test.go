package supersede

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// A statement rewrites whole segments, in any order. Only the rows that it has changed may leave a tombstone.
func TestStatementRanksOnlyWhatItChanges(t *testing.T) {
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 1))
		rows, updates, oneIn := 1+r.IntN(3000), seed%2 == 0, []int{2, 50, 3000}[seed%3]
		var before, after, want []string
		for i := range rows {
			cells := []string{fmt.Sprint("R", i), fmt.Sprint("P", r.IntN(9)), []string{"1", "", "NULL"}[r.IntN(3)], "F"}
			before = append(before, strings.Join(cells, ","))
			switch {
			case r.IntN(oneIn) > 0:
				want = append(want, "gone")
			case updates:
				cells[r.IntN(len(cells))] += "x"
				want = append(want, "updated")
			default:
				want = append(want, "deleted")
				continue
			}
			after = append(after, strings.Join(cells, ","))
		}
		r.Shuffle(len(after), func(i, j int) { after[i], after[j] = after[j], after[i] })

		req := newRequest(t, Statement)
		req.Updates = updates
		req.Leaving, req.Arriving = spooled(t, 1, strings.Join(before, ";")), spooled(t, 1, strings.Join(after, ";"))
		c, err := Compare(t.Context(), req)
		must(t, err)
		if shelvesAfter(t, c) != strings.Repeat("current ", len(after))+strings.Join(want, " ") {
			t.Errorf("seed %d: other rows have moved than were changed", seed)
		}
		c.Close()
	}
}

func TestStatementNoticesExchangedCellsAndDoubledKeys(t *testing.T) {
	for _, want := range []struct{ after, outcome string }{
		{"A,P1,2,F;B,P1,1,F", "current current updated updated"},
		{"B,P1,2,F;A,P1,1,F", "current current gone gone"},
		{"A,P1,1,F;A,P1,2,F", "Duplicate entry 'A'"},
		{"A,P1,1,F; ,P1,2,F", "NULL or empty text in its key"},
	} {
		req := newRequest(t, Statement)
		req.Updates = true
		req.Leaving, req.Arriving = spooled(t, 1, "A,P1,1,F;B,P1,2,F"), spooled(t, 1, want.after)
		c, err := Compare(t.Context(), req)
		got := fmt.Sprint(err)
		if err == nil {
			got = shelvesAfter(t, c)
			c.Close()
		}
		if !strings.Contains(got, want.outcome) {
			t.Errorf("%s: got %s", want.after, got)
		}
	}
}
