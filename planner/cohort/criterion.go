package cohort

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// selection is a criterion with its names resolved.
type selection struct {
	Criterion
	number    int
	table     *schema.Table
	hidden    map[uint32]bool
	onlyDays  bool // its times are dates
	usesIndex bool // a condition reads the time of the index event

	declared   measure.Columns
	results    Results
	reads      []string // columns
	conditions []string
	time       string    // as SQL; "" unless something needs it
	zones      [2]string // the statement's and the table's
}

func (r Reader) resolve(c Criterion, number int) (_ *selection, err error) {
	s := &selection{Criterion: c, number: number}
	if s.table, s.hidden, err = r.Table(c.Table); err != nil {
		return nil, err
	}
	t := s.table
	how, masked := r.Rights.Table(t).Masks[t.Subject.Column]
	if !t.ShowsSubject() || s.hidden[t.Subject.Column] ||
		masked && how.Method != access.MaskHash {
		return nil, errBad("table %q does not show you which patient a row is about", t.Name).
			WithHint("a steward can name that column with ALTER TABLE ... SET SUBJECT")
	}
	if c.Times < 0 || c.DaysApart < 0 || len(c.Tests)+len(c.Words)+len(c.Where) > maxValues {
		return nil, errBad("times and days_apart cannot be negative, and a list may have %d values", maxValues)
	}

	zone, err := measure.ZoneOf(r.Snap, t)
	if err != nil {
		return nil, err
	}
	s.zones = [2]string{cmp.Or(r.Zone, "UTC"), cmp.Or(zone, "UTC")}
	declared, _ := measure.Of(r.Snap, t)
	s.declared = declared
	s.Time, s.results.From = cmp.Or(c.Time, declared.Time, onlyTime(t, s.hidden)), t.SQLName()
	if c.comparesResults() {
		s.reads = []string{declared.Test, declared.Value, declared.Unit}
		if s.results, err = r.results(t, s.hidden, c.Standard); err != nil {
			return nil, err
		}
	}
	return s, cmp.Or(s.addResults(), s.addConditions(), s.addDays())
}

func (s *selection) require(format string, args ...any) {
	s.conditions = append(s.conditions, fmt.Sprintf(format, args...))
}

// checkComparable refuses to compare results with a number unless they are of chosen tests, and in one unit.
func (s *selection) checkComparable() error {
	switch {
	case len(s.Tests) == 0 || len(s.Words) > 0:
		return errBad("a bound needs tests, and cannot be combined with words")
	case s.Unit == nil && s.results.Unit != "":
		return errBad("a bound needs its unit").WithHint(`the dictionary lists each test's units; "" stands for none`)
	}
	return nil
}

func (s *selection) addResults() error {
	if len(s.Tests) > 0 {
		s.require("%s IN %s", schema.QuoteName(s.results.Test), List(s.Tests))
	}
	switch {
	case s.Unit == nil:
	case *s.Unit == "" || s.results.Unit == "":
		s.require("%s = %s", Text(s.results.Unit), schema.QuoteText(*s.Unit))
	default:
		s.require("%s = %s", schema.QuoteName(s.results.Unit), schema.QuoteText(*s.Unit))
	}

	value, sign := schema.QuoteName(s.results.Value), schema.QuoteName(schema.ComparatorRole.Name(s.results.Value))
	result := operand{value, schema.TypeDouble, sign}
	for _, bound := range []struct {
		op    string
		limit json.Number
	}{{"above", s.Above}, {"min", s.AtLeast}, {"below", s.Below}, {"max", s.AtMost}} {
		if bound.limit == "" {
			continue
		}
		condition, err := result.compare(bound.op, bound.limit.String())
		if err := cmp.Or(s.checkComparable(), err); err != nil {
			return err
		}
		s.require("%s", condition)
	}
	if len(s.Words) > 0 {
		s.require("LOWER(TRIM(AS_REPORTED(%s))) IN %s", value, strings.ToLower(List(s.Words)))
	}
	return nil
}

func (s *selection) column(name string) (schema.Column, error) {
	for _, c := range slices.Concat(s.table.WithoutCarried().Columns, schema.VirtualColumns()) {
		if strings.EqualFold(c.Name, name) && !s.hidden[c.ID] {
			s.reads = append(s.reads, c.Name)
			return c, nil
		}
	}
	return schema.Column{}, errBad("table %q has no column %.130q", s.table.Name, name)
}

