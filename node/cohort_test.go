package node_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/dictionary"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/testtier"
)

// happening is a true result in standard units, or a diagnosis.
type happening struct {
	person, table, code string
	at                  time.Time
	sign                string
	value               int
	born                time.Time
}

func (h happening) day() int {
	year, month, day := h.at.Date()
	return int(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / 86400)
}

// withHistories loads three hospitals with the same patient numbers. H2 pads them, and H3 has a unit of its own.
func (s site) withHistories(r *rand.Rand) (all []happening) {
	const kept = " SUBJECT (patient) PER SOURCE PROTECTED"
	s.sql("CREATE TABLE labs (patient TEXT, taken TIMESTAMP, test TEXT, value DECIMAL(9,1), value__comparator TEXT, "+
		"value__text TEXT, unit TEXT, born DATE)"+kept, "CREATE TABLE diagnoses (patient TEXT, day DATE, icd TEXT)"+kept)
	declared := usualColumns
	declared.TimeZone = "Asia/Tokyo"
	s.standardize(declared)
	s.deliver("labs_mapping", "", "", mappingColumns+",A,u,,,a,u,,\n,A,du,,,a,u,0.1,\n,B,u,,,b,u,,\n,B,du,,,b,u,0.1,\n")

	for _, source := range []string{"H1", "H2", "H3"} {
		files := map[string]string{"labs": "patient,taken,test,value,unit,born\n", "diagnoses": "patient,day,icd\n"}
		for i := range 300 {
			number := r.IntN(25)
			patient := fmt.Sprint("P", number)
			h := happening{person: source + "/" + patient, at: time.Date(2025, 1, 1+r.IntN(28), 0, 0, 0, 0, time.UTC)}
			h.born = time.Date(1959+number%3, 1, 1+number, 0, 0, 0, 0, time.UTC) // all have a birthday in this month
			if source == "H2" && i%2 == 0 {
				patient += " "
			}
			if i%6 == 0 {
				h.table, h.code = "diagnoses", []string{"E10", "E11", "E11.9"}[r.IntN(3)]
				files[h.table] += fmt.Sprintf("%q,%s,%s\n", patient, h.at.Format(time.DateOnly), h.code)
				all = append(all, h)
				continue
			}

			h.table, h.code, h.value = "labs", []string{"a", "b"}[r.IntN(2)], 1+r.IntN(6)
			h.at, h.sign = h.at.Add(time.Duration(r.IntN(24))*time.Hour), []string{"", "", "<", ">", "<=", ">=", "word"}[r.IntN(7)]
			result := fmt.Sprint(h.sign, h.value, map[bool]string{true: "0,du", false: ",u"}[source == "H3"])
			if h.sign == "word" {
				result = "Clotted,u"
			}
			result += "," + h.born.Format(time.DateOnly)
			files[h.table] += fmt.Sprintf("%q,%s,%s,%s\n", patient, h.at.Format(time.DateTime), strings.ToUpper(h.code), result)
			all = append(all, h)
		}
		for table, file := range files {
			s.deliver(table, source, "2025-01", file)
		}
	}
	return all
}

func drawCriterion(r *rand.Rand, earlier []cohort.Criterion) cohort.Criterion {
	c := cohort.Criterion{Table: "labs", Standard: true, Tests: []string{"a", "b"}[r.IntN(2):], Unit: new("u")}
	switch kind := r.IntN(8); kind {
	case 4:
		c.Words = []string{"clotted"}
	case 5:
		c = cohort.Criterion{Table: "diagnoses", Where: []cohort.Condition{{Column: "icd", Values: []string{"E11*"}}}}
	case 6:
		old := cohort.Condition{Column: "born", AgeAt: "taken", Op: "min", Value: "65"}
		c.Where = []cohort.Condition{{Column: "value", Op: "between", Value: "2", To: "4", Or: []cohort.Condition{old}}}
	case 0, 1, 2, 3:
		*[]*json.Number{&c.Above, &c.AtLeast, &c.Below, &c.AtMost}[kind] = json.Number(fmt.Sprint(2 + r.IntN(4)))
	}
	c.Without, c.Times, c.DaysApart = r.IntN(4) == 0, r.IntN(3), max(0, r.IntN(20)-13)
	c.Or = len(earlier) > 0 && r.IntN(3) == 0
	if r.IntN(4) == 0 {
		c.From, c.To = "2025-01-05", "2025-01-20"
	}
	if at := r.IntN(3); at < len(earlier) && !earlier[at].Without {
		tie := &cohort.Relation{Criterion: at + 1, WithinDays: []*int{nil, new(0), new(5)}[r.IntN(3)]}
		*[]**cohort.Relation{&c.After, &c.Before}[r.IntN(2)] = tie
	}
	return c
}

