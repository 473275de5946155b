package blueprint_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/ingesttest"
)

// export returns 96 results of 12 patients. Its columns are written as HEADING=CELL, or as a CELL that is its own heading.
func export(columns string) string {
	tests := []struct{ code, loinc, panel, unit, limits string }{
		{"UREA", "3091-6", "RENAL", "mg/dL", "15-45"},
		{"CREA", "2160-0", "RENAL", "mg/dL", "0.5-1.2"},
		{"PLT", "777-3", "BLOOD", "10^9/L", "150-400"},
		{"TROP", "", "HEART", "ng/mL", "<0.04"},
	}
	var headings, lines []string
	for i := range 96 {
		test, person, visit := tests[i%4], i/4%12, i/4
		number := fmt.Sprintf("%.3f", []float64{28, 0.8, 240, 0.02}[i%4]*(1+float64(visit*7%10)/25))
		reported, operator, plain, masked := number, "4172703", number, number
		if test.code == "TROP" && visit%3 == 0 {
			number, reported, operator, plain, masked = "0.01", "<0.01", "4171756", "", "<0.01"
		}
		if test.code == "UREA" && visit%2 == 0 {
			masked = "___"
		}
		low, high, _ := strings.Cut(strings.Replace(test.limits, "<", "-", 1), "-")
		cells := map[string]string{
			"patient": fmt.Sprint("M", 4100+person), "names": fmt.Sprintf("Ona%c Berg%[1]c", 'a'+person),
			"single": fmt.Sprint("M", 4100+i), "register": fmt.Sprint(73000000 + 911*i),
			"taken":    fmt.Sprintf("2025-01-%02d 06:%02d", 2+visit*5/4, 10+visit),
			"later":    fmt.Sprintf("2025-01-%02d 09:%02d", 2+visit*5/4, 10+visit),
			"admitted": fmt.Sprintf("2024-%02d-11", 1+person), "exported": "2025-02-03",
			"test": test.code, "loinc": test.loinc, "panel": test.panel, "unit": test.unit, "empty": "",
			"range": test.limits, "low": low, "high": high, "value": reported, "number": number, "plain": plain,
			"masked": masked, "rest": strings.TrimPrefix(reported, plain), "operator": operator,
			"result_id": fmt.Sprint("R", 500+i), "status": []string{"Final", "Canceled"}[min(i%48, 1)^1],
			"ward": fmt.Sprint("W", visit%5),
		}
		var line []string
		headings = nil
		for column := range strings.FieldsSeq(columns) {
			heading, cell, hasCell := strings.Cut(column, "=")
			if !hasCell {
				cell = heading
			}
			headings, line = append(headings, heading), append(line, cells[cell])
		}
		lines = append(lines, strings.Join(line, ","))
	}
	return strings.Join(headings, ",") + "\n" + strings.Join(lines, "\n") + "\n"
}

func TestCellsDecideTheRoles(t *testing.T) {
	for columns, want := range map[string]string{
		"patient taken value unit lab_loinc_code=empty lab_name=test":             "patient taken lab_name value",
		"patient taken value unit loinc local_name=test":                          "patient taken local_name value",
		"patient taken value unit test_code=panel result_code=test":               "patient taken result_code value",
		"patient taken value unit test test_name=panel range":                     "patient taken test value",
		"patient taken value=empty x=value unit test":                             "patient taken test x",
		"patient=names hospital_number=patient taken test value":                  "hospital_number taken test value -patient",
		"patient=single national_id=register taken test value":                    "patient taken test value -national_id",
		"patient admit_date=admitted result_date=taken exported test value":       "patient result_date test value",
		"patient date=admitted x=taken test value":                                "patient x test value",
		"patient a=taken b=later test value":                                      "patient a test value time?",
		"patient=names taken test value":                                          "patient taken test value patient?",
		"patient taken test=ward value unit":                                      "patient taken test value test?",
		"patient taken x=ward value unit":                                         "patient    test?",
		"a=patient b=admitted c=taken d=panel e=test f=value g=unit h=low i=high": " c e f patient?",
		"patient taken test ord_num_value=plain ord_value=value unit range=range": "patient taken test ord_value",
		"patient taken test=loinc measurement_source_value=test value unit ward":  "patient taken measurement_source_value value",
	} {
		b := propose(t, export(columns))
		got := strings.Join([]string{b.Patient, b.Measure.Time, b.Measure.Test, b.Measure.Value}, " ")
		for _, c := range b.Columns {
			if c.Identifies != "" {
				got += " -" + c.Heading
			}
		}
		for _, q := range b.Questions {
			got += " " + q.Role + "?"
		}
		if got != want || b.Measure.Name != "" {
			t.Errorf("%s:\n got %q, and the name %q\nwant %q", columns, got, b.Measure.Name, want)
		}
	}
}

