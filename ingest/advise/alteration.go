package advise

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// Alteration is a change to the table that makes room for rejected cells.
type Alteration struct {
	Column  string
	Type    schema.Type
	Add     bool              // the column is a new companion; otherwise it is retyped
	Options map[string]string // of the retype
}

// Command returns the command line that makes the change.
func (a Alteration) Command(table *schema.Table) string {
	if a.Add {
		return "assay sql -c " +
			naming.ShellQuote(fmt.Sprintf("ALTER TABLE %s ADD COLUMN `%s` %s", naming.QuoteTable(table),
				a.Column, a.Type))
	}

	words := []string{
		"assay table retype", naming.ShellQuote(table.Name), naming.ShellQuote(a.Column),
		naming.ShellQuote(a.Type.String()),
	}
	for _, name := range slices.Sorted(maps.Keys(a.Options)) {
		if value := a.Options[name]; value != "" {
			words = append(words, "--set", naming.ShellQuote(name+"="+value))
		}
	}
	return strings.Join(words, " ")
}

// misfits counts the bad cells of a column that are real results, for which the table has no room.
type misfits struct {
	times, codes, limits, words, numbers int64
	others                               int64 // with digits, but no numbers: 5 mg
	whole, scale                         int   // the most digits among the numbers and limits
}

var numberPattern = regexp.MustCompile(`^([<>≤≥=]*) *[-+−]?0*(\d*)(?:\.(\d*?)0*)?(?:[eE]([-+]?\d{1,3}))?$`)

// identifierPattern matches AB1000, 1000-A and 10A7, but not 5mg.
var identifierPattern = regexp.MustCompile(`^(\pL[\pL_./-]*\d[\w./-]*|\d{3,}[-_/]?[A-Z]{1,2}|\d+[-_A-Za-z]+\d[\w-]*)$`)

func isIdentifier(cell string) bool {
	return identifierPattern.MatchString(cell) && !numberPattern.MatchString(cell)
}

func (m *misfits) add(cell string, why convert.Reason, t schema.Type, form convert.Form) {
	switch {
	case why == convert.HasTime:
		m.times++
	case why == convert.OtherNotation: // the cell is at fault, not the type
	case why == convert.IsCode, t.Kind == schema.Boolean, t.IsExact() && t.Scale == 0 && isIdentifier(cell):
		m.codes++
	case !t.IsNumeric() && !t.IsTemporal() || why == convert.Truncated:
	case !strings.ContainsAny(cell, "0123456789"):
		m.words++
	case t.IsNumeric():
		m.addNumber(cell, form)
	}
}

func (m *misfits) addNumber(cell string, form convert.Form) {
	cell = strings.ReplaceAll(cell, string(form.Thousands), "")
	match := numberPattern.FindStringSubmatch(strings.Replace(cell, string(form.Point), ".", 1))
	if match == nil {
		m.others++
		return
	}
	exponent, err := strconv.Atoi(cmp.Or(match[4], "0"))
	if err != nil {
		return
	}

	m.whole, m.scale = max(m.whole, len(match[2])+exponent), max(m.scale, len(match[3])-exponent)
	if match[1] != "" {
		m.limits++
	} else {
		m.numbers++
	}
}

// widerType returns a type for both the column's values and the misfits, which may be t itself.
func (m *misfits) widerType(t schema.Type) schema.Type {
	const ampleDigits = 12 // no measurement has more on either side of its point
	switch {
	case m.times > 0:
		return schema.TypeTimestamp
	case m.codes > 0:
		return schema.TypeVarchar
	case t.Kind == schema.Double || m.numbers == 0 && m.scale <= int(t.Scale):
		return t
	case t.IsInteger() && m.scale == 0 && m.whole <= schema.MaxInt64Digits:
		return schema.TypeInt64
	case m.scale <= int(t.Scale) && m.whole <= int(t.Precision-t.Scale):
		return t
	}

	whole, scale := max(m.whole, ampleDigits), max(m.scale, int(t.Scale))
	if t.Precision > schema.MaxInt64Digits {
		whole = max(whole, int(t.Precision-t.Scale))
	}
	isNoise := m.scale > max(ampleDigits, int(t.Scale)) // as decimals, products of such values would overflow
	if isNoise || whole+scale > decimal.MaxDigits {
		return schema.TypeDouble
	}
	return schema.DecimalType(max(schema.MaxInt64Digits, whole+scale), scale)
}

// addAlterations adds the changes that a column needs for its misfits.
func (d *Diagnosis) addAlterations(r *Remedy, column schema.Column, m *misfits, records int64) {
	wider := m.widerType(column.Type)
	partitions := func(p schema.Transform) bool { return p.Column == column.ID }
	if wider != column.Type && !slices.ContainsFunc(d.table.PartitionBy, partitions) {
		a := Alteration{Column: column.Name, Type: wider}
		if m.times > 0 { // the stored days become midnights of this zone
			a.Options = map[string]string{"tz": cmp.Or(d.file.Dialect.TimeZone, "UTC")}
		}
		r.Alterations = append(r.Alterations, a)
		r.Kept += m.times + m.codes + m.numbers
		if wider == schema.TypeVarchar {
			r.Kept += m.limits + m.words
			return
		}
	}

	addCompanion := func(role schema.Role, cells int64) {
		if name := column.Name + string(role); cells > 0 && d.table.Column(name) < 0 {
			r.Alterations = append(r.Alterations, Alteration{Column: name, Type: schema.TypeVarchar, Add: true})
			r.Kept += cells
		}
	}
	addCompanion(schema.ComparatorRole, m.limits)
	hasRoom := d.table.Column(schema.TextRole.Name(column.Name)) >= 0 || convert.GainsCompanions(d.table)
	switch {
	case m.words+m.others > 0 && hasRoom && !d.file.Dialect.KeepOddCells:
		r.Options["odd_cells"] = "keep"
		r.Recovered += m.words + m.others
		r.Caveats = append(r.Caveats, fmt.Sprintf("odd_cells=keep stores what column %q cannot read as text; first "+
			"check that the file has the right column there", column.Name))
	case m.words < records: // nothing but words is more likely the wrong column
		addCompanion(schema.TextRole, m.words)
	}
}
