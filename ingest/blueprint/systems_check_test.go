package blueprint_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// outcome is what became of the exports of one layout. Without a refusal and without faults, it is right.
type outcome struct {
	asked   []string // roles, or the months of kept files
	roles   string   // which column got which role
	refusal error
	faults  []string // differences between the table and the known results
	leaks   []string // columns that identify the patient, and were kept

	files, held int
}

// checkSystems sends each layout in three ways for twelve months, and logs the score. A refusal or a hold lowers the
// score, but is no failure.
func checkSystems(t *testing.T, systems []system) {
	var exports []systemFile
	for i, s := range systems {
		exports = append(exports, s.exports(i)...)
	}

	for way, follow := range map[string]func(systemFile, *testing.T) outcome{
		"sample": systemFile.asSample, "first load": systemFile.asFirstLoad, "further hospital": systemFile.asFurtherHospital,
	} {
		t.Run(way, func(t *testing.T) {
			score := map[string]int{}
			for _, e := range testtier.OneIn(t, 5, exports) {
				e.months = 2 // the second shows that the reading of other headings is remembered
				if e.variant == "plain" {
					e.months = testtier.Size(t, 2, 12)
				}
				t.Run(e.name+"/"+e.variant, func(t *testing.T) { follow(e, t).judge(t, score) })
			}
			for _, what := range slices.Sorted(maps.Keys(score)) {
				t.Logf("score: %d %s", score[what], what)
			}
		})
	}
}

func (o outcome) judge(t *testing.T, score map[string]int) {
	score["files"] += o.files
	score["held files"] += o.held
	report := fmt.Sprintf("asked %v; %s", o.asked, o.roles)
	switch {
	case len(o.faults) > 0:
		score["silently wrong"]++
		t.Errorf("silently wrong: %s; %s", strings.Join(o.faults, "; "), report)
	case o.refusal != nil:
		score["refused"]++
		t.Logf("refused: %v; %s", o.refusal, report)
	case len(o.asked) > 1:
		score["right with more questions"]++
		t.Logf("right: %s", report)
	default:
		score["right with at most one question"]++
	}
	if len(o.leaks) > 0 {
		t.Errorf("identifying columns are kept: %v", o.leaks)
	}
}

// sendMonths loads the file of each month into "results". It approves held files, and answers questions truthfully.
func (e systemFile) sendMonths(p *platform, o *outcome) {
	for month := range e.months {
		period := time.Date(2025, time.March+time.Month(month), 1, 0, 0, 0, 0, time.UTC).Format("2006-01")
		r, err := p.try(e.file(month), "period="+period)
		if err == nil && r.Question != nil {
			o.asked = append(o.asked, period)
			r, err = p.Answer(p.t.Context(), r.DeliveryID, e.answerTo(r.Question))
		}
		if err == nil && r.Question != nil {
			err = fmt.Errorf("still unclear: %s", r.Question.Doubts)
		} else if err == nil && r.Rejected > 0 {
			err = fmt.Errorf("%d of %d lines are rejected", r.Rejected, r.RecordsIn)
		}
		if err != nil {
			o.refusal = fmt.Errorf("%s: %w", period, err)
			return
		}
		if o.files++; r.State == receipt.StateHeld {
			o.held++
			p.t.Logf("%s is held: %s", period, r.HeldFor)
			ingesttest.Must(p.Approve(p.t.Context(), r.DeliveryID, "steward", txn.Choices{}))
		}
	}
}

// answerTo names the headings of the roles that a question shows wrongly. The table's columns are named like their roles.
func (e systemFile) answerTo(q *receipt.Question) ingest.Answer {
	choices := blueprint.Choices{Roles: map[string]string{}}
	var tests []string
	for i, h := range q.Headings {
		role, shown := e.fields[i].role, strings.Replace(h.Column, "taken", "time", 1)
		_, isRole := blueprint.Roles()[role]
		switch {
		case strings.HasPrefix(role, "only:") && h.Test == "":
			tests = append(tests, h.Heading)
		case !strings.HasPrefix(role, "only:") && h.Test != "" && e.wide:
			choices.Omit = append(choices.Omit, h.Heading)
		case role == "specimen" && !strings.Contains(shown, "+"), isRole && role != "name" && role != "specimen" && shown != role:
			choices.Roles[role] = q.Headings[e.position(role)].Heading
		case shown == "time" && e.position("time") < 0:
			choices.Roles["time"] = ""
		}
	}
	if tests != nil {
		choices.Roles["tests"] = strings.Join(tests, "|")
	}
	return ingest.Answer{Choices: choices}
}

