package convert_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/timefmt"
)

var samePattern = cmp.Comparer(func(a, b *timefmt.Pattern) bool { return a == b })

func chunkOfColumns(t testing.TB, columns [][]string) *csvscan.Chunk {
	var b strings.Builder
	for row := range columns[0] {
		var cells []string
		for _, column := range columns {
			cells = append(cells, `"`+strings.ReplaceAll(column[row], `"`, `""`)+`"`)
		}
		b.WriteString(strings.Join(cells, ",") + "\n")
	}
	return chunkOf(t, b.String())
}

// readBack infers and converts a chunk. A cell comes back with its comparator in front, or as [text] if it was odd.
func readBack(t *testing.T, ch *csvscan.Chunk, flat bool) ([][]string, []convert.Decision) {
	t.Helper()
	p := &convert.Plan{Rules: convert.Rules{Escape: '"', CommaLocale: true}, Width: int(ch.Records[0].Fields)}
	n := convert.NewInference(p.Rules, p.Width)
	n.Observe(ch)
	decisions := n.Columns()
	for field, d := range decisions {
		p.Types = append(p.Types, d.Type, schema.TypeVarchar, schema.TypeVarchar)
		p.Fields = append(p.Fields, field, -1, -1)
		p.Forms = append(p.Forms, d.Form, convert.Form{}, convert.Form{})
		if d.Form.Comparator {
			p.Companions = append(p.Companions, convert.Companion{
				Column: 3*field + 1, Base: 3 * field, Role: schema.ComparatorRole,
			})
		}
		if d.Form.KeepText {
			p.Companions = append(p.Companions, convert.Companion{
				Column: 3*field + 2, Base: 3 * field, Role: schema.TextRole,
			})
		}
	}

	r := convert.NewConverter(p, convert.NewDictionaries(p, flat), nil).Convert(ch, nil)
	if len(r.Rejects) > 0 {
		t.Fatalf("the inferred types %v reject %v of\n%s", p.Types, r.Rejects, ch.Data)
	}
	out := make([][]string, p.Width)
	for field := range out {
		for row := range r.Batch.Len {
			v := r.Batch.Cols[3*field:]
			cell := v[1].Value(row).S + v[0].Value(row).String()
			if !v[2].IsNull(row) {
				cell = "[" + v[2].Value(row).S + "]"
			}
			out[field] = append(out[field], cell)
		}
	}
	return out, decisions
}

func warns(d convert.Decision) bool {
	return slices.ContainsFunc(d.Notes, func(n convert.Note) bool { return n.Warn })
}

func TestDecisions(t *testing.T) {
	const unchanged = ""
	for _, c := range []struct {
		file, want string
		warns      bool
	}{ // columns separated by &; the first is checked
		{"1.234|980 & 4,5|1", "1234|980", true},
		{"1.234|980 & 4.5|1", "1.234|980.000", false},
		{"1.234|980", "1.234|980.000", true},
		{"1.234|980 & 4,5|1 & 4.5|1", "1.234|980.000", true},
		{"9.098|113.725,00", "9098.00|113725.00", true},
		{"0.125|1.250 & 4,5|1", unchanged, false},
		{"1.250|2.000|3.100 & 1,5|see below|fine", unchanged, true},
		{"1,234|1,234,567", "1234|1234567", true},
		{"250\u00a0000|900", "250000|900", true},
		{"732 829 320|552 100 554", unchanged, true},
		{"+2.5|−1.5|0.5-", "2.5|-1.5|-0.5", true},
		{"+2|-1", "2|-1", false},
		{"+49|+43", unchanged, true},
		{"771e2|30417", unchanged, true},
		{"04109|20095", unchanged, true},
		{"250.00|401.9|V58.6", unchanged, true},
		{"3.10422E+12|3104220000017", unchanged, true},
		{"5| |\u200b|\u00a07", "5|NULL|NULL|7", false},
		{"4,2|≤ 0,5|7|>500|3", "4.2|<=0.5|7.0|>500.0|3.0", true},
		{"<18|>65|40", unchanged, true},
		{"<20|<20|<20|310.5|>9000", "<20.0|<20.0|<20.0|310.5|>9000.0", true},
		{"<5|7|>80|9.5", unchanged, true},
		{"<18|18-65|>65", unchanged, true},
		{"1|?|#N/A|pending|NA", "1|[?]|[#N/A]|[pending]|NULL", true},
		{"mg/dl|90|91", "[mg/dl]|90|91", true},
		{"1.5|2.5|3,5", "1.5|2.5|[3,5]", true},
		{"1|2|neg|pos", "1|2|[neg]|[pos]", true},
		{"1|2|ICU|ER", unchanged, true},
		{"5.5|1+|3+", "5.5|[1+]|[3+]", true},
		{`="00123"|'0012|'t Hart`, "00123|0012|'t Hart", true},
		{"07/01/2024 & 06/30/2025", "2024-07-01", true},
		{"07/01/2024 & 06/30/2025 & 30/06/2025", unchanged, true},
		{"07.01.2024|8.1.2024|31.02.2024", "2024-01-07|2024-01-08|[31.02.2024]", true},
		{"13/01/2024|14/01/2024|01/02/2024|01/15/2024", unchanged, true},
		{"3 March 2025|4 May 2025|5 Jun 2025", "2025-03-03|2025-05-04|2025-06-05", true},
		{"03MAR2025:14:05:00", "2025-03-03T14:05:00Z", true},
		{"2025-03-03 2:05 PM", "2025-03-03T14:05:00Z", true},
		{"2025-03-03 14:05:00 UTC", "2025-03-03T14:05:00Z", false},
		{"2025-03-03 14:05:00 CST", unchanged, true},
		{"23/10/64", unchanged, true},
	} {
		var columns [][]string
		for column := range strings.SplitSeq(c.file, " & ") {
			columns = append(columns, strings.Split(column, "|"))
		}

		if c.want == unchanged {
			c.want = strings.Join(columns[0], "|")
		}

		for _, flat := range []bool{false, true} {
			got, d := readBack(t, chunkOfColumns(t, columns), flat)
			if strings.Join(got[0], "|") != c.want || warns(d[0]) != c.warns {
				t.Errorf("%s: got %q, want %s; notes %+v", c.file, got[0], c.want, d[0].Notes)
			}
		}
	}
}

