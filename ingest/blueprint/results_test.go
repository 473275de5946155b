package blueprint_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/storage/errs"
)

// withSpecimens returns a month in which potassium is measured in a second specimen on every other day.
func withSpecimens(heading, usual, other string) string {
	return month(1, ";status$", ";status;"+heading, ";final$", ";final;"+usual,
		`K;4,([02468]);mmol/L;3,5;5,1;final;.*`, "K;4${1},5;mmol/L;;;final;"+other)
}

func TestSpecimenBelongsToTheTest(t *testing.T) {
	for _, c := range []struct {
		heading, usual, other string
		bare                  string // the name of the usual potassium
		questions             int
	}{
		{"Specimen Type", "Serum", "Urine", "K", 0},
		{"x", "Li-Heparin Plasma", "Spot urine", "K", 0},
		{"Материал", "Сыворотка", "Моча", "K", 0},
		{"Material", "S", "U", `K \(S\)`, 0},
		{"Material", "Plasma", "Whole blood", `K \(Plasma\)`, 0},
		{"Gefäß", "braun", "gelb", `K \(braun\)`, 1},
	} {
		t.Run(c.heading+" "+c.other, func(t *testing.T) {
			file := withSpecimens(c.heading, c.usual, c.other)
			b := propose(t, file)
			if len(b.Questions) != c.questions {
				t.Errorf("questions: %+v", b.Questions)
			}
			p := setUpAs(t, b)
			p.load(file, january)
			p.wantRows("results", ","+c.bare+`,4\..*,`+c.usual, 14)
			p.wantRows("results", `,K \(`+c.other+`\),4\d\..*,`+c.other, 14)
		})
	}
}

func TestSpecimenOfALaterMonthStaysApart(t *testing.T) {
	p := setUp(t, withColumns(1, "Specimen", "Serum"))
	p.load(withSpecimens("Specimen", "Serum", "Urine"), january)
	p.wantRows("results", `,K \(Urine\),`, 14)
}

func TestMappingJoinsASpecimenThatTheTableLacks(t *testing.T) {
	p := setUp(t, month(1))
	p.load(withSpecimens("Tube", "Serum", "CSF"), january+"&columns=Tube:test%2B")
	p.wantRows("results", `,K \(CSF\),4\d\.`, 14)
	p.wantRows("results", `,K,4\.`, 14)
}

func TestStandInsAndBlanks(t *testing.T) {
	for name, c := range map[string]struct {
		edits []string
		rows  string // matches 28
	}{
		"range from 0 to 0":   {[]string{";3,5;5,1;", ";0;0,0;"}, `,K,.*mmol/L(,NULL){2,},final`},
		"range from 0":        {[]string{";3,5;5,1;", ";0;5,1;"}, `,K,.*mmol/L,0\.0000,`},
		"blanks":              {[]string{`;K;(4,[1-4]);mmol/L`, ";K ;$1;\u00a0mmol/L"}, `,K,.*,mmol/L,`},
		"words as all limits": {[]string{";135;", ";;", ";3,5;", ";Clear / Cloudy;"}, `,K,`},
		"flags":               {[]string{`;K;(4,\d)`, ";K;$1 H"}, `,K,4\.\d+,`},
	} {
		t.Run(name, func(t *testing.T) {
			file := month(1, c.edits...)
			for _, sample := range []string{file, month(1)} {
				p := setUp(t, sample)
				p.load(file, january)
				p.wantRows("results", c.rows, 28)
			}
		})
	}
}

// susceptibilities returns those of 15 isolates under a header of five headings.
func susceptibilities(header string, results ...string) string {
	for i := range 60 {
		header += fmt.Sprintf("\nM%d,2025-01-%02d 09:10,%s,%s,%s", 700+i/4%9, 1+i/2/2*2,
			[]string{"Proteus mirabilis", "Enterobacter cloacae"}[i/4%2], []string{"MEM", "TZP", "AMK", "SXT"}[i%4],
			results[i*i/3%len(results)])
	}
	return header + "\n"
}

