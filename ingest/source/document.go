package source

import (
	"regexp"

	"github.com/assaydb/assay/storage/errs"
)

// documents recognizes text that is not a table by its start. Headers such as <TICKER>,<DATE> must not match.
var documents = []struct {
	start *regexp.Regexp
	what  string
}{
	{regexp.MustCompile(`(?s)^<.*<(\w+:)?Workbook\s[^>]*office:spreadsheet`), "an Excel 2003 XML spreadsheet"},
	{regexp.MustCompile(`(?is)^(<[?!].*)?<(!doctype html|html\b)`), "an HTML page"},
	{
		regexp.MustCompile(`(?i)^<(table|head|body|meta|style|script|div|title|h\d|p|br)(\s[^>]*)?>[^,;|]`),
		"an HTML page",
	},
	{regexp.MustCompile(`(?i)^<(\?xml|!doctype|!--|[\w:.-]+\s[^>]*xmlns)`), "an XML document"},
	{regexp.MustCompile(`(?s)^<[\pL_][^<>]*>\s*<[\pL_!].*(</\pL|/>)`), "an XML document"},
	{regexp.MustCompile(`(?i)^MIME-Version: 1`), "a web archive (MHTML) or an e-mail"},
	{regexp.MustCompile(`^\{\\rtf`), "an RTF document"},
	{regexp.MustCompile(`^%PDF-`), "a PDF document"},
	{regexp.MustCompile(`^%!PS`), "a PostScript document"},
	{regexp.MustCompile(`^\x0b?(MSH|FHS|BHS)\|\^~`), "an HL7 version 2 message"},
	{regexp.MustCompile(`^\x02?\d?H\|\\\^&`), "an ASTM message"},
	{regexp.MustCompile(`^ID;P(WXL|CALCOOO)`), "a SYLK spreadsheet"},
	{regexp.MustCompile(`^(--\s+)+(MySQL|MariaDB|PostgreSQL database) dump`), "an SQL dump"},
	{regexp.MustCompile(`^-----BEGIN PGP MESSAGE`), "encrypted with PGP"},
	{regexp.MustCompile(`^\{"columns":\[.*\],"rows":\[\n`), "a query result in format=json (not ndjson)"},
}

func checkDocument(head []byte) error {
	for _, d := range documents {
		if d.start.Match(head) {
			return errs.New(errs.MediaType, "not-csv", notTable, d.what).
				WithHint("save the table as .xlsx or CSV; if the file is CSV after all, set format=csv")
		}
	}
	return nil
}
