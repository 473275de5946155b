package blueprint_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
)

// Each layout must load into the table that it has set up, and into another by the command of its refusal.
func TestLayouts(t *testing.T) {
	const apart = ";collection_date;collection_time;"
	for name, c := range map[string]struct {
		edits []string
		rows  string // matches 28
	}{
		"other limits":          {[]string{"ref_low;ref_high", "Normal from;Normal to"}, "135.0000,145.0000"},
		"NA as a limit":         {[]string{";3,5;", ";NA;"}, "Z,NA,"},
		"words as limits":       {[]string{";3,5;5,1", ";-;<5,1"}, "K,.*5.1000"},
		"twelve digits":         {[]string{`-(..)-(..) 07:`, "${1}${2}07"}, "T07:05:00Z,K"},
		"early days":            {[]string{`2025-01-(\d)\d`, "01/1$1/2025"}, "2025-01-1.*,K"},
		"seven places":          {[]string{`07:05`, "07:05:00.1234567"}, "00.123456Z,K"},
		"date and time":         {[]string{";taken;", apart, " 07:05", ";7:05 PM"}, "T19:05:00Z,K"},
		"compact date and time": {[]string{";taken;", apart, `-(..)-(..) 07:`, "$1$2;7"}, "T07:05:00Z,K"},
		"time with a point":     {[]string{";taken;", apart, " 07:05", ";7.05"}, "T07:05:00Z,K"},
		"time beside midnight":  {[]string{";taken;", ";taken;time;", " 07:05", " 00:00:00;07:05"}, "T07:05:00Z,K"},
		"sign":                  {[]string{";value;", ";op;value;", ";K;", ";K;LT;", ";NA;", ";NA;=;"}, `K,4.\d+,<,`},
	} {
		t.Run(name, func(t *testing.T) {
			file := month(1, c.edits...)
			own, other := setUp(t, file), setUp(t, month(1))
			if r, err := own.try(file, january); err != nil || r.Rejected > 0 {
				t.Fatalf("the table refuses its sample: %v", err)
			}
			own.wantRows("results", c.rows, 28)
			other.send(file, january, "")
			other.wantRows("results", c.rows, 28)
		})
	}
}

func TestMergedCellsAreCorrected(t *testing.T) {
	p := setUp(t, month(1))
	apart := []string{";taken;", ";day;time;", " 07:05", ";07:05"}
	r := p.send(month(1, append(apart, "^(001011.*)07:05", "${1}noon")...), january+"&max_rejects=1", "")
	p.wantRows("results", "T07:05", 55)
	p.send(month(1, append(apart, "^001011", "x", "^0.*\n", "", "^x", "001011")...), january+"&amends="+r.DeliveryID.String(), "")
	p.wantRows("results", "T07:05", 56)
}

func TestOpenHeadingsAreAsked(t *testing.T) {
	for want, edits := range map[string][]string{
		"X":        {"ref_low;ref_high", "X", ";(145|5,1);f", ";f"},
		"ref_min":  {"ref_low;ref_high", "ref_max;ref_min"},
		"case_no":  {"patient", "case_no"},
		"reported": {"taken", "reported"},
	} {
		setUp(t, month(1)).asks(month(1, edits...), january, want)
	}
}

const observations = `{"resourceType":"Observation","id":"a1","meta":{"versionId":"1"},"status":"final",` +
	`"code":{"coding":[{"system":"urn:own","code":"crp"},{"system":"http://loinc.org","code":"1988-5","display":"CRP"}]},` +
	`"subject":{"reference":"Patient/1","display":"Jane Doe"},"effectiveDateTime":"2025-01-02T08:00:00+01:00",` +
	`"valueQuantity":{"value":1.125,"comparator":"<","unit":"mg/L"},"referenceRange":[{"high":{"value":5}}]}
{"id":"a2","resourceType":"Observation","status":"final","code":{"coding":[{"code":"HIV"}]},` +
	`"subject":{"reference":"Patient/2"},"effectivePeriod":{"start":"2025-01-03T08:00:00Z"},` +
	`"valueCodeableConcept":{"text":"negative"}}
{"resourceType":"Observation","id":"a3","status":"entered-in-error","code":{"text":"K"},` +
	`"subject":{"reference":"Patient/2"},"effectiveInstant":"2025-01-04T08:00:00Z","valueInteger":4}
`

func TestFHIRObservations(t *testing.T) {
	german := month(1, "^result_id.*", "Befund-Nr;PatNr;Abnahme;Analyt;Wert;Einheit;Untergrenze;Obergrenze;Status")
	for sample, query := range map[string]string{observations: "", month(1): "&preset=fhir", german: ""} {
		p := setUp(t, sample)
		p.send(observations, january+query, "")
		p.wantRows("results", "a1,Patient/1,2025-01-02T07:00:00Z,1988-5,(CRP,)?1.1250,<,NULL,mg/L,NULL,5.0000", 1)
		p.wantRows("results", "a2,Patient/2,2025-01-03T08:00:00Z,HIV,.*negative", 1)
		p.wantRows("results", "(a3|Doe)", 0)
		p.send(strings.Replace(observations, `"valueInteger":4`, `"component":[{}]`, 1), january, "components")
	}

	p := setUp(t, month(1))
	const paths = "$.effectivePeriod.start:taken|effectiveDateTime:taken|effectiveInstant:taken"
	ingesttest.Must(p.try(observations, "table=paths&force=1&columns="+paths))
	p.wantRows("paths", "2025-01-0.T", 3)
}

func TestResultsInTwoColumnsAreKept(t *testing.T) {
	for _, edits := range [][]string{
		{";value;", ";result_numeric;result_text;", `NA;\d+`, "$0;", "K;4,.", "K;;negative"},
		{";value;", ";ORD_NUM_VALUE;ORD_VALUE;", `NA;(\d+)`, "$0;$1", "K;4,.", "K;;negative"},
	} {
		p := setUp(t, month(1))
		p.send(month(1, edits...), january, "")
		p.wantRows("results", "(K,.*negative|NA,1)", 56)
	}
}