// asFurtherHospital sends the files to a table that another layout has set up.
func (e systemFile) asFurtherHospital(t *testing.T) (o outcome) {
	b := propose(t, month(1))
	p := setUpAs(t, b)
	if e.sendMonths(p, &o); o.refusal == nil {
		o.faults = e.faultsOf(p.storedResults(b))
	}
	return o
}

// asFirstLoad lets the first file create the table, which must then hold the files' own lines and cells.
func (e systemFile) asFirstLoad(t *testing.T) (o outcome) {
	p := &platform{ingesttest.New(t), t}
	if e.sendMonths(p, &o); o.refusal != nil {
		return o
	}
	var lines [][]string
	for month := range e.months {
		lines = append(lines, e.lines(month)[1:]...)
	}
	table, _ := p.Log.Snapshot().Table("results")
	for i, c := range e.fields {
		if c.role == "" || c.role == "time" {
			continue
		}
		var sent []storedResult
		for _, line := range lines {
			sent = append(sent, storedResult{value: line[i]})
		}
		stored := p.storedResults(&blueprint.Blueprint{Measure: measure.Columns{Value: table.Columns[i].Name}})
		cell := func(r storedResult) string { return canonical(strings.ReplaceAll(r.value, ",", ".")) }
		if missing := missingCells(stored, sent, cell); len(missing) > 0 || len(stored) != len(sent) {
			o.faults = append(o.faults, fmt.Sprintf("%s has %d cells of %d, and lacks %.5q", c.heading, len(stored),
				len(sent), missing[:min(len(missing), 3)]))
		}
	}
	return o
}

// asSample accepts the proposal to the letter, and answers its questions truthfully.
func (e systemFile) asSample(t *testing.T) (o outcome) {
	opts := ingest.Options{Options: dialect.Options{DetectPreset: true}}
	sniffed := ingesttest.Must(ingest.Sniff(t.Context(), strings.NewReader(e.file(0)), opts))
	b := blueprint.Propose(sniffed, nil, "")

	// A blueprint may respell headings, so columns are matched by position.
	var headings []string
	for _, c := range b.Columns {
		if !c.Added {
			headings = append(headings, c.Heading)
		}
	}
	if len(headings) != len(e.fields) {
		t.Fatalf("the file has %d columns, but the proposal has %q", len(e.fields), headings)
	}
	fieldOf := func(heading string) exportColumn {
		if i := slices.Index(headings, heading); i >= 0 {
			return e.fields[i]
		}
		return exportColumn{heading: heading}
	}

	choices := blueprint.Choices{Roles: map[string]string{}}
	for len(b.Questions) > 0 {
		q := b.Questions[0]
		o.asked = append(o.asked, q.Role)
		switch at := e.answer(q.Role, fieldOf(b.Measure.Value)); {
		case q.Role == "layout":
			choices.Layout = blueprint.LongLayout
		case q.Role == "tests":
			isOther := func(heading string) bool { return !strings.HasPrefix(fieldOf(heading).role, "only:") }
			choices.Roles[q.Role] = strings.Join(slices.DeleteFunc(q.Choices, isOther), "|")
		case at >= 0:
			choices.Roles[q.Role] = headings[at]
		default: // the layout has no such column
			choices.Roles[q.Role] = ""
		}
		b = ingesttest.Must(choices.Propose(sniffed))
	}

	o.roles = describeRoles(b, fieldOf)
	patient := fieldOf(b.Patient)
	for _, c := range b.Columns {
		field := fieldOf(c.Heading)
		isSecondNumber := field.role == "patient" && field != patient && b.Patient != ""
		if c.Name != "" && (field.role == "secret" || isSecondNumber) {
			o.leaks = append(o.leaks, field.heading+"="+field.cell)
		}
	}
	if !b.HasMeasure() {
		o.refusal = errors.New("no table of results")
		return o
	}

	p := setUpAs(t, b)
	if e.sendMonths(p, &o); o.refusal == nil {
		o.faults = e.faultsOf(p.storedResults(b))
	}
	return o
}

