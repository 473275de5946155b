package spreadsheet

import (
	"archive/zip"
	"fmt"
	"io"
)

const (
	xmlDeclaration = `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>` + "\n"
	schemas        = "http://schemas.openxmlformats.org/"
	mainNamespace  = `xmlns="` + schemas + `spreadsheetml/2006/main"`
	relationTypes  = schemas + "officeDocument/2006/relationships"
	mediaPrefix    = "application/vnd.openxmlformats-officedocument.spreadsheetml."

	// MediaType is the Content-Type of a workbook.
	MediaType = mediaPrefix + "sheet"
)

// The cell styles, in the order of stylesXML.
const (
	generalStyle = iota
	headerStyle
	textStyle
	firstCustomStyle

	maxPlaces = 15
)

// appName marks the workbooks of a Writer. A spreadsheet program replaces it when it saves one.
const appName = "Assay"

type part struct{ name, content string }

// create adds the part to an archive, and returns a writer for more content.
func (p part) create(archive *zip.Writer) (io.Writer, error) {
	w, err := archive.Create(p.name)
	if err == nil {
		_, err = io.WriteString(w, xmlDeclaration+p.content)
	}
	return w, err
}

// workbookParts returns the fixed parts of a workbook. The last is the start of the sheet.
func workbookParts(columns int) []part {
	return []part{
		{"[Content_Types].xml", `<Types xmlns="` + schemas + `package/2006/content-types">` +
			`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
			`<Default Extension="xml" ContentType="application/xml"/>` +
			`<Override PartName="/xl/workbook.xml" ContentType="` + mediaPrefix + `sheet.main+xml"/>` +
			`<Override PartName="/xl/styles.xml" ContentType="` + mediaPrefix + `styles+xml"/>` +
			`<Override PartName="/xl/worksheets/sheet1.xml" ContentType="` + mediaPrefix + `worksheet+xml"/></Types>`},
		{"_rels/.rels", relationshipsXML("officeDocument", "xl/workbook.xml")},
		{"xl/_rels/workbook.xml.rels", relationshipsXML("worksheet", "worksheets/sheet1.xml", "styles", "styles.xml")},
		{"xl/workbook.xml", `<workbook ` + mainNamespace + ` xmlns:r="` + relationTypes + `">` +
			`<fileVersion appName="` + appName + `"/><bookViews><workbookView/></bookViews>` +
			`<sheets><sheet name="Result" sheetId="1" r:id="rId1"/></sheets></workbook>`},
		{"xl/worksheets/sheet1.xml", `<worksheet ` + mainNamespace + `><sheetViews><sheetView workbookViewId="0">` +
			`<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>` +
			// Wide enough for a timestamp, which would otherwise show as ####.
			fmt.Sprintf(`<cols><col min="1" max="%d" width="33" customWidth="1"/></cols>`, max(1, columns)) +
			`<sheetData>`},
	}
}

// relationshipsXML takes pairs of type and target.
func relationshipsXML(pairs ...string) string {
	out := `<Relationships xmlns="` + schemas + `package/2006/relationships">`
	for i := 0; i < len(pairs); i += 2 {
		out += fmt.Sprintf(`<Relationship Id="rId%d" Type="%s/%s" Target="%s"/>`,
			i/2+1, relationTypes, pairs[i], pairs[i+1])
	}
	return out + "</Relationships>"
}

func stylesXML(codes []string) string {
	const firstCustomFormat = 164
	const style = `<xf numFmtId="%d" fontId="%d" fillId="0" borderId="0" xfId="0" applyNumberFormat="1" applyFont="1"/>`
	formats, styles := "", fmt.Sprintf(style+style+style, 0, 0, 0, 1, textFormat, 0)
	for i, code := range codes {
		formats += fmt.Sprintf(`<numFmt numFmtId="%d" formatCode="%s"/>`, firstCustomFormat+i, code)
		styles += fmt.Sprintf(style, firstCustomFormat+i, 0)
	}
	if len(codes) > 0 {
		formats = fmt.Sprintf(`<numFmts count="%d">%s</numFmts>`, len(codes), formats)
	}

	const font = `<sz val="11"/><name val="Calibri"/>`
	return `<styleSheet ` + mainNamespace + ">" + formats +
		`<fonts count="2"><font>` + font + `</font><font><b/>` + font + `</font></fonts>` +
		`<fills count="2"><fill><patternFill patternType="none"/></fill>` +
		`<fill><patternFill patternType="gray125"/></fill></fills>` +
		`<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>` +
		`<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>` +
		fmt.Sprintf(`<cellXfs count="%d">%s</cellXfs>`, firstCustomStyle+len(codes), styles) +
		`<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>`
}
