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
	Tables []*schema.Table // of each criterion; the first has all the cohort's patients
	Scope  []string        // further conditions on the rows of all tables

	steps []*step
}

// Compile checks a cohort. It reads no rows.
func (r Reader) Compile(c Cohort) (*Plan, error) {
	if len(c.Criteria) == 0 || len(c.Criteria) > maxCriteria {
		return nil, errBad("a cohort needs 1 to %d criteria", maxCriteria)
	}
	p := &Plan{}
	for i, criterion := range c.Criteria {
		s, err := r.resolve(criterion, i+1)
		if err == nil {
			p.Tables = append(p.Tables, s.table)
			err = cmp.Or(r.CheckSamePeople(p.Tables[0], s.table),
				s.relate(s.After, true, p.steps), s.relate(s.Before, false, p.steps))
		}
		if e := errs.As(err); e != nil {
			e.Detail = fmt.Sprintf("criterion %d: %s", i+1, e.Detail)
		}
		if err != nil {
			return nil, err
		}
		p.steps = append(p.steps, s)
	}
	return p, nil
}

// SQLFor returns the query for a cohort's patients, if they can be looked up in a table.
func (r Reader) SQLFor(c Cohort, table string) (string, error) {
	t, _, unknown := r.Table(table)
	plan, err := r.Compile(c)
	if err := cmp.Or(unknown, err); err != nil {
		return "", err
	}
	return plan.SQL(), cmp.Or(r.CheckReadable(plan), r.CheckSamePeople(plan.Tables[0], t))
}

func (p *Plan) with() string {
	var all []string
	if first := p.steps[0]; first.Without { // it chooses among all patients of its table
		all = append(all, (&step{results: Results{From: first.table.SQLName()}}).definitions(p.Scope))
	}
	for _, s := range p.steps {
		all = append(all, s.definitions(p.Scope))
	}
	return "WITH " + strings.Join(all, ", ") + "\n"
}

// remaining returns the FROM and WHERE of the patients who meet the first n criteria.
func (p *Plan) remaining(n int) string {
	text, rest := "FROM patients_1", p.steps[1:n]
	if p.steps[0].Without {
		text, rest = "FROM patients_0", p.steps[:n]
	}
	keyword := "WHERE"
	for _, s := range rest {
		operator := "IN"
		if s.Without {
			operator = "NOT IN"
		}
		text += fmt.Sprintf("\n%s person %s (SELECT person FROM patients_%d)", keyword, operator, s.number)
		keyword = "  AND"
	}
	return text
}

// SQL returns the query whose column "person" has the _subject of each of the cohort's patients.
func (p *Plan) SQL() string { return p.with() + "SELECT person " + p.remaining(len(p.steps)) }

// CountSQL returns the query whose one row says how many patients remain after each criterion.
func (p *Plan) CountSQL() string {
	var counts []string
	for _, s := range p.steps {
		counts = append(counts, fmt.Sprintf("(SELECT COUNT(*) %s) AS after_%d", p.remaining(s.number), s.number))
	}
	return p.with() + "SELECT " + strings.Join(counts, ",\n")
}

// UnitsSQL returns the query for the tests and units that occur among the tests of a criterion, which counts from 0.
func (p *Plan) UnitsSQL(criterion int) string {
	s := p.steps[criterion]
	chosen := append([]string{schema.QuoteName(s.results.Test) + " IN " + List(s.Tests)}, p.Scope...)
	return fmt.Sprintf("SELECT DISTINCT %s, %s FROM %s WHERE %s ORDER BY 1, 2 LIMIT %d",
		Text(s.results.Test), Text(s.results.Unit), s.results.From, strings.Join(chosen, " AND "), 10*maxValues)
}

// MappedSQL returns a query for the mapped results of a criterion's tests, which warns of those that are not mapped.
func (p *Plan) MappedSQL(criterion int) string {
	s := p.steps[criterion]
	chosen := append([]string{measure.CodeColumn + " IN " + List(s.Tests)}, p.Scope...)
	return "SELECT COUNT(*) FROM " + s.results.From + " WHERE " + strings.Join(chosen, " AND ")
}

// CheckReadable refuses a plan whose criteria would not mean for the reader what they say. It can still be applied for.
func (r Reader) CheckReadable(p *Plan) error {
	for _, s := range p.steps {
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
func (p *Plan) Columns(criterion int) []string { return p.steps[criterion].reads }
