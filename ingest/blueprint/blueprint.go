package blueprint

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// SampleBytes is how much of a text file a proposal looks at.
const SampleBytes = 32 << 20

// Blueprint is all that is decided when a table is set up. It refers to columns by their headings. What it leaves
// unsaid is the safe choice.
type Blueprint struct {
	Columns []Column        `json:"columns"`
	Patient string          `json:"patient,omitempty"`
	Key     []string        `json:"key,omitempty"` // tells one result of a hospital from its others
	Measure measure.Columns `json:"measure,omitzero"`
	Monthly string          `json:"partition_by_month,omitempty"`

	Specimen   string `json:"specimen,omitempty"`    // a part of each test's identity, as in "Creatinine (Urine)"
	NamesBlood bool   `json:"names_blood,omitempty"` // so do serum, plasma and blood

	Withdrawn *Withdrawn `json:"withdrawn,omitempty"` // applies only with a key

	Questions []Question `json:"questions,omitempty"` // what a proposal could not decide

	// These make the table take its own sample.
	KeepWords     bool `json:"keep_words,omitempty"`     // odd_cells=keep: few of the results are numbers
	CutSubseconds bool `json:"cut_subseconds,omitempty"` // subseconds=cut

	Reference      bool `json:"reference,omitempty"`              // it is a list, and takes no hospital's files
	SharedNumbers  bool `json:"shared_patient_numbers,omitempty"` // a patient has one number at all hospitals
	Unprotected    bool `json:"unprotected,omitempty"`            // the table is not about patients
	RejectOddCells bool `json:"reject_odd_cells,omitempty"`       // only columns with OddCells accept them

	SetsPlatform bool `json:"-"` // its author may change the platform's settings

	judged *meaning.Assignment // of a proposal's columns
}

// Column is one of the sample file.
type Column struct {
	Heading  string      `json:"heading"`
	Name     string      `json:"name"` // in the table; empty leaves it out
	Type     schema.Type `json:"type"`
	Unit     string      `json:"unit,omitempty"`
	OddCells bool        `json:"odd_cells,omitempty"` // it has companions for <0.5 and pending from the start
	PartOf   string      `json:"part_of,omitempty"`   // the heading whose time of day, sign or further results it holds

	// A column without a name may fill others, which the file lacks.
	ReadAs  Use           `json:"read_as,omitempty"`
	Test    *profile.Test `json:"test,omitempty"`    // for AsTest
	Spelled string        `json:"spelled,omitempty"` // the heading as the file has it, for AsTest and BesideTest
	Added   bool          `json:"added,omitempty"`   // the file has no such heading

	// These only explain a proposal.
	Guess      bool     `json:"guess,omitempty"`      // its heading does not prove its role
	Examples   []string `json:"examples,omitempty"`   // of a guess
	Identifies string   `json:"identifies,omitempty"` // why it is left out
	NoTest     string   `json:"no_test,omitempty"`    // in a file with a column for each test, why it is none
}

// Use says what becomes of the cells of a column that the table does not get.
type Use string

// The uses of a column.
const (
	AsRange    Use = "range"       // they fill both limits
	AsTest     Use = "test"        // each is one result
	BesideTest Use = "beside_test" // each is the unit or a limit of such a result
)

// Keep makes it a column of its own, as a person has decided.
func (c *Column) Keep() {
	*c = Column{Heading: c.Heading, Name: c.Heading, Type: c.Type, Unit: c.Unit, OddCells: c.OddCells, Added: c.Added}
}

// Withdrawn names the values of a status that withdraw a result.
type Withdrawn struct {
	Column string   `json:"column"`
	Values []string `json:"values"`
}

// roles returns the members that refer to a column.
func (b *Blueprint) roles() []*string {
	m := &b.Measure
	roles := []*string{&b.Patient, &b.Monthly, &m.Test, &m.Name, &m.Time, &m.Value, &m.Unit, &m.RefLow, &m.RefHigh}
	for i := range b.Key {
		roles = append(roles, &b.Key[i])
	}
	if b.Withdrawn != nil {
		roles = append(roles, &b.Withdrawn.Column)
	}
	return roles
}

func (b *Blueprint) hasRole(heading string) bool {
	return slices.ContainsFunc(b.roles(), func(role *string) bool { return strings.EqualFold(*role, heading) })
}

// Column returns the one with a heading, or nil.
func (b *Blueprint) Column(heading string) *Column {
	for i := range b.Columns {
		if heading != "" && strings.EqualFold(b.Columns[i].Heading, heading) {
			return &b.Columns[i]
		}
	}
	for i := range b.Columns { // a load respells "K (mmol/L)"
		if heading != "" && dialect.SameName(b.Columns[i].Heading, heading) {
			return &b.Columns[i]
		}
	}
	return nil
}

