package node_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/storage/testtier"
)

// reportedResult is a row of the model. A word has no number.
type reportedResult struct {
	id                          int
	source, patient, test, unit string
	sign                        string
	number                      float64
	isWord, hasDigit            bool
	isLater                     bool // it was taken after midnight in the platform's zone, and before that in UTC
}

var doubtedTests = []string{"K", "NA", "CREA", "GLU", "CRP", "EGFR", "HB", "A1C", "CA"}

// drawReported gives GLU two units, CRP and EGFR limits, HB words, and CREA words with digits. The patient OUT, who has
// opted out, has all of those in K. A1C has two units as well, but only one for each patient. CA
// changes its unit at midnight.
func drawReported(r *rand.Rand) (all []reportedResult) {
	units := map[string]string{"K": "mmol/L", "NA": "mmol/L", "CREA": "mg/dL", "GLU": "mg/dL", "CRP": "mg/L", "HB": "g/L"}
	for _, source := range []string{"H1", "H2"} {
		for _, test := range doubtedTests {
			for i := range 5 {
				x := reportedResult{source: source, patient: fmt.Sprint("P", i%3), test: test, unit: units[test]}
				x.number, x.isLater = float64(10+r.IntN(80))/10, i%2 == 1
				switch odd := source == "H2" && i < 2; {
				case test == "GLU" && source == "H2":
					x.unit = "mmol/L"
				case test == "A1C":
					x.unit = []string{"%", "mmol/mol", "%"}[i%3]
				case test == "CA":
					x.unit = map[bool]string{false: "mg/dL", true: "mmol/L"}[x.isLater]
				case test == "CRP" && odd:
					x.sign, x.number = "<", []float64{0.5, 3}[r.IntN(2)]
				case test == "EGFR" && odd:
					x.sign, x.number = ">", []float64{6, 9}[r.IntN(2)]
				case test == "HB" && odd:
					x.isWord = true
				case test == "CREA" && odd:
					x.isWord, x.hasDigit = true, true
				}
				all = append(all, x)
			}
		}
	}
	out := reportedResult{source: "H1", patient: "OUT", test: "K", unit: "mmol/L", number: 4}
	limit, word, other := out, out, out
	limit.sign, word.isWord, other.unit = ">", true, "mEq/L"
	word.hasDigit = true
	all = append(all, limit, word, other)

	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for i := range all {
		all[i].id = i
	}
	return all
}

func seededForDoubts(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 106)) }

// bounds returns the least and the greatest true value.
func (x reportedResult) bounds() (least, greatest float64) {
	least, greatest = x.number, x.number
	switch x.sign {
	case "<":
		least = math.Inf(-1)
	case ">":
		greatest = math.Inf(1)
	}
	return least, greatest
}

func (x reportedResult) label(columns ...string) (text string) {
	for _, c := range columns {
		text += map[string]string{"test": x.test, "unit": x.unit, "_source": x.source, "patient": x.patient}[c] + "/"
	}
	return text
}

func keepReported(rows []reportedResult, keep func(reportedResult) bool) []reportedResult {
	return slices.DeleteFunc(slices.Clone(rows), func(x reportedResult) bool { return !keep(x) })
}

// mixesUnits reports whether numbers that agree in the test and unit, as far as those are among shown, differ in unit.
func mixesUnits(rows []reportedResult, shown []string) bool {
	isOther := func(c string) bool { return c != "test" && c != "unit" }
	return mixesUnitsWithin(rows, slices.DeleteFunc(slices.Clone(shown), isOther)...)
}

// mixesUnitsWithin reports whether numbers that agree in some columns differ in unit.
func mixesUnitsWithin(rows []reportedResult, labels ...string) bool {
	units := map[string]string{}
	for _, x := range keepReported(rows, func(x reportedResult) bool { return !x.isWord }) {
		if unit, seen := units[x.label(labels...)]; seen && unit != x.unit {
			return true
		}
		units[x.label(labels...)] = x.unit
	}
	return false
}