// meets judges a result by the least and the greatest value that it allows.
func (h happening) meets(c cohort.Criterion, chosen [][]happening) bool {
	v := float64(h.value)
	span := map[string][2]float64{
		"": {v, v}, "<": {-99, v - 0.01}, "<=": {-99, v}, ">": {v + 0.01, 99}, ">=": {v, 99}, "word": {-99, 99},
	}[h.sign]
	limit, _ := (c.Above + c.AtLeast + c.Below + c.AtMost).Float64()
	tied := func(tie *cohort.Relation, direction int) bool {
		return tie == nil || slices.ContainsFunc(chosen[tie.Criterion-1], func(o happening) bool {
			return o.person == h.person && h.at.Compare(o.at) == direction &&
				(h.table == o.table || h.day() != o.day()) && // a diagnosis has no time of day
				(tie.WithinDays == nil || direction*(h.day()-o.day()) <= *tie.WithinDays)
		})
	}
	isBetween, isOld := span[0] >= 2 && span[1] <= 4, !h.at.Before(h.born.AddDate(65, 0, 0))
	if c.Table == "labs" && c.Where != nil && !isBetween && !isOld {
		return false
	}
	return h.table == c.Table && (slices.Contains(c.Tests, h.code) || strings.HasPrefix(h.code, "E11")) &&
		(c.Words == nil || h.sign == "word") && (c.From == "" || h.at.Day() >= 5 && h.at.Day() <= 20) &&
		(c.Above == "" || span[0] > limit) && (c.AtLeast == "" || span[0] >= limit) &&
		(c.Below == "" || span[1] < limit) && (c.AtMost == "" || span[1] <= limit) && tied(c.After, 1) && tied(c.Before, -1)
}

// stepOf returns the positions of a criterion and its alternatives.
func stepOf(criteria []cohort.Criterion, at int) []int {
	for criteria[at].Or {
		at--
	}
	step := []int{at}
	for at++; at < len(criteria) && criteria[at].Or; at++ {
		step = append(step, at)
	}
	return step
}

// modelCohort returns the patients, their number after each criterion, and the day and hour of their index events.
func modelCohort(all []happening, of cohort.Cohort) (people []string, remaining []int64, events []string) {
	criteria := of.Criteria
	var chosen [][]happening
	for _, c := range criteria {
		chosen = append(chosen, slices.DeleteFunc(slices.Clone(all), func(h happening) bool { return !h.meets(c, chosen) }))
	}
	qualifying := func(person string, i int) []happening {
		own := slices.DeleteFunc(slices.Clone(chosen[i]), func(h happening) bool { return h.person != person })
		slices.SortFunc(own, func(a, b happening) int { return a.at.Compare(b.at) })
		if len(own) < max(1, criteria[i].Times) || own[len(own)-1].day()-own[0].day() < criteria[i].DaysApart {
			return nil
		}
		return own
	}

	var everybody []string
	for _, h := range all {
		if slices.ContainsFunc(stepOf(criteria, 0), func(i int) bool { return criteria[i].Table == h.table }) {
			everybody = append(everybody, h.person)
		}
	}
	for n := range criteria {
		people = slices.Compact(slices.Sorted(slices.Values(everybody)))
		for at := range n + 1 {
			people = slices.DeleteFunc(people, func(person string) bool {
				meets := func(i int) bool { return criteria[i].Without == (qualifying(person, i) == nil) }
				return !slices.ContainsFunc(stepOf(criteria[:n+1], at), meets)
			})
		}
		remaining = append(remaining, int64(len(people)))
	}
	if of.Index == nil {
		return people, remaining, nil
	}

	step, layout := stepOf(criteria, of.Index.Criterion-1), "02 15"
	if slices.ContainsFunc(step, func(i int) bool { return criteria[i].Table == "diagnoses" }) {
		layout = "02 00"
	}
	for _, person := range people {
		var times []string
		for _, i := range step {
			for _, h := range qualifying(person, i) {
				times = append(times, h.at.Format(layout))
			}
		}
		event := slices.Min(times)
		if of.Index.Last {
			event = slices.Max(times)
		}
		events = append(events, person+","+event)
	}
	return people, remaining, events
}

