package blueprint_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
)

// further returns a month of a further hospital. The line has the patient, the day, the test, its value and the number
// of the row, for each of which it may have a verb such as %[3]s.
func further(m int, header, line string) string {
	file := header + "\n"
	for row := range 56 {
		test, value := "NA", fmt.Sprint(130+row%17)
		if row%2 == 1 {
			test, value = "K", fmt.Sprintf("4.%d", 1+row%9)
		}
		day := fmt.Sprintf("2025-%02d-%02d", m, row/2+1)
		text := fmt.Sprintf(line+"%.0[5]s", fmt.Sprint(730000+37*(row/2%14)), day, test, value, fmt.Sprint(1000*m+row))
		file += text + "\n"
	}
	return file
}

const (
	// Nothing here names the patient, and neither code may be dropped unasked.
	unclearHeader = "Kartya,Mikor,Mi,Mennyi,Miben,Egyeb"
	unclearLine   = "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L,x%.1[5]s"
)

// loads sends a file of the source B that must count at once.
func (p *platform) loads(file, query string) *ingest.Receipt {
	p.t.Helper()
	r, err := p.try(file, "source=B&"+query)
	if err != nil {
		p.t.Fatalf("%s: %v", query, err)
	}
	if r.State != "" {
		p.t.Fatalf("%s is held for %q, with the question %+v", query, r.HeldFor, r.Question)
	}
	return r
}

// asks sends a file of the source B that must be kept with a question.
func (p *platform) asks(file, query, doubt string) *ingest.Receipt {
	p.t.Helper()
	r, err := p.try(file, "source=B&"+query)
	if err != nil || r.Question == nil || r.State != receipt.StateHeld {
		p.t.Fatalf("%s is not kept: %v; %+v", query, err, r)
	}
	if said := strings.Join(r.Question.Doubts, "\n"); !strings.Contains(said, doubt) {
		p.t.Errorf("the question does not mention %q:\n%s", doubt, said)
	}
	return r
}

func (p *platform) answer(r *ingest.Receipt, a ingest.Answer) *ingest.Receipt {
	p.t.Helper()
	loaded, err := p.Answer(p.t.Context(), r.DeliveryID, a)
	if err != nil {
		p.t.Fatal(err)
	}
	return loaded
}

func TestASureHeaderLoadsAndIsRemembered(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	const header = "Pat-Nr;Nachname;Station;Abnahmedatum;Uhrzeit;Analyt;Wert;Einheit;Referenzbereich"
	const line = "%[1]s;Muster;W%.1[5]s;%[2]s;08:15;%[3]s;%[4]s;mmol/L;1-150"

	if r := p.loads(further(1, header, line), ""); r.Period != "2025-01" || r.Remembered {
		t.Errorf("the first file has the period %q, and remembered is %t", r.Period, r.Remembered)
	}
	if r := p.loads(further(2, header, line), ""); r.Period != "2025-02" || !r.Remembered {
		t.Errorf("the second file has the period %q, and remembered is %t", r.Period, r.Remembered)
	}
	p.wantRows("results", `730\d{3},2025-0[12]-\d\d.08:15.*,K,4\.\d+,.*mmol/L,1\.0+,.*150\.0+`, 56)
	p.wantRows("results", "Muster", 0)
}

func TestAnUnclearHeaderIsAskedOnce(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	first := p.asks(further(1, unclearHeader, unclearLine), january, "Kartya")
	second := p.asks(further(2, unclearHeader, unclearLine), "", "Mennyi")
	if again := p.asks(further(1, unclearHeader, unclearLine), january, ""); again.DeliveryID != first.DeliveryID {
		t.Error("the same file is kept twice")
	}
	shown := ingesttest.Must(p.Receipt(t.Context(), first.DeliveryID)).Question
	if want := "Patient 730000 has K of 4.2 mmol/L on 2025-01-01."; shown.Examples[0] != want {
		t.Errorf("the examples are %q", shown.Examples)
	}
	p.wantRows("results", "730", 0)

	loaded := ingesttest.Must(p.Approve(t.Context(), second.DeliveryID, "steward", txn.Choices{}))
	p.loads(further(3, unclearHeader, unclearLine), march)
	p.wantRows("results", `730\d{3},2025-0[123]-.*,mmol/L`, 3*56)

	if now := ingesttest.Must(p.Receipt(t.Context(), second.DeliveryID)); now.DeliveryID != loaded.DeliveryID {
		t.Errorf("the kept file leads to %s, not to its load", now.DeliveryID)
	}
	p.answer(first, ingest.Answer{})
	if !p.loads(further(1, unclearHeader, unclearLine), january).Duplicate {
		t.Error("the answered file is no duplicate")
	}
	p.wantRows("results", "730", 3*56)
}