// faultsOf compares the stored rows with the known results. A table may take any number of the patient, and a converted
// copy of the results.
func (e systemFile) faultsOf(rows []storedResult) (fewest []string) {
	var known, converted []knownResult
	for month := range e.months {
		for _, r := range e.results(month) {
			known, converted = append(known, r), append(converted, r.inSI())
		}
	}
	forms := [][]knownResult{known}
	if e.position("si_value") >= 0 {
		forms = append(forms, converted)
	}
	for _, c := range e.fields {
		for i := 0; i < len(forms) && c.role == "patient"; i++ {
			faults := e.compare(rows, forms[i], c)
			if len(faults) == 0 {
				return nil
			}
			if fewest == nil || len(faults) < len(fewest) {
				fewest = faults
			}
		}
	}
	return fewest
}

// answer returns the position of the column that truly has a role, or -1. A unit or limit goes with the value.
func (e systemFile) answer(role string, value exportColumn) int {
	if at := e.position("si_" + role); at >= 0 && value.role == "si_value" {
		return at
	}
	if at := e.position("range"); at >= 0 && strings.HasPrefix(role, "ref_") {
		return at
	}
	return e.position(role)
}

func describeRoles(b *blueprint.Blueprint, fieldOf func(string) exportColumn) string {
	var parts []string
	add := func(role, heading string) {
		if field := fieldOf(heading); heading != "" {
			parts = append(parts, role+":"+field.heading+"="+field.cell)
		}
	}
	add("patient", b.Patient)
	add("time", b.Measure.Time)
	add("test", b.Measure.Test)
	add("value", b.Measure.Value)
	add("unit", b.Measure.Unit)
	add("low", b.Measure.RefLow)
	add("high", b.Measure.RefHigh)
	for _, c := range b.Columns {
		if c.PartOf != "" {
			add("part", c.Heading)
		}
	}
	return strings.Join(parts, " ")
}

// storedResult has the cells of a row by their roles. NULL is empty.
type storedResult struct{ patient, time, test, value, unit, low, high string }

