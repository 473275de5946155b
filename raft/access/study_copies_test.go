package access_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/schema"
)

// studyCopy returns a table of the study with the columns value and some more.
func studyCopy(change func(*schema.Table), more ...string) *schema.Table {
	t := &schema.Table{ID: 7, Name: "study_s.t", Version: 1}
	for i, name := range append([]string{"value"}, more...) {
		t.Columns = append(t.Columns, schema.Column{ID: uint32(i + 1), Name: name, Type: schema.TypeVarchar})
	}
	t.Database, t.FromProtected = "study_s", true
	if len(more) > 0 {
		t.Subject = schema.Subject{Column: 2}
	}
	change(t)
	return t
}

func TestEachReadJudgesTheOriginOfACopy(t *testing.T) {
	const closed = "closed"
	secondIdentifier, secondSource := schema.CarriedNames(2)
	pair := []string{schema.CarriedSubject, schema.CarriedSource}
	from := func(hospitals ...string) func(*schema.Table) {
		return func(t *schema.Table) {
			t.Recorded = true
			t.AddHospitals(hospitals...)
		}
	}
	untraced := func(origin func(*schema.Table)) *schema.Table {
		return studyCopy(func(t *schema.Table) { t.Untraced = true; origin(t) })
	}
	unrecorded := func(*schema.Table) {}

	for name, c := range map[string]struct {
		table   *schema.Table
		dropped bool
		listed  bool   // in StudyTerms.Closed
		want    string // the columns that leave the hospital out; a ? marks one that lets NULL pass
	}{
		"rows with their sources":    {table: studyCopy(from("H2"), pair...), want: "_carried_source"},
		"rows without their sources": {table: studyCopy(from("H2"), pair[0]), want: closed},
		"two patients in a row": {
			table: studyCopy(func(t *schema.Table) { t.CarriesSources = true }, append(pair, secondIdentifier, secondSource)...),
			want:  "_carried_source? _carried_source_2?",
		},
		"totals from an earlier version":    {table: studyCopy(unrecorded)},
		"untraced":                          {table: untraced(from("H1", "H2")), want: closed},
		"untraced and dropped":              {table: untraced(from("H2")), dropped: true, want: closed},
		"untraced, from a twin":             {table: untraced(from("h 2")), want: closed},
		"untraced, from another hospital":   {table: untraced(from("H1"))},
		"unrecorded, from before it left":   {table: untraced(unrecorded), listed: true, want: closed},
		"unrecorded, from after it left":    {table: untraced(unrecorded)},
		"unrecorded, and dropped some time": {table: untraced(unrecorded), dropped: true, want: closed},
	} {
		log := catalogtest.New()
		if _, err := log.Propose(t.Context(), catalog.RaiseLevel(catalog.MaxLevel)); err != nil {
			t.Fatal(err)
		}
		store := access.NewStore(log)
		update(t, store, create("root", access.Administrator), create("dana"), create("sam", access.Steward))
		terms := access.StudyTerms{
			Database: "study_s", Label: "study s", Members: []string{principal(store, "dana").UserID},
			End: time.Now().Add(time.Hour), AllSources: true, Declined: []string{"H2"},
		}
		if c.listed {
			terms.Closed = []uint32{c.table.ID}
		}
		update(t, store, func(e *access.Edit) error { return e.CreateDatabase("study_s", 0) })
		update(t, store, func(e *access.Edit) error {
			return cmp.Or(e.SetStudy(terms), e.Grant(access.Privilege{Right: access.Select, Table: "study_s.*"}, "study_s"))
		})

		today := c.table
		if c.dropped {
			today = nil
		}
		view := store.Policy().For(principal(store, "dana")).TableAt(c.table, today, false)
		got := closed
		if view.Readable {
			got = matchedColumns(view.Parts[0])
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q: %v", name, got, c.want, view.Refusal)
		}
		if view.Readable && view.Parts[0].OptOuts != c.table.HasSubject() {
			t.Errorf("%s: opt-outs apply: %t", name, view.Parts[0].OptOuts)
		}
		if view.Readable && view.Parts[0].Closes != c.table.Untraced {
			t.Errorf("%s: an opt-out closes it: %t", name, view.Parts[0].Closes)
		}
		if !store.Policy().For(principal(store, "root")).TableAt(c.table, today, false).Whole() {
			t.Errorf("%s: the administrator does not see it all", name)
		}
	}
}

func matchedColumns(p access.Part) (text string) {
	for _, rule := range p.AllOf {
		for _, m := range rule.Matches {
			if text != "" {
				text += " "
			}
			if text += m.Column.Name; m.OrNull {
				text += "?"
			}
		}
	}
	return text
}