func TestCohortsEqualTheModel(t *testing.T) {
	s, r := openQuietSite(t, nil).withUsers(), rand.New(rand.NewPCG(75, 1))
	all := s.withHistories(r)
	s.sql("GRANT SELECT ON labs TO ana", "GRANT SELECT (born) ON labs TO ana", "GRANT SELECT ON diagnoses TO ana",
		"GRANT SELECT (day, icd) ON diagnoses TO ana")

	for i := range testtier.Size(t, 9, max(80, testtier.Scaled(300))) {
		var c cohort.Cohort
		for range 1 + r.IntN(4) {
			c.Criteria = append(c.Criteria, drawCriterion(r, c.Criteria))
		}
		if at := r.IntN(len(c.Criteria)); !slices.ContainsFunc(stepOf(c.Criteria, at), func(i int) bool { return c.Criteria[i].Without }) {
			c.Index = &cohort.Index{Criterion: at + 1, Last: r.IntN(2) == 0}
		}
		people, remaining, events := modelCohort(all, c)
		got, err := s.studies().CountCohort(s.as([]string{"ana", "sam"}[i%2]).ctx, c)
		s.must(err)
		if !slices.Equal(got.Remaining, remaining) || len(got.Warnings) > 0 {
			t.Fatalf("%s\n got %v %v\nwant %v", got.SQL, got.Remaining, got.Warnings, remaining)
		}
		s.expect(got.SQL, strings.Join(people, " | "), "")
		if c.Index != nil {
			s.expect("SELECT _person, DATE_FORMAT(_index, '%d %H') FROM ("+got.IndexSQL+") AS c", strings.Join(events, " | "), "")
		}

		if i%8 == 0 || len(c.Criteria) > 1 && c.Criteria[1].Or {
			released, err := s.studies().ReleaseCohort(s.as("sam").ctx, c, fmt.Sprint("count", i))
			s.must(err)
			if n := released.Patients; n == nil && len(people) > 14 || n != nil && max(int(*n)-len(people), len(people)-int(*n)) > 4 {
				t.Errorf("the release of %d patients is far off: %s", len(people), got.SQL)
			}
		}
	}

	local := cohort.Criterion{Table: "labs", Tests: []string{"A"}, Bounds: cohort.Bounds{Above: "3"}}
	_, err := s.studies().CountCohort(s.ctx, cohort.Cohort{Criteria: []cohort.Criterion{local}})
	s.expectCode(err, "bad-cohort")
	local.Unit = new("u")
	got, err := s.studies().CountCohort(s.ctx, cohort.Cohort{Criteria: []cohort.Criterion{local}})
	if !strings.Contains(fmt.Sprint(got.Warnings), `results in "du"`) {
		t.Errorf("another unit goes unheard: %v, %v", got.Warnings, err)
	}
}

func TestStudyOfAlternativesInTwoTables(t *testing.T) {
	s, spec := openSite(t, nil).withStudy("(patient) PER SOURCE")
	s.sql("CREATE TABLE stays (patient TEXT, day DATE, born DATE) SUBJECT (patient) PER SOURCE PROTECTED")
	s.putDocument("stays", "dictionary", `{"open":true}`)
	s.deliver("stays", "H1", "2025-01", "patient,day,born\nP8,2025-01-02,1960-01-02\nP1,2025-01-02,1990-01-01\n")
	s.deliver("stays", "H2", "2025-01", "patient,day,born\nP8,2025-01-02,1960-01-03\n")

	old := cohort.Criterion{Table: "stays", Or: true, Where: []cohort.Condition{{Column: "born", AgeAt: "day", Op: "min", Value: "65"}}}
	spec.Cohort.Criteria = append(spec.Cohort.Criteria, old)
	spec.Tables = []study.Table{{Name: "stays", Columns: []string{"day"}}}
	s.as("dana").apply(spec)
	s.must(s.as("sam").approve())
	s.as("dana").expect("SELECT _source, COUNT(*) FROM stays GROUP BY 1", "H1,2", "")
	s.expect("SHOW TABLES FROM study_g", "", "")

	list := s.node.Catalog().Snapshot().DefinitionsIn("study_g")[0]
	s.erase("P8@H1")
	s.expect("SELECT patient, source FROM "+list.SQLName(), "P1,H1 | P3,H2", "")
}

