package advise

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// Diagnosis examines rejected records one column at a time.
type Diagnosis struct {
	// Problems counts bad cells by column and reason, and malformed records by reason.
	Problems reject.Problems
	// PointProven rules out decimal=, as a remedy: it would turn the 1.234 beside a 1.5 into 1234.
	PointProven bool
	// Codes has the different values of each text column in the accepted rows, where they are few.
	Codes [][]string
	// HasTests rules out null=NA, which the source's record would also apply to next month's sodium.
	HasTests bool

	file      *dialect.File
	table     *schema.Table
	plan      *convert.Plan
	columns   map[int]*columnState // the columns with bad cells
	examined  int64                // well-formed rejected records
	textWords map[string]bool      // the placeholders that text columns have, in the chunks with rejects
}

// columnState counts a column's bad cells, and how many of them each remedy would leave.
type columnState struct {
	bad       int64
	nullWords map[string]int64
	notations []notation
	tooFine   int64
	flagged   int64
	misfits   misfits
}

// notation is a candidate declaration for a column.
type notation struct {
	option, value string
	form          convert.Form
	fixed         int64 // bad cells that it reads, minus good cells that it does not
}

// MaxColumns is the widest table worth diagnosing: the cost grows with the square of the width.
const MaxColumns = 256

// NewDiagnosis returns an empty diagnosis of a conversion.
func NewDiagnosis(file *dialect.File, table *schema.Table, plan *convert.Plan) *Diagnosis {
	return &Diagnosis{
		file: file, table: table, plan: plan, columns: map[int]*columnState{}, textWords: map[string]bool{},
	}
}

// Examine adds the rejects of a chunk.
func (d *Diagnosis) Examine(ch *csvscan.Chunk, rejects []convert.Reject) {
	rejected := *ch
	rejected.Records = nil
	for _, r := range rejects {
		if r.Column < 0 || r.Reason == convert.NoKey || len(d.plan.Types) > MaxColumns {
			d.count(ch, r)
		} else {
			rejected.Records = append(rejected.Records, ch.Records[r.Record])
		}
	}
	if len(rejected.Records) == 0 {
		return
	}

	d.examined += int64(len(rejected.Records))
	for column, field := range d.plan.Fields {
		if field >= 0 && d.plan.Types[column] != schema.TypeVarchar {
			d.examineColumn(&rejected, column)
		} else if field >= 0 {
			d.findPlaceholders(ch, field)
		}
	}
}

func (d *Diagnosis) count(ch *csvscan.Chunk, r convert.Reject) {
	record := reject.Describe(ch, r, d.table, d.file, 0)
	d.Problems.Add(&record)
}

func (d *Diagnosis) examineColumn(ch *csvscan.Chunk, column int) {
	form := d.plan.Forms[column]
	bad := d.badCells(ch, column, form)
	if len(bad) == 0 {
		return
	}
	state := d.columns[column]
	if state == nil {
		state = &columnState{nullWords: map[string]int64{}, notations: notationsFor(d.table.Columns[column], form)}
		d.columns[column] = state
	}

	separators := form
	if form.Point == 0 {
		separators.Point, separators.Thousands = d.plan.Rules.Point, d.plan.Rules.Thousands
	}
	state.bad += int64(len(bad))
	for _, r := range bad {
		r.Column = int32(column)
		d.count(ch, r)
		cell := bytes.TrimSpace(ch.Bytes(ch.Row(&ch.Records[r.Record])[d.plan.Fields[column]]))
		switch {
		case placeholder.Match(cell):
			state.nullWords[string(cell)]++
		case r.Reason == convert.TooFine:
			state.tooFine++
		case d.needsCutFlags(column, cell):
			state.flagged++
		default:
			state.misfits.add(string(cell), r.Reason, d.plan.Types[column], separators)
		}
	}

	for i := range state.notations {
		n := &state.notations[i]
		n.fixed += int64(len(bad) - len(d.badCells(ch, column, n.form)))
	}
	state.notations = slices.DeleteFunc(state.notations, func(n notation) bool { return n.fixed <= 0 })
}

// needsCutFlags reports whether flags=cut would read a bad cell. Among integers that are not known to be results, 123A
// is more likely a code.
func (d *Diagnosis) needsCutFlags(column int, cell []byte) bool {
	rules, t := &d.plan.Rules, d.plan.Types[column]
	if rules.CutFlags || !t.IsNumeric() || !rules.MayHaveFlags(d.plan.Fields[column]) {
		return false
	}
	mayHoldCodes := d.file.FlagScope.Only == "" && t.IsExact() && t.Scale == 0
	return convert.HasFlag(cell) && (!mayHoldCodes || !isIdentifier(string(cell)))
}

// badCells converts one column on its own.
func (d *Diagnosis) badCells(ch *csvscan.Chunk, column int, form convert.Form) []convert.Reject {
	plan := *d.plan
	plan.Key, plan.Times = nil, nil
	plan.Types, plan.Fields = plan.Types[column:column+1], plan.Fields[column:column+1]
	plan.Forms, plan.Companions = []convert.Form{form}, nil
	return convert.NewConverter(&plan, convert.NewDictionaries(&plan, true), nil).Convert(ch, nil).Rejects
}

