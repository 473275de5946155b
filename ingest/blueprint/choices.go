package blueprint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/storage/errs"
)

// Choices is what a person has decided about a sample, with flags or with parameters. The rest is proposed.
type Choices struct {
	Roles  map[string]string // headings by the names of RoleNames; "" says that no column has the role
	Layout string            // LongLayout, WideLayout or ""

	Key           *[]string
	WithdrawnWhen *string // COLUMN=VALUE,VALUE
	TimeZone      *string
	Keep, Omit    []string // headings

	Unprotected, SharedNumbers bool
}

// RoleNames lists the roles that a person can choose, in the order in which they are shown. The last names any
// number of further tests in a wide file, with | between them.
func RoleNames() []string {
	return []string{"patient", "time", "test", "name", "value", "unit", "ref_low", "ref_high", "specimen", "tests"}
}

// heading returns the member of the blueprint that has the heading for one of RoleNames.
func (b *Blueprint) heading(role string) *string {
	m := &b.Measure
	return map[string]*string{
		"patient": &b.Patient, "time": &m.Time, "test": &m.Test, "name": &m.Name, "value": &m.Value, "unit": &m.Unit,
		"ref_low": &m.RefLow, "ref_high": &m.RefHigh, "specimen": &b.Specimen,
		"tests": new(string), // Column.ReadAs says which they are
	}[role]
}

// Propose returns the blueprint of a sample under the choices. Its Questions are those that they leave open.
func (c Choices) Propose(sample *infer.Sniffed) (*Blueprint, error) {
	if !slices.Contains([]string{"", LongLayout, WideLayout}, c.Layout) {
		return nil, errs.New(errs.Invalid, "bad-parameter", "the layout is long or wide, not %.40q", c.Layout)
	}
	chosen := map[meaning.Role]string{}
	for role, heading := range c.Roles {
		chosen[Roles()[role]] = heading
	}
	b := Propose(sample, chosen, c.Layout)
	b.Questions = slices.DeleteFunc(b.Questions, func(q Question) bool {
		_, isAnswered := c.Roles[q.Role]
		return isAnswered || q.Role == "patient" && c.Unprotected
	})
	b.Unprotected, b.SharedNumbers = c.Unprotected, c.SharedNumbers

	if c.Unprotected && !meaning.Names(b.Patient, meaning.Patient) { // only its values had suggested it
		b.Patient = ""
	}

	for heading := range strings.SplitSeq(c.Roles["tests"], "|") {
		if column := b.Column(strings.TrimSpace(heading)); heading != "" && (column == nil || column.ReadAs != AsTest) {
			return nil, errs.New(errs.Invalid, "bad-parameter",
				"%q is no column of a sample with a column for each test", heading)
		}
	}
	var needed []string
	for role, heading := range c.Roles {
		if added := b.Column(*b.heading(role)); heading == "" && added != nil && added.Added {
			continue // no column of a wide file names the test, but the table has one
		}
		if *b.heading(role) = heading; role != "tests" {
			needed = append(needed, heading)
		}
	}
	if c.Key != nil {
		b.Key, needed = *c.Key, append(needed, *c.Key...)
	}
	if c.TimeZone != nil {
		b.Measure.TimeZone = *c.TimeZone
	}
	for _, heading := range needed {
		if column := b.Column(heading); column != nil { // Resolve refuses the others
			column.Keep()
		}
	}

	if c.WithdrawnWhen != nil {
		column, values, _ := strings.Cut(*c.WithdrawnWhen, "=")
		if column != "" && len(b.Key) == 0 {
			return nil, errs.New(errs.Invalid, "bad-parameter", "only results with a key can be withdrawn").
				WithHint("name the key too")
		}
		b.Withdrawn = &Withdrawn{Column: column, Values: strings.Split(values, ",")}
	}
	for _, heading := range slices.Concat(c.Keep, c.Omit) {
		column := b.Column(heading)
		if column == nil {
			return nil, errs.New(errs.Invalid, "bad-parameter", "the sample has no column %q", heading)
		}
		column.Keep()
		if slices.Contains(c.Omit, heading) {
			column.Name = ""
		}
	}
	b.DropUnfilled()
	b.LeaveRoom()
	return b, nil
}

// Clone returns a copy that Resolve can change without changing b.
func (b *Blueprint) Clone() *Blueprint {
	clone := *b
	clone.Columns, clone.Key = slices.Clone(b.Columns), slices.Clone(b.Key)
	if b.Withdrawn != nil {
		clone.Withdrawn = new(*b.Withdrawn)
	}
	return &clone
}

// Describe says in words what becomes of a column of the sample.
func (b *Blueprint) Describe(c Column) string {
	is := func(heading string) bool { return strings.EqualFold(heading, c.Heading) }
	var roles []string
	for _, role := range RoleNames() {
		if is(*b.heading(role)) {
			roles = append(roles, strings.ReplaceAll(role, "_", "-"))
		}
	}
	if slices.ContainsFunc(b.Key, is) {
		roles = append(roles, "key")
	}

	switch w := b.Withdrawn; {
	case c.ReadAs == AsRange:
		roles = append(roles, "fills ref-low and ref-high")
	case c.ReadAs == AsTest:
		roles = append(roles, strings.TrimSuffix("results of the test "+c.Test.Code+" in "+c.Test.Unit, " in "))
	case c.ReadAs == BesideTest:
		roles = append(roles, "belongs to a test")
	case c.Added:
		roles = append(roles, "added")
	case c.Name == "":
		roles = append(roles, strings.TrimSuffix("left out: "+cmp.Or(c.Identifies, c.NoTest), ": "))
	case c.PartOf != "":
		roles = append(roles, "part of "+c.PartOf)
	case w != nil && is(w.Column) && len(b.Key) > 0:
		roles = append(roles, "withdrawn when "+strings.Join(w.Values, ", "))
	case c.NoTest != "" && len(roles) == 0:
		roles = append(roles, "no test: "+c.NoTest)
	}
	if c.Guess && len(roles) > 0 {
		roles = append(roles, "a guess from values like "+strings.Join(c.Examples, " | "))
	}
	return strings.Join(roles, ", ")
}
