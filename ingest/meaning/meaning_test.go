package meaning_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/meaning"
)

func TestHeadingsNameRoles(t *testing.T) {
	for role, headings := range map[meaning.Role]string{
		meaning.Low: "ref_min|Lower limit|LLN|Normal Low|Range (min)|RefLo|Norm von|untere Grenze|Limite inférieure|" +
			"valor_minimo|LBORNRLO|ref_range_lower|Referenzbereich unten|Normwert_min|lower_limit_of_normal",
		meaning.High:    "ULN|Normal to|REFHIGH|Obergrenze|Bovengrens|Górna granica|range_high",
		meaning.Patient: "MRN|Pat.-Nr.|PATIENTID|Patientennummer|subject_id|Medical Record Number|N° patient|Patient #",
		meaning.Value:   "Messwert (mg/dl)|valuenum|value_as_number|Résultat|ORD_VALUE|Wynik",
		meaning.Unit:    "valueuom|Maßeinheit|Unità di misura|result_units",
		meaning.Test:    "itemid|LOINC|Untersuchung|test_cd",
		meaning.Time:    "Entnahmedatum|collected_at|charttime|Specimen Collection Date/Time",
	} {
		for text := range strings.SplitSeq(headings, "|") {
			if !meaning.Names(text, role) {
				t.Errorf("%q does not name role %d", text, role)
			}
		}
	}
	for text := range strings.SplitSeq("critical_low|age_min|patient_name|patient_race|previous_value|care_unit|"+
		"date_of_birth|marital_status|valid_from", "|") {
		for role := meaning.Patient; role <= meaning.Clock; role++ {
			if meaning.Names(text, role) {
				t.Errorf("%q names role %d", text, role)
			}
		}
	}
}

func TestIdentifyingColumns(t *testing.T) {
	// In a cell, # is a letter for the patient, and $ one for the test.
	identifies := func(heading, cell string) bool {
		var rows [][]string
		for i := range 60 {
			patient, test := string(rune('a'+i/3)), string(rune('a'+i%3))
			text := strings.NewReplacer("#", patient, "$", test).Replace(cell)
			rows = append(rows, []string{"P1" + patient, test, "1.5", text})
		}
		fields := meaning.Fields([]string{"patient_id", "test", "value", heading}, rows)
		return meaning.Assign(fields, nil).Identifies(3, true) != ""
	}
	for heading := range strings.SplitSeq("patient_last_name|PatFirstName|PT_LNAME|patient_phone_number|Name|"+
		"patient_street2|Address Line 1|E-Mail|Telefonnummer|Geburtsname|Straße|Nom de naissance|Prénom|LAST|"+
		"primer_apellido|Privatadresse|ordering_provider_name|patient_zip_code|SSN|Patient|home_phone", "|") {
		if !identifies(heading, "x") {
			t.Errorf("%q is kept", heading)
		}
	}
	for _, cell := range []string{
		"Q#", "Doe#$, Jane", "DOE#$^JANE", "Maria X#$", "+49 30 1234567", "(555) 010-0168", "#$@example.org",
		"12 X#$ Lane", "X#$weg 3",
	} {
		if !identifies("extra", cell) {
			t.Errorf("a column of %q is kept", cell)
		}
	}
	for heading, cell := range map[string]string{
		"test_name": "Chol$, Total", "name": "N$", "testing_lab_name": "North", "hospital_name": "St Mary", "sex": "F",
		"specimen_type": "Blood, Venous", "reference_range": "200-1100", "comment": "c#$", "method_name": "ISE",
		"sample_id": "S#", "cell_count": "5", "last_updated": "x", "order_name": "x",
	} {
		if identifies(heading, cell) {
			t.Errorf("%q is left out", heading)
		}
	}
}
