package dialect

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/plural"
)

// A header with one name fewer than its records have fields can be aligned at either end:
//
//	id,test,value            "patient","value","comment"
//	1,HB,13.2,               "1","P1",13.2,
//
// On the left every record ends with a delimiter. On the right R has put a row name first, and nobody wrote a comment.
// A wrong choice shifts every column, so it rests on what the names promise, and always comes with a warning.

var (
	valueName = regexp.MustCompile(`(?i)(^|[^\pL])(value|result|amount|count|age|weight|height|dose|date|time|year|` +
		`wert|ergebnis|alter|datum)($|[^\pL])`)
	textName = regexp.MustCompile(`(?i)(^|[^\pL])(name|test|analyte|unit|comment|note|remark|flag|sex|einheit|` +
		`kommentar)s?$`)
	subjectName = regexp.MustCompile(`(?i)^(id|(patient|sample|subject|specimen)([ _]?id)?)$`)
	keyName     = regexp.MustCompile(`(?i)(id|nr|no|number|nummer|key|index|row|seq|^n|#)\.?$`)
)

// alignNames reconciles the number of names with the number of fields in the records.
func (g *detector) alignNames(r *reading, body []record) {
	if !*g.dialect.Header {
		if len(g.names) < r.width && 2*r.widths[r.width] > r.records {
			g.names = make([]string, r.width) // the first record is a short one
		}
		return
	}

	width := len(g.names)
	wider := filter(body, func(x record) bool { return len(x.cells) == width+1 })
	switch {
	case g.dialect.RowNames != nil:
		g.explain("row_names", flagValue(g.dialect.RowNames), certain, 0, "declared")
	case nearlyAll(len(wider), len(body)) && !g.cfg.Corrections && g.hasRowNames(wider):
		g.dialect.RowNames = new(true)
		g.decide("row_names", "1", wider[0].line, "row_names=0",
			"the records have one more field than the header, so the first was read as a row name")
	}
	if isSet(g.dialect.RowNames) {
		g.names = slices.Insert(g.names, g.rowNameField(g.cfg.Corrections), "")
		return
	}

	if g.dialect.Ragged == nil || *g.dialect.Ragged {
		g.dropEmptyNames(body)
		g.detectTrailingDelimiter(body)
	}
}

func nearlyAll(n, total int) bool { return n > 0 && 10*n >= 9*total }

// rowNameField returns the position of the row names. In corrected rejects they follow the ErrorColumn.
func (l *layout) rowNameField(corrections bool) int {
	if corrections && strings.EqualFold(l.names[0], ErrorColumn) {
		return 1
	}
	return 0
}

// hasRowNames decides whether the surplus field of the records is their first.
func (g *detector) hasRowNames(records []record) bool {
	width := len(g.names)
	seen, numbered := map[string]bool{}, true
	for i, x := range records {
		seen[x.cells[0]] = true
		numbered = numbered && x.cells[0] == strconv.Itoa(i+1)
	}
	if len(seen) < len(records) || seen[""] {
		return false
	}

	p := newProfile(records, width+1)
	quoted := g.header.quoted && records[0].quoted
	left, right := g.agreement(p[:width]), g.agreement(p[1:])
	key := keyName.MatchString(strings.TrimSpace(g.names[0]))
	likeR := numbered && quoted && !key
	if int(p[width].counts[kindBlank]) == len(records) {
		counts := numbered || quoted && p[0].kind == kindNumber
		return right > left && counts || right == left && likeR
	}

	// An unquoted decimal comma also adds a field to every record.
	last := records[0].cells[width-1:]
	splitNumber := g.dialect.Delimiter == "," && consistsOf(last[0]+last[1], "0123456789")
	labels := !key && !splitNumber && width > 1 && (numbered || p[1:].typed() == width)
	return likeR || right > left || right == left && (quoted || labels)
}

// agreement scores how well the columns match what the destination, or else their names, lead one to expect.
func (g *detector) agreement(p profile) (score int) {
	for j, name := range g.mapped(g.names) {
		name = cleanName(name)
		text := textName.MatchString(name)
		value := !text && valueName.MatchString(name)
		if g.table != nil && g.table.Column(name) >= 0 {
			t := g.table.Columns[g.table.Column(name)].Type
			value = t.IsNumeric() || t.IsTemporal()
			text = text && !value
		}

		switch kind := p[j].kind; {
		case value && kind.isValue():
			score++
		case value && kind.isText(), text && kind.isValue():
			score--
		}
	}
	return score
}

// dropEmptyNames removes the empty names that surplus delimiters leave in the header.
func (g *detector) dropEmptyNames(body []record) {
	header, width := g.header, len(g.names)
	if header.filled == width || header.filled == 0 || len(body) == 0 {
		return
	}

	used := header.used()
	for _, x := range body {
		used = max(used, x.used())
	}
	switch named := count(body, func(x record) bool { return len(x.cells) == header.filled }); {
	case named == len(body):
		g.names = slices.DeleteFunc(g.names, func(name string) bool { return kindOf(name) == kindBlank })
	case used < width && !g.expectsField(used):
		g.names = g.names[:used]
	default:
		return
	}
	n := width - len(g.names)
	g.decide("header_width", strconv.Itoa(len(g.names)), header.line, "ragged=0",
		"%s in the header %s ignored", plural.Count(n, "surplus delimiter"), plural.Pick(n, "was", "were"))
}

// expectsField reports whether the destination or the mapping has a use for an unnamed field.
func (g *detector) expectsField(j int) bool {
	name := "col_" + strconv.Itoa(j+1)
	return g.cfg.Rename[name] != nil || g.table != nil && g.table.Column(name) >= 0
}

// detectTrailingDelimiter recognizes records that all end with a delimiter. The resulting empty field is ignored.
func (g *detector) detectTrailingDelimiter(body []record) {
	width := len(g.names)
	ending := filter(body, func(x record) bool { return len(x.cells) == width+1 && x.used() <= width })
	g.trailingDelimiter = nearlyAll(len(ending), len(body))
	if !g.trailingDelimiter || len(g.header.cells) > width {
		return
	}

	const why = "the records end with a delimiter that the header lacks, so their empty last field was ignored"
	g.explain("record_end", g.dialect.Delimiter, 0.9, ending[0].line, why)
	if g.dialect.RowNames == nil {
		g.warn("line %d: %s; declare row_names=1 if it is the first field that has no name", ending[0].line, why)
	}
}