func hasWord(rows []reportedResult) bool {
	return slices.ContainsFunc(rows, func(x reportedResult) bool { return x.isWord })
}

func hasWordWithDigit(rows []reportedResult) bool {
	return slices.ContainsFunc(rows, func(x reportedResult) bool { return x.hasDigit })
}

func hasLimit(rows []reportedResult) bool {
	return slices.ContainsFunc(rows, func(x reportedResult) bool { return x.sign != "" })
}

// dependsOnLimits reports whether some group's aggregate could be another if the true values were known.
func dependsOnLimits(aggregate string, rows []reportedResult, keys []string) bool {
	groups := map[string][2][]float64{}
	for _, x := range keepReported(rows, func(x reportedResult) bool { return !x.isWord }) {
		least, greatest := x.bounds()
		g := groups[x.label(keys...)]
		groups[x.label(keys...)] = [2][]float64{append(g[0], least), append(g[1], greatest)}
	}
	for _, g := range groups {
		slices.Sort(g[0])
		slices.Sort(g[1])
		n := len(g[0])
		ranks := map[string][2]int{"MIN": {0, 0}, "MAX": {n - 1, n - 1}, "MEDIAN": {(n - 1) / 2, n / 2}, "AVG": {0, n - 1}}
		from, to := ranks[aggregate][0], ranks[aggregate][1]+1
		if !slices.Equal(g[0][from:to], g[1][from:to]) {
			return true
		}
	}
	return false
}

// question is a statement, with the model's verdict on it.
type question struct {
	sql string
	// doubtful says whether a figure is wrong. It gets the IDs in the answer of a query without aggregates.
	doubtful func(ids []int) bool
	bare     func(ids []int) bool // whether cells lack their unit, sign or word; it may be nil
	accepts  string               // the doubts that the model does not judge

	picksAnyRows bool // so the verdict holds only for the plan that gave the IDs
}

// questioner draws questions about the rows that somebody sees.
type questioner struct {
	*rand.Rand
	from       string
	rows       []reportedResult
	hasSources bool
}

func (q questioner) oneOf(choices ...string) string { return choices[q.IntN(len(choices))] }

// condition is a WHERE clause, and its meaning.
type condition struct {
	sql      string
	scope    []reportedResult // the rows that pass it, apart from a comparison of the value
	compares func(float64) bool
}

func (q questioner) drawCondition() (c condition) {
	tests := []string{q.oneOf(doubtedTests...)}
	for q.IntN(3) == 0 {
		tests = append(tests, q.oneOf(doubtedTests...))
	}
	c.sql = " WHERE test IN ('" + strings.Join(tests, "', '") + "')"
	c.scope = keepReported(q.rows, func(x reportedResult) bool { return slices.Contains(tests, x.test) })
	if source := q.oneOf("H1", "H2"); q.hasSources && q.IntN(4) == 0 {
		c.sql += " AND _source = '" + source + "'"
		c.scope = keepReported(c.scope, func(x reportedResult) bool { return x.source == source })
	}

	if isLater := q.IntN(2) == 0; q.IntN(3) == 0 {
		c.sql += " AND " + map[bool]string{
			false: q.oneOf("taken < '2025-01-16'", "DATE(taken) = '2025-01-15'"),
			true:  q.oneOf("taken >= '2025-01-16 00:00:00'", "DAY(taken) = 16"),
		}[isLater]
		c.scope = keepReported(c.scope, func(x reportedResult) bool { return x.isLater == isLater })
	}

	switch bound := []float64{0.25, 2.05, 5.05, 9.5}[q.IntN(4)]; q.IntN(6) {
	case 0:
		c.sql, c.compares = fmt.Sprint(c.sql, " AND value > ", bound), func(v float64) bool { return v > bound }
	case 1:
		c.sql, c.compares = fmt.Sprint(c.sql, " AND ", bound, " >= value"), func(v float64) bool { return v <= bound }
	}
	return c
}

func (c condition) kept() []reportedResult {
	return keepReported(c.scope, func(x reportedResult) bool { return c.compares == nil || !x.isWord && c.compares(x.number) })
}