func (s *selection) timeColumn(name string) (schema.Column, error) {
	c, err := s.column(name)
	if err == nil && !c.Type.IsTemporal() {
		return c, errBad("column %q has no dates or times", c.Name)
	}
	return c, err
}

// localTime returns the SQL of a column of dates or times. Days are those of the table's zone.
func (s *selection) localTime(c schema.Column) string {
	sql := "r." + schema.QuoteName(c.Name)
	if c.Type.Kind != schema.Timestamp || s.zones[0] == s.zones[1] {
		return sql
	}
	return fmt.Sprintf("CONVERT_TZ(%s, %s, %s)", sql, schema.QuoteText(s.zones[0]), schema.QuoteText(s.zones[1]))
}

func (s *selection) needTime() error {
	if s.Time == "" {
		return errBad("table %q does not say which column has the time of a row", s.table.Name).
			WithHint(`name it as "time"`)
	}
	c, err := s.timeColumn(s.Time)
	s.time, s.onlyDays = s.localTime(c), c.Type.Kind == schema.Date
	return err
}

func (s *selection) addDays() error {
	if s.From+s.To == "" && s.DaysApart == 0 {
		return nil
	}
	if err := s.needTime(); err != nil {
		return err
	}
	for i, text := range []string{s.From, s.To} {
		day, err := time.Parse(time.DateOnly, text)
		switch {
		case text == "":
		case err != nil || text < s.From:
			return errBad("from and to must be days such as 2025-01-31, in order")
		default:
			s.require("%s %s '%s'", s.time, []string{">=", "<"}[i], day.AddDate(0, 0, i).Format(time.DateOnly))
		}
	}
	return nil
}

// relate adds a relation, which may be nil, to one of the earlier criteria.
func (s *selection) relate(to *Relation, after bool, earlier []*selection) error {
	if to == nil {
		return nil
	}
	if to.Criterion < 1 || to.Criterion > len(earlier) || earlier[to.Criterion-1].Without {
		return errBad("after and before must name an earlier criterion that patients have")
	}
	if err := cmp.Or(s.needTime(), earlier[to.Criterion-1].needTime()); err != nil {
		return err
	}

	first, second := s.time, "other.taken"
	if after {
		first, second = second, first
	}
	if s.onlyDays != earlier[to.Criterion-1].onlyDays { // a date is not midnight
		first, second = "DATE("+first+")", "DATE("+second+")"
	}
	near := ""
	if to.WithinDays != nil {
		if *to.WithinDays < 0 {
			return errBad("within_days cannot be negative")
		}
		near = fmt.Sprintf(" AND DATEDIFF(%s, %s) <= %d", second, first, *to.WithinDays)
	}
	s.require("EXISTS (SELECT 1 FROM rows_%d AS other WHERE other.person = r._subject\n      AND %s < %s%s)",
		to.Criterion, first, second, near)
	return nil
}

// definitions returns the selection's rows and its patients, for a WITH.
func (s *selection) definitions(scope []string) string {
	columns := "_subject AS person"
	if s.time != "" {
		columns += ", " + s.time + " AS taken"
	}
	var having []string
	if s.Times > 1 {
		having = append(having, fmt.Sprintf("COUNT(*) >= %d", s.Times))
	}
	if s.DaysApart > 0 {
		having = append(having, fmt.Sprintf("DATEDIFF(MAX(taken), MIN(taken)) >= %d", s.DaysApart))
	}
	from := s.results.From + " AS r"
	if s.usesIndex {
		from += " JOIN index_events AS events ON events._person = r._subject"
	}
	enough := ""
	if len(having) > 0 {
		enough = "\n  HAVING " + strings.Join(having, " AND ")
	}
	return fmt.Sprintf("rows_%d AS (\n  SELECT %s FROM %s\n  WHERE %s\n), patients_%[1]d AS (\n"+
		"  SELECT person FROM rows_%[1]d GROUP BY person%[5]s\n)", s.number, columns, from,
		strings.Join(slices.Concat(s.conditions, scope, []string{"_subject IS NOT NULL"}), "\n    AND "), enough)
}