// SpecimenTarget returns what a mapping names for the heading Specimen, given the table's columns for tests and for
// specimens. The latter is empty if the table has none.
func (b *Blueprint) SpecimenTarget(test, specimen string) string {
	return schema.SpecimenTarget{Test: test, Column: specimen, NamesBlood: b.NamesBlood}.String()
}

// HasMeasure reports whether the table is one of results.
func (b *Blueprint) HasMeasure() bool { return b.Measure.Test+b.Measure.Value != "" }

// HasZone reports whether the table declares a time zone: it is one of results, or hospitals send it times.
func (b *Blueprint) HasZone() bool {
	isTime := func(c Column) bool { return c.Name != "" && c.Type.Kind == schema.Timestamp }
	hasTimes := slices.ContainsFunc(b.Columns, isTime)
	return b.HasMeasure() || hasTimes && (!b.Reference || b.Measure.TimeZone != "")
}

// Resolve checks the blueprint, and replaces the headings in its roles by the columns' names.
func (b *Blueprint) Resolve() error {
	if b.Patient == "" && !b.Unprotected && !b.Reference {
		return errs.New(errs.Meaning, "no-patient-column", "no column is chosen as the patient's number").
			WithHint("choose it, or say that the table is not about patients")
	}
	if b.Patient != "" && b.Unprotected {
		return errs.New(errs.Meaning, "table-protected", "column %q holds patients' numbers, so the table is protected",
			b.Patient).WithHint("create it with protection; if that column does not, choose none as the patient's")
	}

	b.DropUnfilled()
	if b.hasRole(b.Specimen) { // a person has given it another role
		b.Specimen = ""
	}
	for i := range b.Columns {
		c := &b.Columns[i]
		if whole := b.Column(c.PartOf); whole != nil && c.Name != "" {
			c.Name = whole.Name
		} else {
			c.PartOf = ""
		}
	}
	if w := b.Withdrawn; w != nil {
		status := b.Column(w.Column)
		if len(b.Key) == 0 || w.Column == "" || status != nil && status.Name == "" {
			b.Withdrawn = nil
		}
	}

	for _, role := range b.roles() {
		switch c := b.Column(*role); {
		case *role == "":
		case c == nil || c.Name == "":
			return errs.New(errs.Meaning, "unknown-column", "%q has a role, but is no column of the table", *role)
		default:
			*role = c.Name
		}
	}
	return nil
}

// Definition returns the table of a resolved blueprint.
func (b *Blueprint) Definition() *tables.Definition {
	def := &tables.Definition{Reference: &b.Reference, Policy: &tables.Policy{Widen: "yes"}}
	isStrictValue := func(c Column) bool { return c.Name == b.Measure.Value && c.PartOf == "" && !c.OddCells }
	if b.RejectOddCells || b.HasMeasure() && slices.ContainsFunc(b.Columns, isStrictValue) {
		def.Policy.Columns = "refuse" // which then holds for companions too
	}
	for _, c := range b.Columns {
		if c.Name == "" || c.PartOf != "" {
			continue
		}
		def.Columns = append(def.Columns, schema.Column{Name: c.Name, Type: c.Type})
		for _, role := range schema.Roles() {
			suits := c.Type.IsNumeric() || role == schema.TextRole && c.Type.TakesCompanions()
			isGiven := func(other Column) bool { return strings.EqualFold(other.Name, role.Name(c.Name)) }
			if c.OddCells && suits && !slices.ContainsFunc(b.Columns, isGiven) {
				def.Columns = append(def.Columns, schema.Column{Name: role.Name(c.Name), Type: schema.TypeVarchar})
			}
		}
	}
	if len(b.Key) > 0 {
		def.Key = &tables.Key{Columns: b.Key, Withdrawn: (*tables.Withdrawn)(b.Withdrawn)}
	}
	if m := b.Measure; m.Test != "" && m.Test != b.Patient {
		def.SortBy = measure.SortKey(m.Test, m.Time)
	}
	if b.Monthly != "" {
		def.PartitionBy = []string{"month(" + b.Monthly + ")"}
	}
	if b.Patient != "" {
		def.Subject = &tables.Subject{Column: b.Patient, PerSource: !b.SharedNumbers && !b.Reference}
		def.Protected = new(true)
	}
	def.NoSubject = b.Unprotected
	return def
}