// isDoubtful judges the comparison on some rows, which the answer keeps apart by some columns.
func (c condition) isDoubtful(rows []reportedResult, keys []string) bool {
	return c.compares != nil && (hasWordWithDigit(rows) || mixesUnits(rows, keys) ||
		slices.ContainsFunc(rows, func(x reportedResult) bool {
			least, greatest := x.bounds()
			return c.compares(least) != c.compares(greatest)
		}))
}

func (q questioner) drawListing() question {
	c := q.drawCondition()
	shown := strings.Fields(q.oneOf("value", "value unit", "value test", "value patient", "patient",
		"value unit value__comparator value__text"))
	order, limit := q.oneOf("", " ORDER BY id"), []int{0, 1, 3, 1000}[q.IntN(4)]
	sql := "SELECT id, " + strings.Join(shown, ", ") + " FROM " + q.from + c.sql + order
	if limit > 0 {
		sql += fmt.Sprint(" LIMIT ", limit)
	}

	among := func(ids []int) []reportedResult {
		return keepReported(c.scope, func(x reportedResult) bool { return slices.Contains(ids, x.id) })
	}
	doubtful := func(ids []int) bool {
		if order == "" && limit > 0 && len(ids) == limit { // any rows will do
			return c.isDoubtful(among(ids), nil)
		}
		return c.isDoubtful(c.scope, nil)
	}
	bare := func(ids []int) bool {
		isBare := !slices.Contains(shown, "value__text") && (hasLimit(among(ids)) || hasWord(among(ids)))
		return shown[0] == "value" && (isBare || mixesUnits(among(ids), shown))
	}
	return question{sql: sql, doubtful: doubtful, bare: bare, picksAnyRows: order == "" && limit > 0}
}

func (q questioner) drawSummary() question {
	c, aggregate := q.drawCondition(), q.oneOf("AVG", "MIN", "MAX", "MEDIAN", "COUNT", "FLOOR")
	keys := strings.Fields(q.oneOf("", "", "test", "unit", "test unit", "patient", "test patient"))
	shown := keys
	if c.compares == nil && q.IntN(6) == 0 {
		shown = nil
	}

	item, groups := aggregate+"(value)", keys
	switch aggregate {
	case "COUNT":
		item = "COUNT(*)"
	case "FLOOR":
		item, groups = "FLOOR(value / 2), COUNT(*)", append(slices.Clone(keys), "FLOOR(value / 2)")
	}
	sql := "SELECT " + strings.Join(append(slices.Clone(shown), item), ", ") + " FROM " + q.from + c.sql
	if len(groups) > 0 {
		sql += " GROUP BY " + strings.Join(groups, ", ")
	}
	sql += q.oneOf("", " LIMIT 1000", " ORDER BY 1 DESC LIMIT 1000")

	return question{sql: sql, doubtful: func([]int) bool {
		switch rows := c.kept(); {
		case c.isDoubtful(c.scope, keys):
			return true
		case aggregate == "COUNT":
			return false
		case hasWordWithDigit(rows) || mixesUnits(rows, shown):
			return true
		case aggregate == "FLOOR":
			return hasLimit(rows)
		default:
			return dependsOnLimits(aggregate, rows, keys)
		}
	}}
}

// drawPivot gives each of some tests a column.
func (q questioner) drawPivot() question {
	items, doubtful := []string{"patient"}, false
	for range 2 + q.IntN(2) {
		test, aggregate := q.oneOf(doubtedTests...), q.oneOf("MAX", "MIN", "AVG")
		items = append(items, fmt.Sprintf("%s(CASE WHEN test = '%s' THEN value END)", aggregate, test))
		rows := keepReported(q.rows, func(x reportedResult) bool { return x.test == test })
		keys := []string{"patient"}
		doubtful = doubtful || hasWordWithDigit(rows) || mixesUnits(rows, nil) || dependsOnLimits(aggregate, rows, keys)
	}
	sql := "SELECT " + strings.Join(items, ", ") + " FROM " + q.from + " GROUP BY patient" + q.oneOf("", " LIMIT 11")
	return question{sql: sql, doubtful: func([]int) bool { return doubtful }}
}

