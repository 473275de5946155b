package node_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/storage/testtier"
)

// happening is a true result in standard units, or a diagnosis.
type happening struct {
	person, table, code string
	at                  time.Time
	sign                string
	value               int
}

func (h happening) day() int {
	year, month, day := h.at.Date()
	return int(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / 86400)
}

// withHistories loads three hospitals with the same patient numbers. H2 pads them, and H3 has a unit of its own.
func (s site) withHistories(r *rand.Rand) (all []happening) {
	const kept = " SUBJECT (patient) PER SOURCE PROTECTED"
	s.sql("CREATE TABLE labs (patient TEXT, taken TIMESTAMP, test TEXT, value DECIMAL(9,1), value__comparator TEXT, "+
		"value__text TEXT, unit TEXT)"+kept, "CREATE TABLE diagnoses (patient TEXT, day DATE, icd TEXT)"+kept)
	declared := usualColumns
	declared.TimeZone = "Asia/Tokyo"
	s.standardize(declared)
	s.deliver("labs_mapping", "", "", mappingColumns+",A,u,,,a,u,,\n,A,du,,,a,u,0.1,\n,B,u,,,b,u,,\n,B,du,,,b,u,0.1,\n")

	for _, source := range []string{"H1", "H2", "H3"} {
		files := map[string]string{"labs": "patient,taken,test,value,unit\n", "diagnoses": "patient,day,icd\n"}
		for i := range 300 {
			patient := fmt.Sprint("P", r.IntN(25))
			h := happening{person: source + "/" + patient, at: time.Date(2025, 1, 1+r.IntN(28), 0, 0, 0, 0, time.UTC)}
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
	switch kind := r.IntN(7); kind {
	case 4:
		c.Words = []string{"clotted"}
	case 5:
		c = cohort.Criterion{Table: "diagnoses", Where: []cohort.Condition{{Column: "icd", Values: []string{"E11*"}}}}
	case 0, 1, 2, 3:
		*[]*json.Number{&c.Above, &c.AtLeast, &c.Below, &c.AtMost}[kind] = json.Number(fmt.Sprint(2 + r.IntN(4)))
	}
	c.Without, c.Times, c.DaysApart = r.IntN(4) == 0, r.IntN(3), max(0, r.IntN(20)-13)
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
	return h.table == c.Table && (slices.Contains(c.Tests, h.code) || strings.HasPrefix(h.code, "E11")) &&
		(c.Words == nil || h.sign == "word") && (c.From == "" || h.at.Day() >= 5 && h.at.Day() <= 20) &&
		(c.Above == "" || span[0] > limit) && (c.AtLeast == "" || span[0] >= limit) &&
		(c.Below == "" || span[1] < limit) && (c.AtMost == "" || span[1] <= limit) && tied(c.After, 1) && tied(c.Before, -1)
}

func modelCohort(all []happening, criteria []cohort.Criterion) (people []string, remaining []int64) {
	for _, h := range all {
		if h.table == criteria[0].Table && !slices.Contains(people, h.person) {
			people = append(people, h.person)
		}
	}
	var chosen [][]happening
	for _, c := range criteria {
		rows := slices.DeleteFunc(slices.Clone(all), func(h happening) bool { return !h.meets(c, chosen) })
		days := map[string][]int{}
		for _, h := range rows {
			days[h.person] = append(days[h.person], h.day())
		}
		people = slices.DeleteFunc(people, func(person string) bool {
			own := days[person]
			return c.Without == (len(own) >= max(1, c.Times) && slices.Max(own)-slices.Min(own) >= c.DaysApart)
		})
		chosen, remaining = append(chosen, rows), append(remaining, int64(len(people)))
	}
	slices.Sort(people)
	return people, remaining
}

func TestCohortsEqualTheModel(t *testing.T) {
	s, r := openQuietSite(t, nil).withUsers(), rand.New(rand.NewPCG(75, 1))
	all := s.withHistories(r)
	s.sql("GRANT SELECT ON labs TO ana", "GRANT SELECT ON diagnoses TO ana")

	for i := range max(40, testtier.Scaled(300)) {
		var c cohort.Cohort
		for range 1 + r.IntN(4) {
			c.Criteria = append(c.Criteria, drawCriterion(r, c.Criteria))
		}
		people, remaining := modelCohort(all, c.Criteria)
		got, err := s.studies().CountCohort(s.as([]string{"ana", "sam"}[i%2]).ctx, c)
		s.must(err)
		if !slices.Equal(got.Remaining, remaining) || len(got.Warnings) > 0 {
			t.Fatalf("%s\n got %v %v\nwant %v", got.SQL, got.Remaining, got.Warnings, remaining)
		}
		s.expect(got.SQL, strings.Join(people, " | "), "")

		if i%8 == 0 {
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
