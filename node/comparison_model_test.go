package node_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// truth is a value of three-valued logic. AND is the minimum, and OR the maximum.
type truth int

const (
	isFalse truth = iota
	isUnknown
	isTrue
)

func truthOf(holds bool) truth {
	if holds {
		return isTrue
	}
	return isFalse
}

// outcome is what a condition gives for a row, and the least and the most that it could give for the true values.
type outcome struct{ given, least, most truth }

// limited is a result of the model.
type limited struct {
	sign   string
	number float64
	isNull bool

	isLowered bool // the query subtracts from it, so nothing is assumed about its least value
}

func drawLimited(r *rand.Rand) limited {
	sign := []string{"", "", "", "<", "<=", ">", ">="}[r.IntN(7)]
	return limited{sign: sign, number: float64(r.IntN(4)), isNull: r.IntN(10) == 0}
}

func (x limited) String() string {
	if x.isNull {
		return ""
	}
	return fmt.Sprint(x.sign, x.number)
}

// candidates samples the true values, more finely than any threshold is drawn.
func (x limited) candidates() (all []float64) {
	for v := -2.0; v <= 5; v += 0.25 {
		if v < 0 && x.number > 0 && !x.isLowered { // a result below a positive limit is not negative
			continue
		}
		if x.sign == "" && v == x.number || x.sign != "" && holdsFor(x.sign, v, x.number) {
			all = append(all, v)
		}
	}
	return all
}

func holdsFor(op string, a, b float64) bool {
	return map[string]bool{"<": a < b, "<=": a <= b, ">": a > b, ">=": a >= b, "=": a == b, "<=>": a == b, "<>": a != b}[op]
}

// compareLimited gives the outcome that the true values decide, and otherwise that of the bare numbers.
func compareLimited(op string, x, y limited) outcome {
	if x.isNull || y.isNull {
		t := isUnknown
		if op == "<=>" {
			t = truthOf(x.isNull == y.isNull)
		}
		return outcome{t, t, t}
	}

	out := outcome{least: isTrue, most: isFalse}
	for _, a := range x.candidates() {
		for _, b := range y.candidates() {
			t := truthOf(holdsFor(op, a, b))
			out.least, out.most = min(out.least, t), max(out.most, t)
		}
	}
	if out.given = out.least; out.least != out.most {
		out.given = truthOf(holdsFor(op, x.number, y.number))
	}
	return out
}

// limitedRow has the columns v and w.
type limitedRow [2]limited

// predicate is a condition with its meaning.
type predicate struct {
	sql string
	of  func(limitedRow) outcome
}

func (p predicate) not() predicate {
	return predicate{"NOT (" + p.sql + ")", func(row limitedRow) outcome {
		o := p.of(row)
		return outcome{isTrue - o.given, isTrue - o.most, isTrue - o.least}
	}}
}

func (p predicate) and(q predicate) predicate {
	return predicate{"(" + p.sql + ") AND (" + q.sql + ")", func(row limitedRow) outcome {
		a, b := p.of(row), q.of(row)
		return outcome{min(a.given, b.given), min(a.least, b.least), min(a.most, b.most)}
	}}
}

func (p predicate) or(q predicate) predicate {
	return predicate{"(" + p.sql + ") OR (" + q.sql + ")", p.not().and(q.not()).not().of}
}

func drawPredicate(r *rand.Rand, depth int) predicate {
	op := []string{"<", "<=", ">", ">=", "=", "<>", "<=>"}[r.IntN(7)]
	a, b := float64(r.IntN(7))/2, float64(r.IntN(7))/2
	against := func(op string, threshold float64) predicate {
		return predicate{fmt.Sprint("v ", op, " ", threshold), func(row limitedRow) outcome {
			return compareLimited(op, row[0], limited{number: threshold})
		}}
	}

	switch r.IntN(7 + 4*depth) {
	case 0, 1:
		return against(op, a)
	case 2:
		return predicate{fmt.Sprint(2*a-1, " ", op, " 2 * v - 1"), func(row limitedRow) outcome {
			row[0].isLowered = true
			return compareLimited(op, limited{number: a}, row[0])
		}}
	case 3:
		return predicate{fmt.Sprint("v BETWEEN ", a, " AND ", b), against(">=", a).and(against("<=", b)).of}
	case 4:
		return predicate{fmt.Sprint("v IN (", a, ", ", b, ")"), against("=", a).or(against("=", b)).of}
	case 5:
		return predicate{fmt.Sprint("v NOT IN (", a, ", ", b, ")"), against("<>", a).and(against("<>", b)).of}
	case 6:
		return predicate{"v " + op + " w", func(row limitedRow) outcome { return compareLimited(op, row[0], row[1]) }}
	case 7, 11:
		return drawPredicate(r, depth-1).not()
	case 8, 9, 12:
		return drawPredicate(r, depth-1).and(drawPredicate(r, depth-1))
	}
	return drawPredicate(r, depth-1).or(drawPredicate(r, depth-1))
}