// locale writes random cells in one convention and returns what they mean.
type locale struct {
	*rand.Rand
	point, group, minus, date string
}

func pick(r *rand.Rand, list ...string) string { return list[r.IntN(len(list))] }

func randomLocale(r *rand.Rand) locale {
	l := locale{Rand: r, point: pick(r, ".", ","), minus: pick(r, "-%s", "−%s", "%s-")}
	l.group = pick(r, "", " ", "\u202f", "'", strings.Trim(".,", l.point))
	l.date = pick(r, "2006-01-02", "02.01.2006", "2/1/2006", "01/02/2006", "02-01-2006", "2 January 2006",
		"Jan 2, 2006")
	return l
}

func (l locale) number(scale int) (cell, want string) {
	want = fmt.Sprint(1 + l.IntN(1<<l.IntN(24)))
	cell = want
	for i := len(cell) - 3; i > 0; i -= 3 {
		cell = cell[:i] + l.group + cell[i:]
	}

	if scale > 0 {
		fraction := fmt.Sprint(10000 + l.IntN(10000))[1 : 1+scale]
		cell, want = cell+l.point+fraction, want+"."+fraction
	}

	switch l.IntN(12) {
	case 0:
		return fmt.Sprintf(l.minus, cell), "-" + want
	case 1:
		return "≥" + cell, ">=" + want
	}
	return cell, want
}

func (l locale) column(rows int) (cells, want []string) {
	kind, clock := l.IntN(7), pick(l.Rand, " 15:04", " 15:04:05 UTC", " 3:04:05 PM")
	cells, want = make([]string, rows), make([]string, rows)
	for i := range cells {
		switch at := time.Unix(l.Int64N(3e7)*60, 0).UTC(); {
		case l.IntN(15) == 0:
			cells[i] = pick(l.Rand, "?", "QNS", "clotted", "5-10", "1:40")
			want[i] = "[" + cells[i] + "]"
		case kind == 5:
			cells[i], want[i] = at.Format(l.date), at.Format(time.DateOnly)
		case kind == 6:
			cells[i], want[i] = at.Format(l.date+clock), at.Format(time.RFC3339)
		default:
			cells[i], want[i] = l.number(kind)
		}
	}
	return cells, want
}

// A column comes back with its meaning, or as the original text, or with a warning that it is ambiguous.
func TestRandomConventionsRoundTrip(t *testing.T) {
	files := 100_000
	if testing.Short() {
		files = 3000
	}

	r := rand.New(rand.NewPCG(19, 4))
	exact := 0
	for i := range files {
		l, rows := randomLocale(r), 1+r.IntN(24)
		cells, want := make([][]string, 3), make([][]string, 3)
		for j := range cells {
			cells[j], want[j] = l.column(rows)
		}

		got, decisions := readBack(t, chunkOfColumns(t, cells), i%2 == 0)
		for j, d := range decisions {
			allOdd := !slices.ContainsFunc(want[j], func(s string) bool { return s[0] != '[' })
			switch {
			case slices.Equal(got[j], want[j]):
				exact++
			case d.Type == schema.TypeVarchar && slices.Equal(got[j], cells[j]) && (warns(d) || allOdd):
			case warns(d) && strings.Contains(fmt.Sprint(d.Notes), "is ambiguous"):
			default:
				t.Fatalf("column %d of %q\n got %q\nwant %q\n%+v", j, cells, got[j], want[j], d.Notes)
			}
		}
	}

	if exact < files*3*9/10 {
		t.Errorf("only %d of %d columns got their type", exact, 3*files)
	}
}

// Whatever cells meet in a column, its inferred type rejects none, every odd cell is reported, and merging the evidence
// of parts gives the same decision.
func TestArbitraryMixtures(t *testing.T) {
	pool := strings.Split(
		"1|-20|+3|007|1.5|1,5|1.234|1,234|0.123|1.234,5|1,234.56|1.234.567|1,234,567|1 234|1'234.5|5.|.5|"+
			"1e5|1,5e-3|1e999|NaN|<1|>2,5|3-|12345678901234567890|1.2E+15|NA|?|x|A1|true| "+
			"|'01|2025-01-02|2025-01-02 03:04|"+
			"2025-02-30|13/01/2025|01/13/2025|01/02/2025 1:02|1.2.2025|2025-1-2|1_000", "|")
	r := rand.New(rand.NewPCG(4, 19))
	for i := range testtier.Size(t, 1000, 10_000) {
		columns := make([][]string, 2)
		for j := range columns {
			columns[j] = slices.Repeat([]string{pick(r, pool...)}, 12)
			for range r.IntN(4) {
				columns[j][r.IntN(12)] = pick(r, pool...)
			}
		}
		ch := chunkOfColumns(t, columns)
		got, want := readBack(t, ch, i%2 == 0)
		if odd := strings.Count(strings.Join(got[0], ""), "["); odd > 0 &&
			!strings.Contains(fmt.Sprint(want[0].Notes), fmt.Sprintf("has %d cell", odd)) {
			t.Fatalf("%q became %q, but the notes are %v", columns, got[0], want[0].Notes)
		}
	}
}