// placeholder matches the words that may be proposed for null=. The list is closed because errors are logged, and must
// not quote patient data.
var placeholder = regexp.MustCompile(
	`(?i)^(#?n[./]?[ad]\.?|k\.? ?a\.?|null|nil|none|nan|missing|unknown|\\N|[-?.*]{1,3})$`)

// notationsFor lists the declarations worth trying, likeliest first.
func notationsFor(column schema.Column, base convert.Form) (list []notation) {
	if column.Type.IsNumeric() {
		comma, grouped := base, base
		comma.Point, comma.Thousands = ',', 0
		grouped.Point, grouped.Thousands = '.', ','
		return []notation{
			{option: "decimal", value: ",", form: comma}, {option: "thousands", value: ",", form: grouped},
		}
	}
	if !column.Type.IsTemporal() || strings.ContainsAny(column.Name, ":|") {
		return nil
	}

	for _, text := range []string{
		"%d/%m/%Y", "%m/%d/%Y", "%d.%m.%Y", "%d-%m-%Y", "%m-%d-%Y", "%Y%m%d",
		"%d/%m/%y", "%m/%d/%y", "%d.%m.%y", "%d-%m-%y", "%d-%b-%y", "%d%m%Y", "%m%d%Y",
		"%Y%m%d%H%i", "%Y%m%d%H%i%s", "%Y%m%d%H%i%z", "%Y%m%d%H%i%s%z", "%Y%m%d %H%i", "%Y%m%dT%H%i%s",
		timefmt.Serial,
	} {
		if pattern, err := timefmt.Compile(text); err == nil {
			base.Date, base.Stamp = pattern, nil
			if pattern.HasTime() {
				base.Date, base.Stamp = nil, pattern
			}
			list = append(list, notation{option: "date_formats", value: column.Name + ":" + text, form: base})
		}
	}
	return list
}

// Remedy is a set of options that reads rejected cells.
type Remedy struct {
	Options   map[string]string
	Recovered int64     // a lower bound on the records that are no longer rejected
	Caveats   []string  // choices that the file does not prove
	Readings  []Reading // of the first column for which Options has a guess

	Alterations []Alteration // for cells that no option reads
	Kept        int64        // what they add to Recovered
}

// Remedy chooses the options for a file with the given number of records.
func (d *Diagnosis) Remedy(records int64) Remedy {
	r := Remedy{Options: map[string]string{}, Recovered: d.examined}
	null := slices.Clone(d.file.Dialect.Null)
	for _, column := range slices.Sorted(maps.Keys(d.columns)) {
		state := d.columns[column]
		r.Recovered -= state.bad
		if len(state.notations) > 0 {
			state.misfits.others = 0 // numbers in another notation must not become text
		}
		d.dropHarmfulNullWords(column, state)
		d.addAlterations(&r, d.table.Columns[column], &state.misfits, records)
		if state.flagged > 0 {
			r.Options["flags"] = "cut"
			r.Recovered += state.flagged
			r.Caveats = append(r.Caveats, fmt.Sprintf("flags=cut drops the flag after a number in column %q; first "+
				"check that it is no unit, as in 2 L", d.table.Columns[column].Name))
		}
		if d.file.Parquet != nil {
			continue // no other option applies to its values
		}

		for _, word := range slices.Sorted(maps.Keys(state.nullWords)) {
			if !slices.Contains(null, word) {
				null = append(null, word)
			}
			r.Options["null"] = strings.Join(null, ",")
			r.Recovered += state.nullWords[word]
		}
		if state.tooFine > 0 {
			r.Options["subseconds"] = "cut"
			r.Recovered += state.tooFine
		}
		d.addNotation(&r, column, records)
	}

	if words, ok := r.Options["null"]; ok {
		r.Caveats = append(r.Caveats, fmt.Sprintf("null=%s applies to text columns too", words))
	}
	r.Kept = max(0, r.Recovered+r.Kept) - max(0, r.Recovered)
	r.Recovered = max(0, r.Recovered)
	return r
}

// Reading is one of several notations that fit the cells of a column.
type Reading struct{ Column, Option, Value, Effect string }

// addNotation declares the notation that reads most of a column's bad cells. It requires most records to be affected,
// since a declaration would break the cells written differently.
func (d *Diagnosis) addNotation(r *Remedy, column int, records int64) {
	notations := d.columns[column].notations
	if len(notations) == 0 {
		return
	}
	best := slices.MaxFunc(notations, func(a, b notation) int { return cmp.Compare(a.fixed, b.fixed) })
	if 2*best.fixed <= records || best.option == "decimal" && d.PointProven {
		return
	}

	var readings []Reading
	for _, n := range notations {
		// A pattern with a time begins with the year, so all that fit give the same values.
		if n == best || n.fixed == best.fixed && n.form.Stamp == nil {
			readings = append(readings, d.readingOf(r, column, n))
		}
	}
	chosen := readings[0]
	for _, other := range readings[1:] {
		r.Caveats = append(r.Caveats,
			fmt.Sprintf("%s=%s is a guess: %s=%s fits too", chosen.Option, chosen.Value, other.Option, other.Value))
	}
	if len(readings) > 1 && r.Readings == nil {
		r.Readings = readings
	}
	if best.form.Date != nil && best.form.Date.String() == timefmt.Serial {
		r.Caveats = append(r.Caveats, "serial counts days as a spreadsheet does, from 1900: 45671 is 14 January 2025")
	}
	r.Options[chosen.Option] = chosen.Value
	r.Recovered += best.fixed
}