// drawRecursion computes a moving average, which takes one result in each round.
func (q questioner) drawRecursion() question {
	test := q.oneOf(doubtedTests...)
	rows := keepReported(q.rows, func(x reportedResult) bool { return x.test == test && !x.isWord })
	sql := "WITH RECURSIVE r AS (SELECT value AS v, ROW_NUMBER() OVER (ORDER BY id) AS i FROM " + q.from +
		" WHERE test = '" + test + "' AND value IS NOT NULL), " +
		"e AS (SELECT i, CAST(v AS DOUBLE) AS z FROM r WHERE i = 1 " +
		"UNION ALL SELECT r.i, 0.1 * r.v + 0.9 * e.z FROM e JOIN r ON r.i = e.i + 1) SELECT MAX(z) FROM e"
	lacksNumber := slices.ContainsFunc(q.rows, func(x reportedResult) bool { return x.test == test && x.hasDigit })
	doubtful := lacksNumber || hasLimit(rows) || mixesUnits(rows, nil)
	return question{sql: sql, doubtful: func([]int) bool { return doubtful }}
}

// withReported loads the rows into a protected table, which the study g and its extract have whole.
func (s site) withReported(rows []reportedResult) site {
	s.sql("CREATE TABLE labs (id INT, patient TEXT, test TEXT, value DECIMAL(9,1), value__comparator TEXT, " +
		"value__text TEXT, unit TEXT, taken TIMESTAMP)")
	s.setZone("Europe/Vienna")
	for _, source := range []string{"H1", "H2"} {
		csv := "id,patient,test,value,unit,taken\n"
		for _, x := range keepReported(rows, func(x reportedResult) bool { return x.source == source }) {
			value := fmt.Sprintf("%s%.1f", x.sign, x.number)
			if x.hasDigit {
				value = "2+"
			} else if x.isWord {
				value = "pending"
			}
			unit := x.unit
			if x.test == "NA" && source == "H2" {
				unit = "mmol/l"
			}
			taken := map[bool]string{false: "2025-01-15T22:30:00Z", true: "2025-01-15T23:30:00Z"}[x.isLater]
			csv += fmt.Sprintf("%d,%s,%s,%s,%s,%s\n", x.id, x.patient, x.test, value, unit, taken)
		}
		s.deliver("labs", source, "2025-01", csv)
	}
	s.standardize(usualColumns).withUsers()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)", "ALTER TABLE labs SET PROTECTED", "CREATE USER dana",
		"GRANT SELECT ON labs TO ana", "GRANT SELECT (id, taken) ON labs TO ana",
		"INSERT INTO opt_outs VALUES (NULL, 'OUT')")
	s.putDocument("labs", "dictionary", `{"open":true}`)
	s.as("dana").apply(study.Spec{
		Purpose: "all", End: "2999-01-01", Members: []string{"dana"},
		Tables: []study.Table{{Name: "labs", Columns: []string{"id", "value", "taken"}}},
	})
	s.must(s.as("sam").approve())
	_, err := s.studies().Keep(s.as("dana").ctx, "g", "paper")
	s.must(err)
	return s
}

