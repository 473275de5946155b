package conformance

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// dataset returns the tables of a decision support benchmark, small and always the same: "tpch" (TPC-H, revision 3) or
// "ssb" (Star Schema Benchmark, O'Neil et al. 2009). The schemas are theirs; the values are drawn so that every query
// finds rows among a few thousand.
func dataset(name string) ([]Table, error) {
	d := sampler{rand.New(rand.NewPCG(1992, 1998))}
	switch name {
	case "tpch":
		return d.tpch(), nil
	case "ssb":
		return d.ssb(), nil
	}
	return nil, fmt.Errorf("no dataset %q", name)
}

// sampler generates random values.
type sampler struct{ *rand.Rand }

func (d sampler) of(list ...string) string { return list[d.IntN(len(list))] }

// between is a whole number from lo to hi.
func (d sampler) between(lo, hi int) int { return lo + d.IntN(hi-lo+1) }

func money(cents int) string {
	sign := ""
	if cents < 0 {
		sign, cents = "-", -cents
	}
	return fmt.Sprintf("%s%d.%02d", sign, cents/100, cents%100)
}

func day(t time.Time) string { return t.Format(time.DateOnly) }

func date(y, m, d int) time.Time { return time.Date(y, time.Month(m), d, 0, 0, 0, 0, time.UTC) }

// table lists columns as "name TYPE, name TYPE".
func table(name, columns string) Table {
	return Table{Name: name, Columns: strings.Split(columns, ", ")}
}

func (t *Table) add(cells ...any) {
	text := make([]string, len(cells))
	for i, c := range cells {
		text[i] = fmt.Sprint(c)
	}
	t.Rows = append(t.Rows, strings.Join(text, ","))
}