// documents returns the settings of a resolved blueprint, except for its measure.
func (b *Blueprint) documents() (docs []catalog.Document) {
	units := map[string]string{}
	mapping := profile.Mapping{Columns: profile.ColumnMap{}, Options: map[string]string{}, Tests: b.tests()}
	// Without a header, fields count by position unless the mapping names them.
	skipsPositions := slices.ContainsFunc(b.Columns, func(c Column) bool {
		return c.Name == "" && strings.HasPrefix(c.Heading, "col_")
	})
	for _, c := range b.Columns {
		switch {
		case c.ReadAs == AsRange:
			mapping.Columns[c.Heading] = new(dialect.RangeTarget(b.Measure.RefLow, b.Measure.RefHigh))
		case c.ReadAs == "" && c.Name == "" && !c.Added && (c.NoTest != meaning.Unfilled || c.Identifies != ""):
			mapping.Columns[c.Heading] = nil
		}
		if c.Name == "" || c.Added {
			continue
		}
		if c.PartOf != "" { // only fields that the mapping names are merged
			mapping.Columns[b.Column(c.PartOf).Heading] = &c.Name
		}
		if c.Heading != "" && (c.Name != c.Heading || skipsPositions) {
			mapping.Columns[c.Heading] = &c.Name
		}
		if c.Unit != "" {
			units[c.Name] = c.Unit
		}
	}
	if c := b.Column(b.Specimen); c != nil && b.HasMeasure() {
		mapping.Columns[c.Heading] = new(b.SpecimenTarget(b.Measure.Test, c.Name))
	}
	if !b.Reference {
		mapping.Options["places"] = "round" // a spreadsheet writes 5.1 as 5.1000000000000005
		if b.KeepWords {
			mapping.Options["odd_cells"] = "keep"
		}
		if b.CutSubseconds {
			mapping.Options["subseconds"] = "cut"
		}
	}
	if len(mapping.Columns)+len(mapping.Options)+len(mapping.Tests) > 0 {
		docs = append(docs, catalog.Document{Kind: catalog.MappingKind, Body: mapping.Encode()})
	}
	if len(units) > 0 {
		body, _ := json.Marshal(units) // strings always encode
		docs = append(docs, catalog.Document{Kind: catalog.UnitsKind, Body: string(body)})
	}
	return docs
}

// lacking returns those of the documents that a table does not have.
func (b *Blueprint) lacking(snap *catalog.Snapshot, t *schema.Table) []catalog.Document {
	return slices.DeleteFunc(b.documents(), func(doc catalog.Document) bool {
		_, has := snap.Document(doc.Kind, t.ID, "")
		return has
	})
}

// Unfinished reports whether t is what an interrupted set-up of the resolved blueprint leaves: its table, without files
// and without the last of its settings.
func (b *Blueprint) Unfinished(snap *catalog.Snapshot, t *schema.Table) bool {
	for range snap.Deliveries(t.ID) {
		return false
	}
	if measure.CheckStored(snap, t) != nil {
		return false
	}
	if _, declared := snap.Document(measure.Kind, t.ID, ""); declared || !b.HasZone() && len(b.lacking(snap, t)) == 0 {
		return false
	}
	want, err := tables.New(t.Name)
	if err != nil || b.Definition().Apply(&want) != nil {
		return false
	}
	alike := func(x, y schema.Column) bool { return x.ID == y.ID && x.Name == y.Name && x.Type == y.Type }
	return slices.EqualFunc(want.Columns, t.Columns, alike) && slices.Equal(want.PartitionBy, t.PartitionBy) &&
		want.Subject == t.Subject && want.Key == t.Key && want.Protected == t.Protected && want.Reference == t.Reference
}

// Settle gives the table of a resolved blueprint the settings that it lacks.
func (b *Blueprint) Settle(ctx context.Context, cat tables.Catalog, t *schema.Table) error {
	for _, doc := range b.lacking(cat.Snapshot(), t) {
		doc.Table = t.ID
		if err := tables.PutDocument(ctx, cat, doc); err != nil {
			return err
		}
	}
	if !b.HasZone() {
		return nil
	}
	if err := b.settleZone(ctx, cat); err != nil {
		return err
	}
	if !b.HasMeasure() {
		return measure.Declare(ctx, cat, t, measure.Columns{TimeZone: b.Measure.TimeZone})
	}
	return measure.Declare(ctx, cat, t, b.Measure)
}

// settleZone gives the zone of a table of results to a platform that has none, and lets a table follow the platform if
// they agree. UTC always stays the table's own, because that is how dates without a time keep their day.
func (b *Blueprint) settleZone(ctx context.Context, cat tables.Catalog) error {
	settings, err := platform.Of(cat.Snapshot())
	if err != nil {
		return err
	}

	zone := b.Measure.TimeZone
	switch {
	case zone == "UTC", zone == measure.PlatformZone:
	case zone == "", zone == settings.TimeZone:
		b.Measure.TimeZone = measure.PlatformZone
	case settings.TimeZone == "" && b.SetsPlatform && b.HasMeasure():
		settings.TimeZone = zone
		b.Measure.TimeZone = measure.PlatformZone
		return platform.Set(ctx, cat, settings)
	}
	return nil
}