func TestAnAnswerNamesRoles(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	nobody := p.asks(further(2, "Date,Analyte,Value", "%[2]s,%[3]s,%[4]s"), february, "No heading was found")
	if _, err := p.Answer(t.Context(), nobody.DeliveryID, ingest.Answer{}); ingesttest.Code(err) != "question-open" {
		t.Errorf("an answer without the patient gives %v", err)
	}

	kept := p.asks(further(1, "Egy,Ketto,Date,Test,Value", "9%.5[1]s,%[1]s,%[2]s,%[3]s,%[4]s"), january, "patient")
	a := ingest.Answer{Choices: blueprint.Choices{Roles: map[string]string{"patient": "Ketto"}}, OnlyShow: true}
	if got := p.answer(kept, a).Question.Examples[0]; !strings.HasPrefix(got, "Patient 730000 has K") {
		t.Errorf("the example is %q", got)
	}
	p.wantRows("results", "730", 0)
	a.OnlyShow = false
	p.answer(kept, a)
	p.wantRows("results", `,730\d{3},2025-01`, 56)
}

func TestNoDoubtfulColumnPassesUnasked(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, header, line, doubt, rows string }{
		{
			"a laboratory's number", "RESULTING_LAB_ID,MRN,Collected,Test,Result", "70%.1[5]s%.1[3]s,%[1]s,%[2]s,%[3]s,%[4]s",
			"RESULTING_LAB_ID", `-\w{20},730`,
		},
		{
			"surnames under the patient's heading", "patient,MRN,taken,test,value", "Doe,%[1]s,%[2]s,%[3]s,%[4]s",
			"suit it better: patient", `,730\d{3},2025`,
		},
		{
			"a further column", "result_id,patient,taken,test,value,ward", "R%[5]s,%[1]s,%[2]s,%[3]s,%[4]s,W%[3]s",
			"left out: ward", `R\d+,730`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := setUp(t, month(1))
			p.answer(p.asks(further(1, c.header, c.line), january, c.doubt), ingest.Answer{})
			p.loads(further(2, c.header, c.line), february)
			p.wantRows("results", c.rows, 2*56)
		})
	}
}

func TestAFurtherHospitalsUrineStaysApart(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	file := "MRN,Collected,Test,Specimen Type,Result,Units\n"
	for day := 1; day <= 28; day++ {
		file += fmt.Sprintf("M%d,2025-01-%02d,Creatinine,Serum,0.9%d,mg/dL\n", 5000+day%9, day, day%10)
		file += fmt.Sprintf("M%d,2025-01-%02d,Creatinine,Urine,1%02d.5,mg/dL\n", 5000+day%9, day, day)
	}
	p.loads(file, january)
	p.wantRows("results", `,Creatinine,0\.9`, 28)
	p.wantRows("results", `,Creatinine \(Urine\),1\d\d\.5`, 28)
}

func TestAWideHospitalGainsATest(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	wide := func(m int, heading, cell string) string {
		file := "MRN,Sample date,K (mmol/L),Na (mmol/L)" + heading + "\n"
		for day := 1; day <= 28; day++ {
			file += fmt.Sprintf("M%d,2025-%02d-%02d,4.%d,%d%s\n", 5000+day%9, m, day, day%10, 130+day%17, cell)
		}
		return file
	}
	p.loads(wide(1, "", ""), january)
	p.loads(wide(2, ",Hb (g/dL)", ",13.5"), february)
	faulty := p.loads(strings.Replace(wide(3, "", ""), "2025-03-09", "2025-03-99", 1), march)
	p.loads("MRN,Sample date,K (mmol/L),Na (mmol/L)\nM5000,2025-03-09,4.9,139\n", march+"&amends="+faulty.DeliveryID.String())

	p.wantRows("results", `,K,4\..*mmol/L`, 3*28)
	p.wantRows("results", `,Hb,13\.5.*g/dL`, 28)
}

func TestAnAnswerSparesALaterFile(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	kept := p.asks(further(1, unclearHeader, unclearLine), january, "")
	p.loads(further(1, "patient,taken,test,value,unit", "%[1]s,%[2]s,%[3]s,%[4]s1,mmol/L"), january)

	if _, err := p.Answer(t.Context(), kept.DeliveryID, ingest.Answer{}); ingesttest.Code(err) != "held-outdated" {
		t.Errorf("the answer gives %v", err)
	}
	p.wantRows("results", `,K,4\.\d1`, 28)
}