func TestBadConditionsOfCohorts(t *testing.T) {
	s := openQuietSite(t, nil).withUsers()
	s.withHistories(rand.New(rand.NewPCG(1, 1)))
	s.sql("GRANT SELECT ON labs TO ana", "GRANT SELECT (born) ON labs TO ana",
		"CREATE MASK ON labs (born) TO ana USING NULL")
	for condition, code := range map[string]string{
		`"column":"test","op":"filled","or":[{"column":"patient","op":"is","value":"P1"}]`:      "bad-cohort",
		`"column":"value","op":"min","value":"3"`:                                               "bad-cohort", // in which unit?
		`"column":"value","op":"outside"`:                                                       "bad-cohort",
		`"column":"born","age_at":"taken","op":"min","value":"1 OR 1"`:                          "bad-cohort",
		`"column":"born","age_at":"_index","op":"min","value":"65"`:                             "bad-cohort",
		`"column":"taken","op":"between","value":"2025-01-01"`:                                  "bad-cohort",
		`"column":"test","op":"like","value":"A"`:                                               "bad-cohort",
		`"column":"test","op":"filled","or":[{"column":"taken","age_at":"born","op":"filled"}]`: "access-denied",
	} {
		var c cohort.Cohort
		s.must(json.Unmarshal([]byte(`{"criteria":[{"table":"labs","where":[{`+condition+`}]}]}`), &c))
		_, err := s.studies().CountCohort(s.as("ana").ctx, c)
		s.expectCode(err, code)
	}
}

func TestCohortWarnsOnlyOfCodesThatMayBeItsTest(t *testing.T) {
	s := openQuietSite(t, nil)
	s.withHistories(rand.New(rand.NewPCG(1, 1)))
	expect := func(warns bool) {
		t.Helper()
		c := cohort.Criterion{Table: "labs", Standard: true, Tests: []string{"a"}}
		got, err := s.studies().CountCohort(s.ctx, cohort.Cohort{Criteria: []cohort.Criterion{c}})
		if err != nil || strings.Contains(fmt.Sprint(got.Warnings), "unmapped-results") != warns {
			t.Errorf("got %v, %v", got.Warnings, err)
		}
	}
	const header = "patient,taken,test,value,unit,born\n"
	s.deliver("labs", "H4", "2025-01", header+"P1,,A,1,u,\nP1,,OTHER,1,u,\n")
	expect(false)
	s.deliver("labs", "H4", "2025-02", header+"P1,,RENAMED,1,u,\nP1,,OTHER,1,u,\n")
	expect(true)
}

func TestCohortOfStandardTestsFiltersTheStandardView(t *testing.T) {
	s := openQuietSite(t, nil)
	s.withHistories(rand.New(rand.NewPCG(1, 1)))
	c := cohort.Cohort{Criteria: []cohort.Criterion{{Table: "labs", Standard: true, Tests: []string{"a"}, Times: 2}}}
	count, err := s.studies().CountCohort(s.ctx, c)
	s.must(err)
	_, _, err = cohort.Definitions(s.node.NewAccessStore()).Put(s.ctx, "twice", c, saved.PutOptions{})
	s.must(err)
	s.sql("CREATE VIEW above AS SELECT _subject AS who FROM labs_standard")

	for _, sql := range []string{
		"SELECT COUNT(DISTINCT _subject) FROM labs_standard", "SELECT COUNT(DISTINCT who) FROM above",
	} {
		filters := []planner.Filter{{Column: cohort.FilterColumn, Values: []string{"twice"}}}
		got, err := s.try(planner.Request{SQL: sql, Filters: filters})
		if want := count.Remaining[0]; err != nil || want == 0 || got.rows != fmt.Sprint(want) {
			t.Errorf("%s: got %q, want %d: %v", sql, got.rows, want, err)
		}
	}
}

func TestDictionaryFindsNamesInAList(t *testing.T) {
	s, _ := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	s.sql("CREATE REFERENCE TABLE codes AS SELECT 'GLU' AS code, 'Glucose' AS name", "GRANT SELECT ON labs TO mo")
	s.sql("DELETE FROM labs_mapping")
	finds := func(user string) bool {
		ctx := s.as(user).ctx
		reader := cohort.Reader{Snap: s.node.Catalog().Snapshot(), Rights: s.node.NewAccessStore().Rights(ctx)}
		found := dictionary.Dictionary{Reader: reader, Run: s.node.Engine().Query}.Search(ctx, "labs", "glucose")
		return len(found) == 1 && len(found[0].Tests) == 1
	}
	if !finds("sam") || finds("mo") {
		t.Error("only those who read the list get its names")
	}
	s.putDocument("codes", "dictionary", `{"open":true}`)
	if !finds("mo") {
		t.Error("an open list names the tests for everybody")
	}
}
