package ingest_test

import (
	"archive/zip"
	"fmt"
	"html"
	"io"
	"strconv"
	"strings"
)

// packed returns a ZIP archive of pairs of name and content.
func packed(pairs ...string) string {
	var out strings.Builder
	z := zip.NewWriter(&out)
	for i := 0; i < len(pairs); i += 2 {
		must(io.WriteString(must(z.Create(pairs[i])), pairs[i+1]))
	}
	must(0, z.Close())
	return out.String()
}

// worksheet describes a sheet. In rows, " / " separates rows and | cells. @1.50 is formatted as Text, 10^5 has a
// superscript, =B2*2→8 is a formula with its result, and =→8 shares the formula above it.
// ~9 has a number format that shows >9, and neg for 0.
type worksheet struct {
	name, rows, merged string
	hidden             int // a column, from 1
}

func (s worksheet) xml() string {
	var out strings.Builder
	fmt.Fprintf(&out, `<worksheet><cols><col min="%d" max="%[1]d" hidden="1"/></cols><sheetData>`, s.hidden)
	for row := range strings.SplitSeq(s.rows, " / ") {
		out.WriteString("<row>")
		for j, cell := range strings.Split(row, "|") {
			out.WriteString(worksheetCell(j, html.EscapeString(cell)))
		}
		out.WriteString("</row>")
	}
	out.WriteString("</sheetData>")
	for ref := range strings.FieldsSeq(s.merged) {
		fmt.Fprintf(&out, `<mergeCell ref="%s"/>`, ref)
	}
	return out.String() + "</worksheet>"
}

func worksheetCell(column int, cell string) string {
	if text, ok := strings.CutPrefix(cell, "@"); ok {
		return `<c s="1"><is><t>` + text + `</t></is></c>`
	}
	if base, raised, ok := strings.Cut(cell, "^"); ok {
		return `<c><is><r><t>` + base + `</t></r><r><rPr><vertAlign val="superscript"/></rPr><t>` + raised +
			`</t></r></is></c>`
	}

	if number, ok := strings.CutPrefix(cell, "~"); ok {
		return `<c s="2"><v>` + number + `</v></c>`
	}

	var formula string
	if source, result, ok := strings.Cut(cell, "→"); ok {
		formula, cell = fmt.Sprintf(`<f t="shared" si="%d">%s</f>`, column, source[1:]), result
	}
	kind := "str"
	if _, err := strconv.ParseFloat(cell, 64); err == nil {
		kind = "n"
	} else if strings.HasPrefix(cell, "#") {
		kind = "e"
	}
	return fmt.Sprintf(`<c t="%s">%s<v>%s</v></c>`, kind, formula, cell)
}

func packSheets(sheets ...worksheet) string {
	var index, relations string
	var parts []string
	for i, s := range sheets {
		index += fmt.Sprintf(`<sheet name="%s" id="%d"/>`, s.name, i)
		relations += fmt.Sprintf(`<Relationship Id="%d" Target="%[1]d"/>`, i)
		parts = append(parts, strconv.Itoa(i), s.xml())
	}
	return packed(append(parts,
		"_rels/.rels", `<R><Relationship Type="officeDocument" Target="book"/></R>`,
		"_rels/book.rels", `<R><Relationship Type="styles" Target="styles"/>`+relations+`</R>`,
		"book", "<w>"+index+"</w>",
		"styles", `<s><numFmts><numFmt numFmtId="164" formatCode="\&gt;0;-0;&quot;neg&quot;"/></numFmts>`+
			`<cellXfs><xf/><xf numFmtId="49"/><xf numFmtId="164"/></cellXfs></s>`)...)
}

func packRows(rows string, merged ...string) string {
	return packSheets(worksheet{name: "Lab", rows: rows, merged: strings.Join(merged, " ")})
}

// asSheet returns the names and rows of a table in the notation of a worksheet.
func (r *rig) asSheet(name string) string {
	table, ok := r.log.Snapshot().Table(name)
	if !ok {
		return ""
	}
	var names []string
	for _, c := range table.Columns {
		names = append(names, c.Name)
	}
	rows := []string{strings.Join(names, "|")}
	for _, row := range r.rows(name) {
		rows = append(rows, strings.ReplaceAll(strings.Join(row, "|"), "NULL", ""))
	}
	return strings.Join(rows, " / ")
}