// Each of these counts the rows of @ that meet the condition ?.
var conditionShapes = []string{
	"SELECT COUNT(*) FROM @ x WHERE ?",
	"SELECT COUNT_IF(?) FROM @ x",
	"SELECT COUNT(*) FROM (SELECT CASE WHEN ? THEN 'in' ELSE 'out' END AS bin FROM @ x) y WHERE bin = 'in'",
	"SELECT COUNT(*) FROM (SELECT id, v FROM @ x) a JOIN (SELECT id, w FROM @ x) b ON a.id = b.id AND (?)",
	"SELECT COUNT(*) FROM (SELECT id, v FROM @ x) a " +
		"WHERE EXISTS (SELECT 1 FROM (SELECT id, w FROM @ x) b WHERE a.id = b.id AND (?))",
	"SELECT COUNT(*) FROM (SELECT ARG_MAX(a, id) AS v, ARG_MAX(b, id) AS w " +
		"FROM (SELECT id, v AS a, w AS b FROM @ x) y GROUP BY id HAVING ?) z",
}

// TestComparisonsAgainstAModel requires the outcome that the limits decide, and a doubt just where they leave it open.
func TestComparisonsAgainstAModel(t *testing.T) {
	r := rand.New(rand.NewPCG(125, 2))
	s := openQuietSite(t, nil)
	var rows []limitedRow
	for _, table := range [][2]string{{"whole", "INT"}, {"exact", "DECIMAL(9,1)"}, {"inexact", "DOUBLE"}} {
		s.sql(fmt.Sprintf("CREATE TABLE %s (id INT, v %s, v__comparator TEXT, w %[2]s, w__comparator TEXT)",
			table[0], table[1]))
	}
	for source := range 20 { // statistics decide many conditions for segments this small
		csv := "id,v,w\n"
		for range 3 {
			row := limitedRow{drawLimited(r), drawLimited(r)}
			csv += fmt.Sprintf("%d,%s,%s\n", len(rows), row[0], row[1])
			rows = append(rows, row)
		}
		for _, table := range []string{"whole", "exact", "inexact"} {
			s.deliver(table, fmt.Sprint("H", source), "2025-01", csv)
		}
	}

	for range testtier.Size(t, 400, 4000) {
		p, first := drawPredicate(r, r.IntN(3)), r.IntN(len(rows))
		last := min(first+[]int{0, 0, 2, 60}[r.IntN(4)], len(rows)-1)
		count, isOpen := 0, false
		for _, row := range rows[first : last+1] {
			o := p.of(row)
			if o.given == isTrue {
				count++
			}
			isOpen = isOpen || o.most == isTrue && o.least != isTrue
		}

		table := []string{"whole", "exact", "inexact"}[r.IntN(3)]
		from := fmt.Sprintf("(SELECT id, v, w FROM %s WHERE id BETWEEN %d AND %d)", table, first, last)
		sql := strings.NewReplacer("@", from, "?", p.sql).Replace(conditionShapes[r.IntN(len(conditionShapes))])
		// Each column has a doubt of its own, for which a comparison with the other one decides nothing.
		combines := strings.Contains(p.sql, ") AND (") || strings.Contains(p.sql, ") OR (")
		isExact := !combines || !strings.Contains(p.sql, " w")
		for _, debug := range []planner.Debug{{}, {NoRules: true, NoPrune: true, NoMetadata: true, NoCheapTests: true}} {
			got, err := s.try(planner.Request{SQL: sql, Debug: debug, Accept: "limits-as-values"})
			doubts := strings.Contains(got.warnings, "limits-as-values")
			if err != nil || got.rows != fmt.Sprint(count) || doubts != isOpen && (isOpen || isExact) {
				t.Fatalf("%s\non %v\n got %s, %q, %v\nwant %d, open: %t",
					sql, rows[first:last+1], got.rows, got.warnings, err, count, isOpen)
			}
		}
	}
}

// <5 is at least 0, but 3 less than it is not.
func TestALoweredLimitMayBeNegative(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE labs (value DOUBLE, value__comparator TEXT)")
	s.deliver("labs", "H1", "2025-01", "value\n<5\n7\n")

	s.expect("SELECT COUNT(*) FROM labs WHERE value * 2 >= 0", "2", "")
	s.refuses("SELECT COUNT(*) FROM labs WHERE value - 3 > -1", "doubtful-answer")
	s.refuses("SELECT COUNT(*) FROM labs WHERE -3 + value = -1", "doubtful-answer")
	s.refuses("SELECT COUNT(*) FROM (SELECT value - 3 AS d FROM labs) x WHERE 2 * d >= 0", "doubtful-answer")
}