func TestMonthsComeFromTheDates(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	p.loads(month(1), "")
	r := p.loads(month(2)+strings.TrimPrefix(month(3), header), "")
	if len(r.Months) != 2 || r.Months[0].Period != "2025-02" || r.Accepted != 2*56 {
		t.Errorf("the receipt has the months %+v", r.Months)
	}
	p.wantRows("results", "final", 3*56)
}

func TestSwappedHeadingsAreNotRemembered(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	p.loads(month(1, `;(135|3,5);(145|5,1);`, ";$2;$1;"), january+"&columns=ref_low:ref_high|ref_high:ref_low")
	p.loads(month(2), february)
	p.wantRows("results", `mmol/L,135\.0+,.*145\.0+`, 2*28)
}

func TestAnEmptyHeadingIsReadOnceItIsFilled(t *testing.T) {
	t.Parallel()
	const long, line = "Patient ID,Collected,Analyte,Result,Units,", "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L,"
	for heading, c := range map[string]struct{ filled, stored string }{
		"Text Result":   {",K,,mmol/L,positive", ",K,NULL,.*positive"},
		"Specimen Type": {",K,64.$1,mmol/L,Urine", `,K \(Urine\),64`},
	} {
		p := setUp(t, month(1))
		p.loads(further(1, long+heading, line), january)
		if !p.loads(further(2, long+heading, line), february).Remembered {
			t.Errorf("%s is read anew although it is still empty", heading)
		}

		some := regexp.MustCompile(`,K,4\.([234]),mmol/L,`)
		p.loadAnswering(some.ReplaceAllString(further(3, long+heading, line), c.filled), march)
		p.wantRows("results", c.stored, 10)
	}
}

// loadAnswering sends a file of the source B, and accepts its question and its findings.
func (p *platform) loadAnswering(file, query string) {
	p.t.Helper()
	r := ingesttest.Must(p.try(file, "source=B&"+query))
	for r.State == receipt.StateHeld {
		r = ingesttest.Must(p.Approve(p.t.Context(), r.DeliveryID, "steward", txn.Choices{}))
	}
}

func TestAnEmptyColumnOfAWideFileWaitsForItsCells(t *testing.T) {
	t.Parallel()
	const header = "MRN,Collected,K (mmol/L),NA (mmol/L),Ferritin,Presenting complaint"
	file := func(m int, rest string) string {
		file := header + "\n"
		for day := 1; day <= 28; day++ {
			file += fmt.Sprintf("73%04d,2025-%02d-%02d,4.%d,%d,%s\n", 37*(day%14), m, day, day%9, 130+day%17, rest)
		}
		return file
	}
	for _, sample := range []string{month(1), file(1, ",")} {
		p := setUp(t, sample)
		p.loads(file(1, ","), january)
		p.loads(file(2, "88.5,"), february)
		p.wantRows("results", "Ferritin,88.5", 28)
		kept := p.asks(file(3, "90.5,fell at home and lives alone"), march, "Presenting complaint")
		p.answer(kept, ingest.Answer{})
		p.wantRows("results", "lives alone", 0)
	}
}

func TestAFurtherHospitalsCancellationsHold(t *testing.T) {
	t.Parallel()
	for heading, mark := range map[string]string{"Cancelled": "Y", "Storno": "X", "Deleted": "1"} {
		file := further(1, "Patient ID,Collected,Analyte,Result,Units,"+heading, "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L,")
		file = strings.ReplaceAll(file, "4.2,mmol/L,", "4.2,mmol/L,"+mark)
		r := ingesttest.Must(setUp(t, month(1)).try(file, "source=B&"+january))
		if !strings.Contains(r.HeldFor, "seems to cancel") {
			t.Errorf("%s: held for %q", heading, r.HeldFor)
		}
	}
}

func TestAMistypedHeadingIsNoAnswer(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1))
	kept := p.asks(further(1, unclearHeader, unclearLine), january, "Kartya")
	for _, choices := range []blueprint.Choices{
		{Roles: map[string]string{"unit": "Mibben"}}, {Roles: map[string]string{"patient": "Karty"}},
	} {
		_, err := p.Answer(t.Context(), kept.DeliveryID, ingest.Answer{Choices: choices})
		if ingesttest.Code(err) != "bad-parameter" {
			t.Errorf("%v gives %v", choices.Roles, err)
		}
	}
	p.answer(kept, ingest.Answer{})
	p.wantRows("results", "730.*mmol/L", 56)
}