func (p *platform) storedResults(b *blueprint.Blueprint) []storedResult {
	table, _ := p.Log.Snapshot().Table("results")
	var segments []schema.Segment
	for s := range p.Log.Snapshot().Segments(table.ID) {
		segments = append(segments, *s)
	}
	var columns []uint32
	for _, c := range table.Columns {
		columns = append(columns, c.ID)
	}

	var rows []storedResult
	err := p.Writer().Rows().Read(p.t.Context(), table, columns, segments, func(read *batch.Batch) {
		for row := range read.Len {
			cell := func(name string) string {
				isNamed := func(c schema.Column) bool { return strings.EqualFold(c.Name, name) }
				i := slices.IndexFunc(table.Columns, isNamed)
				if i < 0 || read.Cols[i].Value(row).Null {
					return ""
				}
				return read.Cols[i].Value(row).String()
			}
			m := b.Measure
			value := strings.TrimPrefix(cell(schema.ComparatorRole.Name(m.Value)), "=") + cell(m.Value)
			if cell(m.Value) == "" {
				value = cell(schema.TextRole.Name(m.Value))
			}
			rows = append(rows, storedResult{
				cell(b.Patient), canonicalTime(cell(m.Time)), cell(m.Test), canonical(value), cell(m.Unit),
				canonical(cell(m.RefLow)), canonical(cell(m.RefHigh)),
			})
		}
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return rows
}

// canonical removes differences of case and trailing zeros: "<0.50" becomes "<0.5".
func canonical(value string) string {
	digits := strings.TrimPrefix(value, "<")
	number, err := strconv.ParseFloat(digits, 64)
	if err != nil {
		return strings.ToLower(value)
	}
	return strings.TrimSuffix(value, digits) + strconv.FormatFloat(number, 'f', -1, 64)
}

// canonicalTime cuts a stored time to seconds, and midnight to its day. No known result is taken at midnight.
func canonicalTime(stored string) string {
	stored = strings.Replace(stored[:min(len(stored), len(time.DateTime))], "T", " ", 1)
	return strings.TrimSuffix(stored, " 00:00:00")
}

// expected returns the row that a result should become. A table may store the day alone, and a unit's number as its
// unit; sample shows whether it does.
func (e systemFile) expected(r knownResult, patient exportColumn, sample []storedResult) storedResult {
	want := storedResult{patient: e.cell(patient, r), test: r.code + " in " + r.specimen(), value: canonical(r.value())}
	if e.position("time") >= 0 {
		want.time = r.taken.Format(time.DateOnly)
		if len(sample[0].time) > len(time.DateOnly) {
			want.time = r.taken.Format(time.DateTime)
		}
	}

	hasUnits := slices.ContainsFunc(sample, func(row storedResult) bool { return row.unit != "" })
	only := e.position("only:" + r.code)
	if e.position("unit") >= 0 || only >= 0 && strings.Contains(e.fields[only].heading, r.unit+")") {
		want.unit = r.unit
	} else if at := e.position("unit_id"); at >= 0 && hasUnits {
		want.unit = e.cell(e.fields[at], r)
	}
	if e.position("ref_low") >= 0 || e.position("range") >= 0 {
		want.low, want.high = canonical(r.low), canonical(r.high)
	}
	return want
}

// compare returns the differences between the stored rows and the known results.
func (e systemFile) compare(rows []storedResult, known []knownResult, patient exportColumn) (faults []string) {
	if len(rows) != len(known) {
		return []string{fmt.Sprintf("%d rows for %d results", len(rows), len(known))}
	}
	var wanted []storedResult
	for _, r := range known {
		wanted = append(wanted, e.expected(r, patient, rows))
	}

	// Each role is first compared alone, which names the one that is wrong.
	for _, role := range []struct {
		name string
		of   func(storedResult) string
	}{
		{"patient", func(r storedResult) string { return r.patient }},
		{"time", func(r storedResult) string { return r.time }},
		{"value", func(r storedResult) string { return r.value }},
		{"unit", func(r storedResult) string { return r.unit }},
		{"range", func(r storedResult) string { return r.low + ".." + r.high }},
	} {
		if missing := missingCells(rows, wanted, role.of); len(missing) > 0 {
			surplus := missingCells(wanted, rows, role.of)
			faults = append(faults, fmt.Sprintf("%s in %d rows, such as %q for %q",
				role.name, len(missing), surplus[0], missing[0]))
		}
	}
	if len(faults) > 0 {
		return faults
	}
	return compareRows(rows, wanted)
}

// missingCells returns the wanted cells that the rows lack, counting repeats.
func missingCells(rows, wanted []storedResult, cell func(storedResult) string) (missing []string) {
	stored := map[string]int{}
	for _, row := range rows {
		stored[cell(row)]++
	}
	for _, want := range wanted {
		stored[cell(want)]--
		if stored[cell(want)] < 0 {
			missing = append(missing, cell(want))
		}
	}
	return missing
}

// compareRows accepts any spelling of the tests that divides the results as the true tests do.
func compareRows(rows, wanted []storedResult) []string {
	byTest := func(all []storedResult) map[string]string { // the tests by their sorted results
		groups, tests := map[string][]string{}, map[string]string{}
		for _, r := range all {
			test := r.test
			r.test = ""
			groups[test] = append(groups[test], fmt.Sprint(r))
		}
		for test, results := range groups {
			tests[fmt.Sprint(slices.Sorted(slices.Values(results)))] = test
		}
		return tests
	}
	stored := byTest(rows)
	for results, test := range byTest(wanted) {
		if stored[results] == "" {
			return []string{fmt.Sprintf("none of the tests %q has just the results of %s", slices.Sorted(maps.Values(stored)), test)}
		}
	}
	return nil
}