func TestResultsThatAreWordsGetAMeasure(t *testing.T) {
	for header, results := range map[string][]string{
		"patient,taken,organism,antibiotic,interpretation": {"S", "R", "I"},
		"patient,taken,isolate,agent,sir":                  {"Susceptible", "Resistant"},
		"patient,taken,organism,test,value":                {"wild type", "mutant"},
	} {
		file, headings := susceptibilities(header, results...), strings.Split(header, ",")
		b := propose(t, file)
		if b.Measure.Test != headings[3] || b.Measure.Value != headings[4] || len(b.Questions) > 0 {
			t.Fatalf("%s gets %+v and %+v", header, b.Measure, b.Questions)
		}
		p := setUpAs(t, b)
		p.load(file, january)
		p.wantRows("results", ",MEM,NULL,NULL,("+strings.Join(results, "|")+"),", 15)
	}
}

func TestAPatientAndADateGetAMeasureOrAQuestion(t *testing.T) {
	for _, file := range []string{
		susceptibilities("patient,taken,a,b,c", "wild type", "mutant"),
		month(1, "^result_id.*", "Nr;MRN;Event Date;Clinical Event;Clinical Event Result", `;mmol.*`, ""),
		"patient_id,collected,ferritin\nM1,2025-01-09 06:30,81\n",
	} {
		if b := propose(t, file); !b.HasMeasure() && len(b.Questions) == 0 {
			t.Errorf("neither for %.80s", file)
		}
	}
}

func TestFewIdentifiersWithALetterMakeText(t *testing.T) {
	p := setUp(t, month(1))
	for heading, first := range map[string]int{"patient": 100, "x": 520000} {
		file := heading + ",value\n"
		for i := range 900 {
			file += fmt.Sprintf("%d,%d\n", first+i, i%70)
		}
		p.load(file+"N731,4\n", "table="+heading)
		p.wantRows(heading, "N731,4,", 1)
		p.wantRows(heading, "NULL", 0)
	}
}

func TestLostLineEndsAreRefused(t *testing.T) {
	p := setUp(t, month(1))
	for _, file := range []string{month(1), "patient,test,value\nP1,K,4.2\nP2,K,4.4\n"} {
		for _, table := range []string{"results", "fresh"} {
			_, err := p.try(strings.ReplaceAll(file, "\n", ""), "table="+table+"&"+january)
			if e := errs.As(err); e == nil || e.Code != "no-line-ends" {
				t.Errorf("%.30q into %s: %v", file, table, err)
			}
		}
	}
}

func TestFHIRBundle(t *testing.T) {
	entries := `{"fullUrl": "urn:uuid:1", "resource": {"resourceType": "Patient", "id": "1"}}`
	for line := range strings.Lines(observations) {
		line = strings.Replace(line, `"unit":"mg/L"`,
			`"unit":"milligram per liter","system":"http://unitsofmeasure.org","code":"mg/L"`, 1)
		entries += ",\n" + `{"resource":` + "\n" + strings.ReplaceAll(line, `,"`, ",\n  \"") + "}"
	}
	bundle := "{\n" + `"resourceType": "Bundle", "type": "searchset", "entry": [` + entries + "]}\n"
	sorted := "\ufeff" + `{"entry": [` + entries + `], "resourceType": "Bundle"}`

	for sample, file := range map[string]string{month(1): bundle, bundle: sorted} {
		p := setUp(t, sample)
		r := ingesttest.Must(p.try(file, january))
		if r.Rejected > 0 || !strings.Contains(fmt.Sprint(r.Notes), "1 other resource") {
			t.Errorf("%d rejects, and the notes %q", r.Rejected, r.Notes)
		}
		p.wantRows("results", "a1,Patient/1,.*1.1250,<,NULL,mg/L,", 1)
		p.wantRows("results", "a2,Patient/2,.*negative", 1)

		if _, err := p.try(file[:len(file)-40], february); errs.As(err) == nil || errs.As(err).Code != "bad-bundle" {
			t.Errorf("a Bundle that is cut off: %v", err)
		}
	}

	page := strings.Replace(bundle, `"entry"`, `"link": [{"relation": "next", "url": "x"}], "entry"`, 1)
	r := ingesttest.Must(setUp(t, month(1)).try(page, january))
	if !strings.Contains(fmt.Sprint(r.Warnings, r.Notes), "next page") {
		t.Errorf("nothing is said of the missing pages: %q", r.Warnings)
	}
}
