package word_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

func TestTraceOf(t *testing.T) {
	for want, names := range map[word.Trace]string{
		word.NumberTrace:   "patient patient_id PatientenNr MRN subject_id person_id pat_no nhs_number pseudonym",
		word.IdentityTrace: "surname last_name patient_name Vorname birth_date DOB Geburtsdatum born ssn",
		word.ContactTrace:  "phone e_mail street Privatadresse",
		word.NoTrace: "patients n_patients patient_count patient_race id name test_name city hospital_phone " +
			"birth_weight result_id value first_period",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := word.TraceOf(name); got != want {
				t.Errorf("%s has trace %d, want %d", name, got, want)
			}
		}
	}
}

func TestPersonalColumns(t *testing.T) {
	table := &schema.Table{Columns: []schema.Column{
		{ID: 1, Name: "PT", Type: schema.TypeDouble},
		{ID: 2, Name: "MRN", Type: schema.TypeVarchar},
		{ID: 3, Name: "phone", Type: schema.TypeVarchar},
	}}
	check := func(want ...string) {
		t.Helper()
		if got := word.PersonalColumns(table, word.TraceOf); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	check("MRN", "phone")
	table.Reference = true
	check("MRN")
	table.ClearColumns("MRN")
	check()
}

func TestPartsOfResults(t *testing.T) {
	for want, names := range map[bool]string{
		true:  "test test_code test_name analyte value result valuenum unit valueuom ref_low ref_high Wert comparator",
		false: "result_id result_no result_text note name sample_id patient ward test_comment x",
	} {
		for name := range strings.FieldsSeq(names) {
			if word.Parse(name).NamesResultPart() != want {
				t.Errorf("%s: want %v", name, want)
			}
		}
	}
	for name, want := range map[string]bool{"taken": true, "collected_at": true, "date": true, "birth_date": false} {
		if word.Parse(name).NamesSamplingTime() != want {
			t.Errorf("%s as a time: want %v", name, want)
		}
	}
}
