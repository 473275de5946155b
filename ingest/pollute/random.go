package pollute

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// CellSeparator joins the cells of an Export's rows. No cell contains it.
const CellSeparator = " ¦ "

// Export is a random table, written in random conventions.
type Export struct {
	Data  []byte
	Text  string // Data before it was encoded
	Names []string
	Rows  []string

	// Options declare the conventions that the file may fail to prove.
	Options map[string]string
}

// exporter writes a table the way some program or person would.
type exporter struct {
	file
	columns []series
	rows    [][]cell

	quoteText bool // as R does
	separator string
	ending    recordEnding
}

// recordEnding is how the widths of the header and the records differ from that of the table.
type recordEnding int

const (
	regular recordEnding = iota
	shortRecords
	delimiterAfterHeader
	delimiterAfterRecords
	delimiterAfterAll
	rowNames
)

// Random returns the export for a seed.
func Random(seed uint64) Export {
	e := newExporter(rand.New(rand.NewPCG(seed, 19)))
	r := e.r
	title, header, trailer := e.titleLines(), e.headerLines(), e.trailerLines()
	e.options["skip"], e.options["trailer"] = fmt.Sprint(len(title)), fmt.Sprint(len(trailer))
	if len(trailer) > 0 && oneIn(r, 2) {
		trailer = slices.Insert(trailer, 0, "")
	}

	lineEnd := pick(r, "\n", "\n", "\r\n", "\r\n", "\r")
	text := strings.Join(slices.Concat(title, header, e.bodyLines(header), trailer), lineEnd)
	text += pick(r, lineEnd, lineEnd, lineEnd, "", lineEnd+"\x1a", "\x1a")

	out := Export{Data: e.encode(text), Text: text, Options: e.options}
	for j, column := range e.columns {
		if out.Names = append(out.Names, column.name); !e.header {
			out.Names[j] = fmt.Sprintf("col_%d", j+1)
		}
	}
	for _, row := range e.rows {
		out.Rows = append(out.Rows, joinWanted(row))
	}
	return out
}

func newExporter(r *rand.Rand) *exporter {
	e := &exporter{quoteText: oneIn(r, 4), file: file{
		r: r, delimiter: pick(r, ",", ",", ";", ";", "\t", "|"), quote: `"`, escape: pick(r, `"`, `"`, `"`, `\`),
		quoteAll: oneIn(r, 6), charset: pick(r, "utf-8", "utf-8", "windows-1252", "utf-16le", "utf-16be"),
		bom: oneIn(r, 2),
	}}
	e.columns = randomColumns(r, randomLocale(r, e.delimiter))
	e.quoteAll = e.quoteAll && (e.columns[0].typed || e.columns[1].typed) // otherwise "" is a text, not NULL
	e.rows = randomRows(r, e.columns)
	e.header = !e.columns[1].typed || !oneIn(r, 8)
	e.separator = e.delimiter + pick(r, "", "", "", "", "", " ")
	if e.header {
		e.ending = pick(r, regular, regular, shortRecords, recordEnding(r.IntN(int(rowNames)+1)))
	}

	e.options = map[string]string{"delimiter": e.delimiter, "encoding": e.charset, "header": fmt.Sprint(e.header)}
	e.options["row_names"] = fmt.Sprint(e.ending == rowNames)
	switch e.ending {
	case shortRecords:
		e.options["ragged"] = "1"
	case rowNames:
		e.addRowNames()
	default:
	}
	if oneIn(r, 4) {
		e.addUnpairedQuotes()
	}
	return e
}

func (e *exporter) addRowNames() {
	e.quoteText = true
	e.columns = slices.Insert(e.columns, 0, series{name: "col_1"})
	for i := range e.rows {
		e.rows[i] = slices.Insert(e.rows[i], 0, verbatim(fmt.Sprint(i+1)))
	}
}

// addUnpairedQuotes makes one text begin with a quote and a later one end with it, if the file needs no quoting.
func (e *exporter) addUnpairedQuotes() {
	j := slices.IndexFunc(e.columns[1:], func(s series) bool { return !s.typed }) + 1
	text := e.line(func(j int) string { return e.columns[j].name }, false) + strings.Join(e.bodyLines(nil), "")
	if j == 0 || !e.header || strings.Contains(text, e.quote) {
		return
	}

	from := e.r.IntN(len(e.rows) - 1)
	to := from + 1 + e.r.IntN(len(e.rows)-from-1)
	e.rows[from][j], e.rows[to][j] = verbatim(`"Blue cap`), verbatim(`tube 4"`)
	e.quote, e.options["quote"] = "", "none"
}

// line writes one cell per column.
func (e *exporter) line(text func(j int) string, isData bool) string {
	var fields []string
	for j, column := range e.columns {
		writer := e.file
		writer.quoteAll = e.quoteAll || e.quoteText && text(j) != "" && !(isData && column.typed)
		fields = append(fields, writer.write(field{text: text(j)}))
	}

	switch {
	case e.ending == shortRecords && isData:
		for len(fields) > 1 && text(len(fields)-1) == "" {
			fields = fields[:len(fields)-1]
		}
	case e.ending == rowNames && !isData:
		fields = fields[1:]
	case e.ending == delimiterAfterAll, e.ending == delimiterAfterHeader && !isData,
		e.ending == delimiterAfterRecords && isData:
		fields = append(fields, "")
	}
	return strings.Join(fields, e.separator)
}

func (e *exporter) padding() string { return strings.Repeat(e.delimiter, len(e.columns)-1) }

func (e *exporter) titleLines() []string {
	if !e.header || oneIn(e.r, 2) {
		return nil
	}
	return pick(e.r,
		[]string{"Blood bank export"},
		[]string{"Quarterly results" + e.padding()},
		[]string{"Quarterly results" + e.padding(), "St. Anne" + e.padding(), e.padding()},
		[]string{"# site 12, building C", "# analyzer X2, serviced, calibrated"},
		[]string{"Results for May, June and July", ""},
		[]string{"Site:" + e.delimiter + "North", "Printed:" + e.delimiter + "2025-06-30", ""})
}

func (e *exporter) headerLines() []string {
	if !e.header {
		return nil
	}
	lines := []string{e.line(func(j int) string { return e.columns[j].name }, false)}
	if e.columns[1].unit != "" && oneIn(e.r, 3) {
		lines = append(lines, e.line(func(j int) string { return e.columns[j].unit }, false))
	}
	if oneIn(e.r, 15) {
		lines = append(lines, e.line(func(int) string { return "-----" }, false))
	}
	e.options["header_rows"] = fmt.Sprint(len(lines))
	return lines
}

func (e *exporter) bodyLines(header []string) (lines []string) {
	filler := pick(e.r, nil, nil, nil, nil, header, []string{e.padding()}, []string{"  "}, []string{""})
	for i, row := range e.rows {
		if i > 0 && oneIn(e.r, 7) {
			lines = append(lines, filler...)
		}
		lines = append(lines, e.line(func(j int) string { return row[j].text }, true))
	}
	return lines
}

func (e *exporter) trailerLines() []string {
	label := pick(e.r, "Total", "Summe", "TOTAL:")
	total := e.line(func(j int) string {
		switch {
		case j == 0:
			return label
		case e.columns[j].unit != "":
			return "815"
		}
		return ""
	}, true)
	return pick(e.r, nil, nil, nil, nil, []string{total}, []string{fmt.Sprintf("(%d rows)", len(e.rows))},
		[]string{total, "Checked by the night shift"}, []string{"Printed on 30 June" + e.padding()})
}
