package measure

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/conversion"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// MaxRows bounds a mapping table, which is read whole whenever it changes.
const MaxRows = 500_000

// MappingColumns returns the columns of a new mapping table, in the order that NewRow expects.
func MappingColumns() (columns []schema.Column) {
	for _, name := range []string{"source", "test", "unit", "first_period", "last_period", "code", "standard_unit"} {
		columns = append(columns, schema.Column{Name: name, Type: schema.TypeVarchar})
	}
	number := schema.DecimalType(18, 9) // times any value of up to 19 digits, it cannot overflow
	return append(columns, schema.Column{Name: "factor", Type: number}, schema.Column{Name: "offset", Type: number})
}

// DivisorColumn is optional, and added when a row first needs it. Without it, an INSERT that names no columns has nine
// values, and the view need not divide.
func DivisorColumn() schema.Column {
	return schema.Column{Name: "divisor", Type: schema.DecimalType(18, 9)}
}

// Divides reports whether a mapping table has the DivisorColumn.
func Divides(mapping *schema.Table) bool {
	at := mapping.Column(DivisorColumn().Name)
	return at >= 0 && mapping.Columns[at].Type.IsNumeric()
}

// MappingColumnsOf returns MappingColumns, followed by the DivisorColumn if the mapping table has it.
func MappingColumnsOf(mapping *schema.Table) []schema.Column {
	if Divides(mapping) {
		return append(MappingColumns(), DivisorColumn())
	}
	return MappingColumns()
}

// MappingColumnIDs returns the IDs of MappingColumnsOf a table, or why it cannot be a mapping table.
// It may have more columns, such as a comment.
func MappingColumnIDs(t *schema.Table) (ids []uint32, err error) {
	if t.IsAttached() || t.Summary {
		return nil, errs.New(errs.Meaning, "bad-unit-mapping",
			"%q cannot be a mapping table, because its rows come from elsewhere", t.Name)
	}
	for _, want := range MappingColumnsOf(t) {
		i := t.Column(want.Name)
		if i < 0 || want.Type.IsText() && t.Columns[i].Type != want.Type ||
			want.Type.IsNumeric() && !t.Columns[i].Type.IsNumeric() {
			return nil, errs.New(errs.Meaning, "bad-unit-mapping", "mapping table %q needs a column %q of type %s",
				t.Name, want.Name, want.Type)
		}
		ids = append(ids, t.Columns[i].ID)
	}
	return ids, nil
}

// Row is a row of a mapping table. An empty source or period means any, and an empty unit means none.
type Row struct {
	Source, Test, Unit      string
	FirstPeriod, LastPeriod string
	Code, StandardUnit      string
	Factor                  schema.Value
	Divisor                 *schema.Value // nil if it has none
}

// NewRow makes a row of the values of MappingColumnsOf its table.
func NewRow(v []schema.Value) Row {
	r := Row{
		Source: v[0].S, Test: v[1].S, Unit: v[2].S, FirstPeriod: v[3].S, LastPeriod: v[4].S,
		Code: v[5].S, StandardUnit: v[6].S, Factor: v[7],
	}
	if len(v) > 9 && !v[9].Null {
		r.Divisor = new(v[9])
	}
	return r
}

// covers reports whether a period, which is not before the row's first, is not after its last.
func (r *Row) covers(period string) bool {
	return r.LastPeriod == "" || period <= r.LastPeriod+conversion.PeriodEnd
}

func (r *Row) key() string { return fmt.Sprintf("test %q in unit %q", r.Test, r.Unit) }

// flaw returns what is wrong with the row on its own, or "".
func (r *Row) flaw(canonical func(string) string) string {
	switch {
	case r.Test == "":
		return "a row has no test"
	case r.Code == "":
		return r.key() + " has no code"
	case r.Factor.Null && r.Divisor == nil && WithCapitalLiter(r.Unit) != WithCapitalLiter(r.StandardUnit):
		return r.key() + " changes its unit, so it needs a factor or a divisor"
	case !r.Factor.Null && r.Factor.Compare(schema.Value{Type: r.Factor.Type}) <= 0:
		return r.key() + " needs a factor above 0"
	case r.Divisor != nil && r.Divisor.Compare(schema.Value{Type: r.Divisor.Type}) <= 0:
		return r.key() + " needs a divisor above 0"
	}
	for _, p := range []string{r.FirstPeriod, r.LastPeriod} {
		if c := canonical(p); c != p {
			return fmt.Sprintf("%s has the period %q, which must be written %s", r.key(), p, c)
		}
	}
	if !r.covers(r.FirstPeriod) {
		return r.key() + " ends before it begins"
	}
	return ""
}

// Problems lists the rules that the rows of a mapping table break. It sorts the rows. canonical returns the spelling
// under which deliveries have a period.
func Problems(rows []Row, canonical func(period string) string) (problems []error) {
	slices.SortFunc(rows, func(a, b Row) int {
		return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(a.Unit, b.Unit),
			cmp.Compare(a.FirstPeriod, b.FirstPeriod))
	})

	unitOf := map[string]string{} // by code
	var ends overlapFinder
	for i := range rows {
		r := &rows[i]
		if i == 0 || r.Test != rows[i-1].Test || r.Unit != rows[i-1].Unit {
			ends = overlapFinder{bySource: map[string]*Row{}}
		}
		if _, known := unitOf[r.Code]; !known {
			unitOf[r.Code] = r.StandardUnit
		}

		if flaw := r.flaw(canonical); flaw != "" {
			problems = append(problems, errs.New(errs.Meaning, "bad-unit-mapping", "%s", flaw))
		} else if ends.add(r) {
			problems = append(problems, errs.New(errs.Conflict, "mapping-overlap",
				"%s would be mapped twice for the same source and period", r.key()).
				WithHint("give the rows different sources or periods; a row without a source applies to all. "+
					"To send a new version of the whole table, use mode=replace"))
		} else if unitOf[r.Code] != r.StandardUnit {
			problems = append(problems, errs.New(errs.Meaning, "bad-unit-mapping",
				"code %q would have two standard units", r.Code).WithHint("convert to one unit, or use two codes"))
		}
	}
	return problems
}

// overlapFinder takes the rows of one test and unit in the order of their first periods. It keeps those that end last.
type overlapFinder struct {
	bySource map[string]*Row
	overall  *Row
}

// add reports whether r overlaps an earlier row.
func (f *overlapFinder) add(r *Row) bool {
	reaches := func(earlier *Row) bool { return earlier != nil && earlier.covers(r.FirstPeriod) }
	later := func(earlier *Row) *Row {
		if earlier != nil && earlier.covers(r.LastPeriod+conversion.PeriodEnd) { // an empty one becomes the greatest
			return earlier
		}
		return r
	}

	overlaps := reaches(f.bySource[r.Source]) || reaches(f.bySource[""]) || r.Source == "" && reaches(f.overall)
	f.bySource[r.Source], f.overall = later(f.bySource[r.Source]), later(f.overall)
	return overlaps
}
