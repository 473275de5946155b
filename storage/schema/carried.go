package schema

import (
	"slices"
	"strconv"
	"strings"
)

// A copy carries what erasures and opt-outs need to find a person's rows, where its query did not select that. These
// columns are stored like any other, but nobody reads, names or is shown them.
//
// A row that stems from several groups, such as one of two joined tables of totals, may have a patient for each. The
// further patients are in further pairs of columns, which have a number from 2 after these names.
const (
	CarriedSubject = "_carried_subject" // the pseudonym of the identifier under subject.CarriedLabel
	CarriedSource  = "_carried_source"
)

// MaxCarriedPatients limits the pairs of carried columns in one table.
const MaxCarriedPatients = 64

// CarriedNames returns the names of a pair of carried columns. The first pair has the number 1.
func CarriedNames(number int) (identifier, source string) {
	if number == 1 {
		return CarriedSubject, CarriedSource
	}
	suffix := "_" + strconv.Itoa(number)
	return CarriedSubject + suffix, CarriedSource + suffix
}

// IsCarried reports whether the column is one of those.
func (c Column) IsCarried() bool {
	suffix, ok := strings.CutPrefix(c.Name, CarriedSubject)
	if !ok {
		suffix, ok = strings.CutPrefix(c.Name, CarriedSource)
	}
	if !ok || suffix == "" {
		return ok
	}
	number, err := strconv.Atoi(suffix[1:])
	return err == nil && number > 1 && suffix == "_"+strconv.Itoa(number)
}

// Carries reports whether the column with an ID is one of those.
func (t *Table) Carries(column uint32) bool {
	at := t.ColumnByID(column)
	return at >= 0 && t.Columns[at].IsCarried()
}

// OnlyCarries reports whether the table's subject is a carried column. Its users know it as a table without patients.
func (t *Table) OnlyCarries() bool { return t.Carries(t.Subject.Column) }

// ShowsSubject reports whether the table has a subject that is one of its users' columns.
func (t *Table) ShowsSubject() bool { return t.HasSubject() && !t.OnlyCarries() }

// CarriedPatient is one pair of carried columns, by their IDs. Source is 0 if the table lacks that column.
type CarriedPatient struct {
	Identifier, Source uint32
	PerSource          bool // the identifier names a patient only together with the source
}

// CarriedPatients returns the pairs that the table has, in the order of their numbers. They mean nothing in a table
// that has lost its subject.
func (t *Table) CarriedPatients() (all []CarriedPatient) {
	if !t.HasSubject() || !slices.ContainsFunc(t.Columns, Column.IsCarried) {
		return nil
	}
	idOf := func(name string) uint32 {
		if at := t.Column(name); at >= 0 && t.Columns[at].IsCarried() {
			return t.Columns[at].ID
		}
		return 0
	}

	sharesNumbers := t.OnlyCarries() && !t.Subject.PerSource
	for number := 1; number <= MaxCarriedPatients; number++ {
		identifier, source := CarriedNames(number)
		p := CarriedPatient{Identifier: idOf(identifier), Source: idOf(source)}
		p.PerSource = p.Source != 0 && !sharesNumbers
		if p.Identifier != 0 {
			all = append(all, p)
		} else if number > 1 { // a table with a subject of its own may lack the first pair
			break
		}
	}
	return all
}

// FurtherPatients is CarriedPatients without the first pair, which has the same person as the subject.
func (t *Table) FurtherPatients() []CarriedPatient {
	all := t.CarriedPatients()
	if len(all) > 0 && t.Column(CarriedSubject) >= 0 {
		return all[1:]
	}
	return all
}

// WithoutCarried returns the definition as its users know it. Its subject may then name columns that it lacks.
func (t *Table) WithoutCarried() *Table {
	if !slices.ContainsFunc(t.Columns, Column.IsCarried) {
		return t
	}
	out := *t
	out.Columns = slices.DeleteFunc(slices.Clone(t.Columns), Column.IsCarried)
	return &out
}
