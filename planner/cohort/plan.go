package cohort

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Plan is a checked cohort.
type Plan struct {
	Tables []*schema.Table // of each criterion
	Scope  []string        // further conditions on the rows of all tables

	criteria    []*selection
	index       []*selection // the step that has the index events, if any
	indexIsLast bool
}

// Compile checks a cohort. It reads no rows.
func (r Reader) Compile(c Cohort) (*Plan, error) {
	if len(c.Criteria) == 0 || len(c.Criteria) > maxCriteria {
		return nil, errBad("a cohort needs 1 to %d criteria", maxCriteria)
	}
	if c.Criteria[0].Or {
		return nil, errBad("the first criterion cannot be an alternative")
	}
	p := &Plan{}
	for i, criterion := range c.Criteria {
		s, err := r.resolve(criterion, i+1)
		if err == nil {
			p.Tables = append(p.Tables, s.table)
			err = cmp.Or(r.CheckSamePeople(p.Tables[0], s.table),
				s.relate(s.After, true, p.criteria), s.relate(s.Before, false, p.criteria))
		}
		if e := errs.As(err); e != nil {
			e.Detail = fmt.Sprintf("criterion %d: %s", i+1, e.Detail)
		}
		if err != nil {
			return nil, err
		}
		p.criteria = append(p.criteria, s)
	}
	return p, p.chooseIndex(c.Index)
}

// Queries is the SQL from which a client builds its own questions about a cohort. It is for statements in UTC.
type Queries struct {
	SQL    string `json:"sql,omitempty"`     // see Plan.SQL
	AllSQL string `json:"all_sql,omitempty"` // counts the patients among whom the first step chooses

	// IndexSQL has the columns _person and _index, which is a DATE or the TIMESTAMP on the clock of its table's zone.
	IndexSQL  string `json:"index_sql,omitempty"`
	IndexType string `json:"index_type,omitempty"`
}

// QueriesFor returns the queries for a cohort's patients, if they can be looked up in a table.
func (r Reader) QueriesFor(c Cohort, table string) (Queries, error) {
	t, _, unknown := r.Table(table)
	plan, err := r.Compile(c)
	if err := cmp.Or(unknown, err); err != nil {
		return Queries{}, err
	}
	return plan.Queries(), cmp.Or(r.CheckReadable(plan), r.CheckSamePeople(plan.Tables[0], t))
}

// Queries returns the SQL of the plan.
func (p *Plan) Queries() Queries {
	q := Queries{SQL: p.SQL(), AllSQL: "SELECT COUNT(DISTINCT person) FROM (" + p.population() + ") AS everybody"}
	if p.index != nil {
		q.IndexSQL, q.IndexType = p.indexSQL(), p.indexType().String()
	}
	return q
}

// stepsOf groups each criterion with the alternatives that follow it.
func stepsOf(criteria []*selection) (steps [][]*selection) {
	for _, s := range criteria {
		if !s.Or {
			steps = append(steps, nil)
		}
		steps[len(steps)-1] = append(steps[len(steps)-1], s)
	}
	return steps
}

func excludes(s *selection) bool { return s.Without }

// BaseTables returns the tables of the first step, which together have all the cohort's patients.
func (p *Plan) BaseTables() (tables []*schema.Table) {
	for _, s := range stepsOf(p.criteria)[0] {
		if !slices.ContainsFunc(tables, func(t *schema.Table) bool { return t.ID == s.table.ID }) {
			tables = append(tables, s.table)
		}
	}
	return tables
}

// population returns the query for the patient of each row of the base tables.
func (p *Plan) population() string {
	conditions := strings.Join(append([]string{"_subject IS NOT NULL"}, p.Scope...), " AND ")
	var all []string
	for _, t := range p.BaseTables() {
		all = append(all, "SELECT _subject AS person FROM "+t.SQLName()+" WHERE "+conditions)
	}
	return strings.Join(all, " UNION ALL ")
}

func (p *Plan) with() string {
	var all []string
	for _, s := range p.criteria {
		all = append(all, s.definitions(p.Scope))
		if p.index != nil && s == p.index[len(p.index)-1] {
			all = append(all, p.indexDefinition())
		}
	}
	return "WITH " + strings.Join(all, ", ") + "\n"
}

// patientsOf returns the query for the patients who have the rows of any of some criteria. It may repeat them.
func patientsOf(criteria ...*selection) string {
	var all []string
	for _, s := range criteria {
		all = append(all, fmt.Sprintf("SELECT person FROM patients_%d", s.number))
	}
	return strings.Join(all, " UNION ALL ")
}