// TestRefusalsAgainstAModel requires that, with default settings and by every way in, no wrong figure passes, and at
// most one sound question in a hundred is refused.
// With `make test SEED=2`, it draws other rows and questions.
func TestRefusalsAgainstAModel(t *testing.T) {
	var first uint64
	if given, err := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64); err == nil {
		first = 2 * (given - 1) // the default is 1, and a run takes up to two seeds
	}

	var sound, refused, doubtful int
	asks := map[string]int{}
	for i := range uint64(testtier.Size(t, 1, 2)) {
		seed := first + i
		r := seededForDoubts(seed)
		all := drawReported(r)
		shown := keepReported(all, func(x reportedResult) bool { return x.patient != "OUT" })
		s := openQuietSite(t, nil).withReported(all)
		sam, ana, dana := s.as("sam"), s.as("ana"), s.as("dana").in("g")
		dana.sql("CREATE TABLE study_g.mine AS SELECT * FROM labs__all",
			"CREATE TABLE study_g.again AS SELECT * FROM study_g.extract_paper_labs__all",
			"CREATE VIEW study_g.seen AS SELECT * FROM study_g.again__all")
		sam.sql("CREATE TABLE copied AS SELECT * FROM labs", "CREATE MATERIALIZED VIEW kept AS SELECT *, _source FROM labs")

		for _, reader := range []struct {
			site
			from string
			rows []reportedResult
			ways []wayIn
		}{
			{sam, "labs", all, nil},
			{ana, "labs", shown, nil},
			{ana, "labs_standard", shown, nil},
			{dana, "labs", shown, nil},
			{dana, "study_g.extract_paper_labs", shown, nil},
			{dana, "study_g.mine", shown, nil},
			{dana, "study_g.seen", shown, nil},
			{sam, "copied", nil, nil},
			{sam, "kept", nil, nil},
			{dana, "labs", shown, storingWaysIn},
			{ana, "labs", shown, savedWaysIn(s)},
		} {
			if reader.rows == nil { // whether a steward's copy has the patient who has opted out is not at issue here
				ids := idsIn(reader.sql("SELECT id FROM " + reader.from).rows)
				reader.rows = keepReported(all, func(x reportedResult) bool { return slices.Contains(ids, x.id) })
			}
			q := questioner{r, reader.from, reader.rows, reader.from != "copied"}
			drawers := []func() question{
				q.drawListing, q.drawListing, q.drawSummary, q.drawSummary, q.drawPivot, q.drawRecursion,
				q.drawShape, q.drawShape, q.drawShape, q.drawShape, q.drawShape,
			}
			for range testtier.Size(t, 40, 400) {
				asked := drawers[r.IntN(len(drawers))]()
				sql, way := asked.sql, wayIn{"directly", askDirectly}
				if asked.accepts != "" {
					sql = "/* assay_accept=" + asked.accepts + " */ " + sql
				}
				if len(reader.ways) > 0 && !asked.picksAnyRows {
					way = reader.ways[r.IntN(len(reader.ways))]
				}

				code := way.ask(reader.site, sql)
				if code == "duplicate-column" || code == "bad-name" { // a stored query needs names
					continue
				}
				losesSigns := code == "companions-lost" && strings.HasPrefix(way.name, "into")
				if asks[way.name]++; code != "" && code != "doubtful-answer" && !losesSigns {
					t.Fatalf("%s, %s: %s", way.name, sql, code)
				}

				accepted := reader.accepting().sql(asked.sql)
				ids := idsIn(accepted.rows)
				if asked.bare != nil && asked.bare(ids) && accepted.warnings == "" {
					t.Errorf("seed %d: bare cells have no warning: %s", seed, asked.sql)
				}
				losesUnits := strings.HasPrefix(way.name, "into") && strings.Contains(accepted.warnings, "mixed-units")
				if asked.doubtful(ids) || losesUnits && asked.bare != nil && asked.bare(ids) {
					doubtful++
					if code == "" {
						t.Errorf("seed %d: a wrong figure passes %s: %s", seed, way.name, asked.sql)
					}
				} else if sound++; code != "" {
					refused++
					t.Logf("seed %d: refused %s: %s: %s", seed, way.name, asked.sql, accepted.warnings)
				}
			}
		}
	}
	if len(asks) != 6 {
		t.Errorf("not every way in was taken: %v", asks)
	}
	t.Logf("%d doubtful answers; %d of %d sound ones are refused", doubtful, refused, sound)
	if refused*100 > sound || doubtful*5 < sound || sound*5 < doubtful {
		t.Error("too many are refused, or the questions are too alike")
	}
}

// idsIn returns the whole numbers in the first column of an answer.
func idsIn(rows string) (ids []int) {
	for row := range strings.SplitSeq(rows, " | ") {
		first, _, _ := strings.Cut(row, ",")
		if id, err := strconv.Atoi(first); err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}
