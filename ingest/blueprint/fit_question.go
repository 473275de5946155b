package blueprint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// show describes what becomes of each field, and puts a few results into words.
func (f *fitter) show() *receipt.Question {
	q, b := &receipt.Question{Doubts: []string{}}, &Blueprint{}
	add := func(role *string, name string) {
		if *role == "" {
			*role = "\x00" + name // no heading can have it
			b.Columns = append(b.Columns, Column{Heading: *role, Name: *role, Added: true})
		}
	}
	m := &b.Measure

	for _, c := range f.fields {
		h := receipt.Heading{Heading: c.key, Column: c.target, Beside: c.beside, Guess: c.isGuess, Cells: c.Examples()}
		shown := Column{Heading: c.Heading, Name: c.target, Spelled: c.spelled}
		switch role := f.roleOf(c); {
		case c.test != nil:
			h.Heading, h.Test, h.Unit = c.spelled, cmp.Or(c.test.Code, c.spelled), c.test.Unit
			shown.ReadAs, shown.Test = AsTest, &profile.Test{Code: h.Test, Unit: h.Unit, Columns: map[string]string{}}
			add(&m.Test, "test")
			add(&m.Value, "value")
			for heading, column := range c.test.Columns {
				if name := roleName(f.roles.RoleOf(column)); name != "" {
					add(b.heading(name), name)
					shown.Test.Columns[heading] = *b.heading(name)
				}
			}
		case c.beside:
			shown.ReadAs = BesideTest
		case role == meaning.Range:
			shown.Name, shown.ReadAs = "", AsRange
			add(&m.RefLow, "ref_low")
			add(&m.RefHigh, "ref_high")
		case role == meaning.Specimen:
			if s, divides := f.Table.ParseSpecimenTarget(c.target); divides {
				b.Specimen, b.NamesBlood = c.Heading, s.NamesBlood
			}
		case roleName(role) == "":
		case *b.heading(roleName(role)) == "":
			*b.heading(roleName(role)) = c.Heading
		default:
			shown.PartOf = *b.heading(roleName(role))
		}
		q.Headings, b.Columns = append(q.Headings, h), append(b.Columns, shown)
	}
	q.Examples = b.Read(f.Sample).Examples
	return q
}

// roleName returns one of RoleNames, or "".
func roleName(role meaning.Role) string {
	for name, named := range Roles() {
		if named == role {
			return name
		}
	}
	return ""
}

// addDoubts lists all that keeps a fit from being sure.
func (f *fitter) addDoubts(q *receipt.Question, leftOut []*field) {
	doubt := func(format string, headings []string) {
		if len(headings) > 0 {
			q.Doubts = append(q.Doubts, fmt.Sprintf(format, naming.Abridge(headings)))
		}
	}
	isNew := func(c *field) bool {
		return c != nil && (c.basis == byJudge || slices.Contains(leftOut, c) && !c.isEmpty)
	}

	for _, asked := range f.plan.Questions {
		concernsNew := slices.ContainsFunc(asked.Choices, func(h string) bool { return isNew(f.fieldOf(h)) })
		switch role := Roles()[asked.Role]; {
		case asked.Role == "layout":
			if slices.ContainsFunc(f.fields, func(c *field) bool { return c.test != nil && isNew(c) }) {
				q.Doubts = append(q.Doubts, "No column names the test, so each column of results is taken for one.")
			}
		case concernsNew && (role == meaning.Tests || role == meaning.Specimen || f.roles.Heading(role) != ""):
			q.Doubts = append(q.Doubts, fmt.Sprintf("%s It may be: %s.", asked.Text, naming.Abridge(asked.Choices)))
		}
	}

	var guessed, unexplained []string
	for _, c := range f.fields {
		_, isChosen := f.Choices.Roles[roleName(f.roleOf(c))]
		if c.isGuess && !isChosen {
			guessed = append(guessed, c.spelled)
		}
	}
	// A file that only adds a column to the usual ones may be meant to extend the table.
	_, hasMeasure := measure.Of(f.Snapshot, f.Table)
	for _, c := range leftOut {
		isHarmless := c.judged >= 0 && (c.isEmpty || f.plan.Columns[c.judged].Identifies != "" ||
			f.has(byJudge) && hasMeasure && f.plan.judged.IsIncidental(c.judged))
		if !isHarmless && !slices.Contains(f.displaced, c.spelled) {
			unexplained = append(unexplained, c.spelled)
		}
	}
	doubt("These headings do not say what they hold, so their cells have decided: %s.", guessed)
	doubt("These headings have the name of a column, but the cells of another heading suit it better: %s.", f.displaced)
	doubt("The table has no column for these headings, so they are left out: %s.", unexplained)
	f.addMissingRoles(q, hasMeasure)
}

// addMissingRoles asks for the parts of a result that no field fills. Without those that the table declares, an answer
// cannot accept the fit as it is.
func (f *fitter) addMissingRoles(q *receipt.Question, hasMeasure bool) {
	for _, role := range []meaning.Role{meaning.Patient, meaning.Time, meaning.Test, meaning.Value} {
		_, isChosen := f.Choices.Roles[roleName(role)]
		column, isOfWide := f.roles.Heading(role), role == meaning.Test || role == meaning.Value
		if !f.isUnfilled(column) || isChosen || isOfWide && f.isWide() {
			continue
		}
		q.Doubts = append(q.Doubts, "No heading was found for "+roleInWords(role)+".")
		if isOfWide && hasMeasure || isSubject(f.Table, column) {
			q.Open = append(q.Open, roleName(role))
		}
	}
}

func isSubject(t *schema.Table, column string) bool {
	return t.HasSubject() && strings.EqualFold(t.Columns[t.ColumnByID(t.Subject.Column)].Name, column)
}
