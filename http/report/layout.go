package report

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/plural"
)

// Layout describes where a file's table is and how it is written.
func Layout(d *dialect.Dialect, member, sheet string) string {
	switch {
	case member != "":
		return fmt.Sprintf("%q in a ZIP archive, %s", member, Layout(d, "", sheet))
	case sheet != "" && d.Header != nil && *d.Header:
		return fmt.Sprintf("sheet %q of a workbook, a header row", sheet)
	case sheet != "":
		return fmt.Sprintf("sheet %q of a workbook, no header row", sheet)
	case d.Format != "":
		return fmt.Sprintf("format %s, encoding %s", d.Format, d.Charset)
	}
	return dialectText(d)
}

// dialectText describes a dialect in terms of the load parameters.
func dialectText(d *dialect.Dialect) string {
	parts := []string{
		"encoding " + d.Charset, fmt.Sprintf("delimiter %q", d.Delimiter), "no quotes", "no header line",
	}
	if d.Decimal != "." { // otherwise each column has its own
		parts = append(parts, "decimal "+d.Decimal)
	}
	if d.LineEnd != "" {
		parts = append(parts, "line ends "+d.LineEnd)
	}
	if d.Thousands != "" {
		parts = append(parts, fmt.Sprintf("thousands %q", d.Thousands))
	}

	if d.Skip > 0 {
		parts = append(parts, fmt.Sprintf("%s before the header", plural.Count(d.Skip, "line")))
	}
	if d.Quote != "" {
		parts[2] = "quote " + d.Quote
		if d.Escape != d.Quote {
			parts[2] += " escaped by " + d.Escape
		}
	}
	if d.Header != nil && *d.Header {
		parts[3] = "a header line"
	}

	if len(d.Null) > 0 {
		parts = append(parts, fmt.Sprintf("NULL written %q", d.Null))
	}
	if d.DateFormat != "" {
		parts = append(parts, "dates "+d.DateFormat)
	}
	if d.TimestampFormat != "" {
		parts = append(parts, "timestamps "+d.TimestampFormat)
	}
	return strings.Join(parts, ", ")
}
