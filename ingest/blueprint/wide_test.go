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

// panel returns 36 samples of 12 patients, with two tests that nobody doubts and one further column. Its cells repeat
// those given, in which %d stands for the line and %p for the patient.
func panel(heading string, cells ...string) string {
	file := "mrn;collected;Urea;Calcium;" + heading + "\n"
	for i := range 36 {
		cell := strings.NewReplacer("%d", fmt.Sprint(10+i), "%p", fmt.Sprint(10+i%12)).Replace(cells[(i+i/12)%len(cells)])
		file += fmt.Sprintf("M%d;2025-01-%02d 06:%02d;%d.%d;2.%d;%s\n", 400+i%12, 1+i*5/6, i, 3+i%5, 1+i%9, 11+i, cell)
	}
	return file
}

// fate says what a proposal makes of a column: "test CODE|UNIT", "asked" or "other".
func fate(b *blueprint.Blueprint, heading string) string {
	c := b.Column(heading)
	isAsked := func(q blueprint.Question) bool { return slices.Contains(q.Choices, c.Heading) }
	switch {
	case slices.ContainsFunc(b.Questions, isAsked):
		return "asked"
	case c.ReadAs == blueprint.AsTest:
		return "test " + c.Test.Code + "|" + c.Test.Unit
	case b.Describe(*c) == "":
		return "not named in the summary"
	}
	return "other"
}

func TestAColumnIsATestUnlessShownOtherwise(t *testing.T) {
	fractions, wholes := []string{"11.8", "12.5", "13.0", "14.1", "12.2"}, []string{"81", "97", "104", "66", "90", "75", "88", "71"}
	for _, c := range []struct {
		heading, want string
		cells         []string
	}{
		{"PT", "test PT|", fractions},
		{"PT", "test PT|", wholes},
		{"AT", "test AT|", wholes},
		{"BAS", "test BAS|", fractions},
		{"MONO#", "test MONO#|", fractions},
		{"NRBC#", "test NRBC#|", wholes},
		{"GEN_NM", "test GEN_NM|", wholes},
		{"Fasting insulin", "test Fasting insulin|", wholes},
		{"Leukocytes", "test Leukocytes|", []string{"11200", "14800", "10900", "21000", "12300", "13100", "17700", "10100"}},
		{"Lipase", "test Lipase|", []string{"91 H", "84 H", "31", "77 H", "120 H", "66 H", "45", "93 H"}},
		{"CD4 count", "test CD4 count|", wholes},
		{"NRBC#", "test NRBC#|", []string{""}},
		{"HIV status", "test HIV status|", []string{"reactive", "non-reactive"}},
		{"Bacteria", "test Bacteria|", []string{"few", "many", "rare"}},
		{"Nitrite", "test Nitrite|", []string{"absent", "present", "absent"}},
		{"Blood", "test Blood|", []string{"neg", "trace", "1+", "3+", "neg"}},
		{"Белок", "test Белок|", []string{"отрицательно", "следы", "положительно"}},
		{"Cortisol (morning)", "test Cortisol (morning)|", fractions},
		{"Amylase (S)", "test Amylase (S)|", wholes},
		{"Iron (serum/plasma)", "test Iron (serum/plasma)|", fractions},
		{"Thrombin time (s)", "test Thrombin time|s", fractions},
		{"Iron (total) [µmol/L]", "test Iron (total)|µmol/L", fractions},
		{"Platelets (x10^9/L)", "test Platelets|x10^9/L", wholes},
		{"eGFR (mL/min/1.73m²)", "test eGFR|mL/min/1.73m²", wholes},
		{"Глюкоза, ммоль/л", "test Глюкоза|ммоль/л", fractions},

		{"seq", "other", []string{"%d"}},
		{"age", "other", fractions},
		{"Age at sampling", "other", wholes},
		{"outcome", "other", []string{"0", "1", "1"}},
		{"Kasse", "other", []string{"41%p"}},
		{"Bed#", "other", wholes},
		{"Urea flag", "other", []string{"H", "", "L"}},
		{"Sex", "other", []string{"F", "M", "F"}},
		{"Surname", "other", []string{"Berg%p"}},
		{"Comment", "other", []string{"called the ward", "", "repeat"}},

		{"Fee code", "asked", wholes},
		{"Rückruf", "asked", []string{"+4917%d5512", "+43660%d8871"}},
		{"HCV", "asked", []string{"0", "1", "0"}},
		{"Morphology", "asked", []string{"some target cells, see %d", "as before", "Dr Berg was told"}},
		{"Signatur", "asked", []string{"Berg", "Okafor", "Lind"}},
		{"Zettel", "asked", []string{"7731%d91", "2210%d47", "5092%d13"}},
	} {
		if got := fate(propose(t, panel(c.heading, c.cells...)), c.heading); got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.heading, c.cells, got, c.want)
		}
	}
}

func TestAnAnswerMakesAColumnATest(t *testing.T) {
	file := panel("Morphology", "target cells", "as before", "rouleaux")
	sample := ingesttest.Must(ingest.Sniff(t.Context(), strings.NewReader(file), ingest.Options{}))
	for answer, want := range map[string]int{"morphology": 36, "": 0} {
		b, err := blueprint.Choices{Roles: map[string]string{"tests": answer}}.Propose(sample)
		if err != nil || len(b.Questions) > 0 {
			t.Fatalf("after the answer %q: %+v, %v", answer, b, err)
		}
		p := setUpAs(t, b)
		p.load(file, january)
		p.wantRows("results", ",Morphology,", want)
	}
	if _, err := (blueprint.Choices{Roles: map[string]string{"tests": "Morfology"}}).Propose(sample); err == nil {
		t.Error("a misspelt test is accepted")
	}
}

func TestWholeNumbersBelowMergedCellsAreTests(t *testing.T) {
	lines := strings.Split(panel("Haemoglobin", "131", "127", "144", "119", "150", "138", "122", "141"), "\n")
	for i := 13; i < len(lines)-1; i++ {
		lines[i] = lines[i][len("M400"):]
	}
	if got := fate(propose(t, strings.Join(lines, "\n")), "Haemoglobin"); got != "test Haemoglobin|" {
		t.Error(got)
	}
}

func TestAPersonOverrulesAGuessedColumnOfTests(t *testing.T) {
	file := "patient,taken,decile,kappa,lambda\n"
	for row := range 80 {
		decile := 1 + row%8
		file += fmt.Sprintf("M%d,2025-01-%02d,%d,%d.%d,0.%d\n", 400+row, 1+row%28, decile, decile*decile, 1+row%9, 11+row)
	}
	sample := ingesttest.Must(ingest.Sniff(t.Context(), strings.NewReader(file), ingest.Options{}))
	for _, roles := range []map[string]string{{"test": ""}, {"tests": "kappa|lambda"}} {
		b := ingesttest.Must(blueprint.Choices{Roles: roles, Layout: blueprint.LongLayout}.Propose(sample))
		if got := fate(b, "kappa") + fate(b, "lambda"); got != "test kappa|test lambda|" || b.Measure.Test != "test" {
			t.Errorf("with %v: %s, and the measure %+v", roles, got, b.Measure)
		}
	}
}
