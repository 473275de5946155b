package advise

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/schema"
)

// null=, decimal= and thousands= apply to the whole file, so the remedy for one column could harm another.

// findPlaceholders notes the cells of a text field that null= could turn into NULL.
func (d *Diagnosis) findPlaceholders(ch *csvscan.Chunk, field int) {
	for i := range ch.Records {
		if row := ch.Row(&ch.Records[i]); field < len(row) {
			cell := bytes.TrimSpace(ch.Bytes(row[field]))
			if len(cell) <= len("unknown") && placeholder.Match(cell) {
				d.textWords[string(cell)] = true
			}
		}
	}
}

// dropHarmfulNullWords treats the placeholders that are values in a text column like any other word, for which the
// table must make room.
func (d *Diagnosis) dropHarmfulNullWords(column int, state *columnState) {
	for word, cells := range state.nullWords {
		isCode := slices.ContainsFunc(d.Codes, func(codes []string) bool { return slices.Contains(codes, word) })
		isSodium := d.HasTests && strings.EqualFold(word, "NA")
		if !d.textWords[word] && !isCode && !isSodium {
			continue
		}
		delete(state.nullWords, word)
		if d.plan.Types[column].Kind == schema.Boolean {
			state.misfits.codes += cells
		} else {
			state.misfits.words += cells
		}
	}
}

var patternInWords = strings.NewReplacer("%d", "day", "%m", "month", "%b", "month", "%Y", "year", "%y", "year")

// readingOf returns the option that gives a notation to one column, and keeps what the others have.
func (d *Diagnosis) readingOf(r *Remedy, column int, n notation) Reading {
	name := d.table.Columns[column].Name
	extend := func(option, declared, item string) string {
		return strings.TrimPrefix(cmp.Or(r.Options[option], declared)+"|"+item, "|")
	}
	if n.option == "date_formats" {
		effect := "the dates are " + patternInWords.Replace(cmp.Or(n.form.Date, n.form.Stamp).String())
		return Reading{name, n.option, extend(n.option, d.file.Dialect.DateFormats, n.value), effect}
	}

	reading := Reading{name, n.option, n.value, `"1,234" is 1234`}
	if n.form.Point == ',' {
		reading.Effect = `"1,234" is a fraction`
	}
	for other, t := range d.plan.Types {
		if other != column && t.IsNumeric() && d.plan.Fields[other] >= 0 && d.file.TakesDecimals() {
			reading.Option = "decimals"
			reading.Value = extend("decimals", d.file.Dialect.Decimals, name+":"+string(n.form.Point))
		}
	}
	return reading
}