// passes returns the condition for the patients who meet a criterion of a step.
func passes(step []*selection) string {
	var terms []string
	if included := slices.DeleteFunc(slices.Clone(step), excludes); len(included) > 0 {
		terms = append(terms, "person IN ("+patientsOf(included...)+")")
	}
	for _, s := range step {
		if s.Without {
			terms = append(terms, "person NOT IN ("+patientsOf(s)+")")
		}
	}
	if len(terms) == 1 {
		return terms[0]
	}
	return "(" + strings.Join(terms, " OR ") + ")"
}

// remaining returns the FROM and WHERE of the patients who meet the first n criteria.
func (p *Plan) remaining(n int) string {
	distinct := func(query string) string {
		return "FROM (SELECT person FROM (" + query + ") AS found GROUP BY person) AS candidates"
	}
	steps := stepsOf(p.criteria[:n])
	text, rest := "FROM patients_1", steps[1:]
	if slices.ContainsFunc(steps[0], excludes) {
		text, rest = distinct(p.population()), steps
	} else if len(steps[0]) > 1 {
		text = distinct(patientsOf(steps[0]...))
	}

	keyword := "WHERE"
	for _, step := range rest {
		text += "\n" + keyword + " " + passes(step)
		keyword = "  AND"
	}
	return text
}

// SQL returns the query whose column "person" has the _subject of each of the cohort's patients.
func (p *Plan) SQL() string { return p.with() + "SELECT person " + p.remaining(len(p.criteria)) }

// UnitsSQL returns the query for the tests and units that occur among the tests of a criterion, which counts from 0.
func (p *Plan) UnitsSQL(criterion int) string {
	s := p.criteria[criterion]
	chosen := append([]string{schema.QuoteName(s.results.Test) + " IN " + List(s.Tests)}, p.Scope...)
	return fmt.Sprintf("SELECT DISTINCT %s, %s FROM %s WHERE %s ORDER BY 1, 2 LIMIT %d",
		Text(s.results.Test), Text(s.results.Unit), s.results.From, strings.Join(chosen, " AND "), 10*maxValues)
}

// UnmappedSQL returns a query that has a row if a hospital may have sent a criterion's standard tests under a code that
// is not mapped. A code that a hospital sends beside those tests is taken to be another test. One that it sends only
// before them, after them or without them may be their local code.
func (p *Plan) UnmappedSQL(criterion int) string {
	s := p.criteria[criterion]
	periods := func(condition, keys string) string {
		return fmt.Sprintf("SELECT _source AS source, MIN(_period) AS first, MAX(_period) AS last FROM %s WHERE %s "+
			"GROUP BY %s", s.results.From, strings.Join(append([]string{condition}, p.Scope...), " AND "), keys)
	}
	mapped := periods(measure.CodeColumn+" IN "+List(s.Tests), "_source")
	unknown := periods(measure.CodeColumn+" IS NULL AND "+measure.LikelyColumn+" IS NULL",
		"_source, "+measure.BestCodeColumn)
	return fmt.Sprintf(`WITH mapped AS (%s) SELECT 1 FROM (%s) AS u LEFT JOIN mapped AS m ON m.source = u.source
WHERE (m.source IS NULL OR u.first > m.last OR u.last < m.first) AND EXISTS (SELECT 1 FROM mapped) LIMIT 1`,
		mapped, unknown)
}

// CheckReadable refuses a plan whose criteria would not mean for the reader what they say. It can still be applied for.
func (r Reader) CheckReadable(p *Plan) error {
	for _, s := range p.criteria {
		t, view := s.table, r.Rights.Table(s.table)
		denied := func(format string, args ...any) error {
			return errs.New(errs.Denied, "access-denied", format, args...).
				WithHint("apply for a study with this cohort; a steward can then return its count")
		}
		if !view.Readable {
			return denied("you may read no rows of %q", t.Name)
		}
		for _, c := range slices.Concat(t.Columns, schema.VirtualColumns()) {
			if _, masked := view.Masks[c.ID]; (masked || view.Hidden[c.ID]) && slices.Contains(s.reads, c.Name) {
				return denied("criterion %d needs column %q, which you do not read in clear", s.number, c.Name)
			}
		}
		if own, _ := r.Results(t); s.results.Standard && !own.Standard {
			return errs.New(errs.Denied, "access-denied", "you may not read the standard values of %q", t.Name).
				WithHint("use the delivered codes, or have a steward grant its mapping or approve your study again")
		}
	}
	return nil
}

// Columns names what a criterion, which counts from 0, reads of its table.
func (p *Plan) Columns(criterion int) []string { return p.criteria[criterion].reads }