func TestASpecimenThatDividesNothingFillsItsColumn(t *testing.T) {
	t.Parallel()
	p := setUp(t, month(1, "status$", "specimen", ";final$", ";Serum"))
	p.loads(further(1, "Patient ID,Collected,Analyte,Result,Units,Material", "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L,Urine"), january)
	p.wantRows("results", "730.*Urine", 56)
}

func TestAMendedFileReplacesTheHeldOne(t *testing.T) {
	t.Parallel()
	const header, line = "Patient ID,Collected,Analyte,Result,Units", "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L"
	p := setUp(t, month(1))
	p.loads(further(1, header, line), january)
	for query, c := range map[string]struct{ faulty, query string }{
		february: {further(2, header, "%[1]s.0,%[2]s,%[3]s,%[4]s,mmol/L"), february},
		march:    {further(3, header, line), "period=2025-04"},
	} {
		held := ingesttest.Must(p.try(c.faulty, "source=B&"+c.query))
		p.loads(strings.ReplaceAll(c.faulty, ".0,", ","), query)
		if _, err := p.Approve(t.Context(), held.DeliveryID, "steward", txn.Choices{}); err == nil {
			t.Errorf("the file that was held for %q still counts", held.HeldFor)
		}
	}
	p.wantRows("results", "730", 3*56)
}

func TestAMendedFileWithOtherValuesWaitsForItsMode(t *testing.T) {
	t.Parallel()
	const header = "Patient ID,Collected,Analyte,Result,Units"
	p := setUp(t, month(1))
	p.loads(further(1, header, "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L"), january)
	faulty := further(2, header, "%[1]s.0,%[2]s,%[3]s,%[4]s,mmol/L")
	held := ingesttest.Must(p.try(faulty, "source=B&"+february))

	mended := strings.NewReplacer(".0,2", ",2", ",K,4.1,", ",K,4.2,").Replace(faulty)
	asked := ingesttest.Must(p.try(mended, "source=B&"+february))
	if !asked.NeedsMode {
		t.Fatalf("the file is %s, with the notes %q", asked.State, asked.Notes)
	}

	ingesttest.Must(p.Approve(t.Context(), asked.DeliveryID, "steward", txn.Choices{Mode: "replace"}))
	if _, err := p.Approve(t.Context(), held.DeliveryID, "steward", txn.Choices{}); err == nil {
		t.Error("the faulty file still counts")
	}
	p.wantRows("results", "730", 2*56)
}

func TestABareIDIsOfferedAsThePatient(t *testing.T) {
	t.Parallel()
	file := "id,bilirubin,albumin,platelets,seen\n"
	for row := range 90 {
		file += fmt.Sprintf("%d,%d.%d,3.%d,%d,2025-01-%02d\n", row/3+1, row/3+1, row%7, row%9, 150+row*7%90, row%28+1)
	}
	b := propose(t, file)
	offersID := func(q blueprint.Question) bool { return q.Role == "patient" && q.Choices[0] == "id" }
	if b.Measure.Test == "id" || !slices.ContainsFunc(b.Questions, offersID) {
		t.Errorf("the test is %q, and the questions are %+v", b.Measure.Test, b.Questions)
	}
}

func TestASecondPartSparesAFirstOneWithFaultyPatients(t *testing.T) {
	t.Parallel()
	const header = "Patient ID,Collected,Analyte,Result,Units"
	p := setUp(t, month(1))
	p.loads(further(1, header, "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L"), january)
	first := ingesttest.Must(p.try(further(2, header, "%[1]s.0,%[2]s,%[3]s,%[4]s,mmol/L"), "source=B&"+february))
	second := strings.NewReplacer("\n730", "\n731", ",K,4.1,", ",K,4.0,", ",K,4.2,", ",K,4.3,")
	file := second.Replace(further(2, header, "%[1]s,%[2]s,%[3]s,%[4]s,mmol/L"))
	asked := ingesttest.Must(p.try(file, "source=B&"+february))
	ingesttest.Must(p.Approve(t.Context(), asked.DeliveryID, "steward", txn.Choices{Mode: "append"}))

	ingesttest.Must(p.Approve(t.Context(), first.DeliveryID, "steward", txn.Choices{}))
	p.wantRows("results", ",2025-02-", 2*56)
}
