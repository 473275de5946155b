package dialect

import (
	"regexp"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
)

// trailerPattern matches the totals, row counts and end markers that systems append to exports.
func trailerPattern() *regexp.Regexp {
	return regexp.MustCompile(`(?i)^\W{0,4}(total|totals|grand ` +
		`total|subtotal|sum|summe|gesamt|totaal|somme|suma|end|eof|end of ` +
		`(file|report|data|export)|ende|fin|einde|records?|rows?|row count|record count|count|checksum|number of ` +
		`(rows|records))\b|^\W{0,2}\d+ (rows?|records?|lines?|zeilen|lignes|rijen)\b|^[-=*_#]{3,}\W*$|^#`)
}

// trailerWord reports whether s labels a row of totals.
func trailerWord(s string) bool {
	switch strings.ToLower(strings.Trim(s, " \t:*-")) {
	case "total", "totals", "grand total", "sum", "summe", "gesamt", "totaal", "somme", "eof", "end of file",
		"end of report":
		return true
	}
	return false
}

// trailerDetector recognizes trailer records at the end of a file.
type trailerDetector struct {
	width   int
	escape  byte
	pattern *regexp.Regexp
}

func (x *trailerDetector) matches(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	if rec.Fault != csvscan.NoFault || rec.End-rec.Start > 4<<10 {
		return false
	}
	row := cells(ch, rec, x.escape)
	if int(rec.Fields) == x.width {
		return x.isTotal(row)
	}
	return int(rec.Fields) < x.width && filled(row) <= max(2, x.width/2) &&
		x.pattern.MatchString(strings.Join(row, " "))
}

// isTotal recognizes a full-width row of totals: a label, at least one empty cell, and otherwise numbers.
func (x *trailerDetector) isTotal(row []string) bool {
	if len(row) < 2 || filled(row) == len(row) {
		return false
	}

	word := false
	for _, cell := range row {
		cell = strings.TrimSpace(cell)
		switch {
		case cell == "":
		case !word:
			if word = trailerWord(cell); !word {
				return false
			}
		case strings.Trim(cell, "0123456789.,' -+%") != "":
			return false
		}
	}
	return word
}

// TrailerWindow returns how many records at the end of the file may belong to the trailer.
func (f *File) TrailerWindow() int {
	if f.Dialect.Trailer != nil {
		return *f.Dialect.Trailer
	}
	return trailerRecords
}

// IsTrailer reports whether a record within the TrailerWindow belongs to the trailer, given that all later ones do.
func (f *File) IsTrailer(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	return f.Dialect.Trailer != nil || f.trailer != nil && f.trailer.matches(ch, rec)
}