// Each layout gives the same results in the table that it has set up, and in another by the command of its refusal.
func TestResultsInSeveralCells(t *testing.T) {
	const plain = "patient taken test value unit ref_low=low ref_high=high"
	for _, columns := range []string{
		"patient taken test result_numeric=plain result_text=rest unit ref_low=low ref_high=high",
		"patient taken test value=masked value_numeric=number unit ref_low=low ref_high=high",
		"patient taken test operator_concept_id=operator value_as_number=number unit ref_low=low ref_high=high",
		"patient taken test value unit reference_range=range",
		"mrn=patient taken loinc_code=loinc local_name=test result=value units=unit low high",
	} {
		t.Run(columns, func(t *testing.T) {
			for _, sample := range []string{columns, plain} {
				p := setUp(t, export(sample))
				p.send(export(columns), january, "")
				p.wantRows("results", `TROP,.*0\.0100,<,`, 8)
				p.wantRows("results", `UREA,.*\d\d\.\d{4},NULL,NULL,mg/dL,15\.0000,.*45\.0000`, 24)
				p.wantRows("results", `TROP,.*ng/mL,NULL,.*0\.0400`, 24)
			}
		})
	}
}

func TestBetterTestOfAFurtherHospitalIsAsked(t *testing.T) {
	setUp(t, export("patient taken test value unit")).
		asks(export("patient taken test=panel analyte=test value unit"), january, "suit it better: test")
}

func TestStatusIsFollowedUnderAnyHeading(t *testing.T) {
	for _, heading := range []string{"RESULT_STATUS_C_NAME", "verification_note"} {
		file := export("result_id patient taken test value unit " + heading + "=status")
		p := setUp(t, file)
		p.send(file, january, "")
		p.wantRows("results", "R", 94)
	}
}

func TestSampleWithAColumnForEachTest(t *testing.T) {
	file := "patient_id,collected,age,Urea (mg/dL),Platelet count,Platelet unit,VAN_NM,Flu test,Ferritin\n"
	for i := range 20 {
		file += fmt.Sprintf("M%d,2025-01-%02d 06:30,%d,2%[1]d.5,2%02[4]d,G/L,0%[4]d,negative,\n", i%9, 1+i*3/2, 30+i%9, i%10)
	}
	p := setUp(t, file)
	p.send(file, january, "leading zeros")
	p.wantRows("results", "M", 80)
	p.wantRows("results", `,3\d,Urea,2\d\.5000,NULL,NULL,mg/dL`, 20)
	p.wantRows("results", `Platelet count,2\d\d\.0000,NULL,NULL,G/L`, 20)
	p.wantRows("results", `VAN_NM,6\.0000`, 2)
	p.wantRows("results", `Flu test,NULL,NULL,negative`, 20)

	kept := propose(t, file)
	for i := range kept.Columns {
		kept.Columns[i].Keep()
	}
	if err := kept.Resolve(); err != nil || kept.HasMeasure() || len(kept.Columns) != 9 {
		t.Errorf("keeping every column gives %+v: %v", kept, err)
	}
}

func TestOnlyMeasurementsBecomeTests(t *testing.T) {
	sample := func(header string) string {
		for i := range 20 {
			header += fmt.Sprintf("\nS%d,M%d,2025-01-%02d 06:30,%d,1%[1]d.5,2%[1]d.5,%[5]s", 700+i, i%9, 1+i*3/2, 4100+i%9,
				[]string{"cancelled", "final"}[min(i, 1)])
		}
		return header + "\n"
	}
	visits := propose(t, sample("visit_id,patient_id,admitted,Kasse,total_charge,copay,outcome"))
	if visits.HasMeasure() || len(visits.Questions) != 1 || visits.Questions[0].Role != "layout" {
		t.Errorf("a list of visits gets %+v and %+v", visits.Measure, visits.Questions)
	}

	file := sample("sample_id,patient_id,date,Kasse,Prothrombin time,Low density lipoprotein,status")
	p := setUp(t, file)
	p.send(file, january, "")
	p.wantRows("results", "M", 38)
	p.wantRows("results", `,410\d,final,(Prothrombin time|Low density lipoprotein),`, 38)
}

func TestTextOfALaterMonthJoinsItsNumber(t *testing.T) {
	p := setUp(t, export("patient taken test result_numeric=number result_text=empty unit"))
	p.send(export("patient taken test result_numeric=plain result_text=rest unit"), january, "")
	p.wantRows("results", `TROP,0\.0100,<,`, 8)
}

func TestZoneAppliesWithoutATest(t *testing.T) {
	const file = "patient_id,collected,ferritin\nM1,2025-01-09 06:30,81\n"
	b := propose(t, file)
	b.Measure.TimeZone = "Asia/Tokyo"
	p := setUpAs(t, b)
	p.send(file, january, "")
	p.wantRows("results", "2025-01-08T21:30", 1)
}

func TestReadingShowsWhatIsUnderstood(t *testing.T) {
	file := export("patient taken test loinc operator_concept_id=operator value_as_number=number unit reference_range=range")
	sample := ingesttest.Must(ingest.Sniff(t.Context(), strings.NewReader(file), ingest.Options{}))
	b := blueprint.Propose(sample, nil, "")
	r := b.Read(sample)
	const limit = "Patient M4100 has TROP of <0.01 ng/mL on 2025-01-02 06:10, with the range <0.04."
	if len(r.Examples) != 5 || !slices.Contains(r.Examples, limit) || r.Lacking != (blueprint.Lacking{}) {
		t.Errorf("the reading is %+v", r)
	}
	if got := fmt.Sprint(r.Tests[0]); got != "{CREA 24 [mg/dL] 0.864 to 1.024}" {
		t.Errorf("the first test is %s", got)
	}

	b.Measure.Test = "loinc"
	if r := b.Read(sample); r.Lacking.Test != 24 || r.Results != 96 {
		t.Errorf("with another test, the reading is %+v", r)
	}
}
