package dialect

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
)

// The labels of summary rows. A statistic may be a name or a code too (Max, SD), so it needs more evidence.
const (
	totalLabels = "total|totals|grand total|subtotal|sum|summe|gesamt|gesamtsumme|gesamtergebnis|insgesamt|" +
		"zwischensumme|totaal|totale|totalt|total général|somme|suma|razem|celkem|итого|eof|end of file|end of report"
	statisticLabels = "mean|average|avg|median|min|minimum|max|maximum|sd|count|overall|mittelwert|durchschnitt|" +
		`anzahl|std\.? ?d?ev|standard deviation|variance|ergebnis|trailer|trl`
)

var (
	totalLabel     = regexp.MustCompile(`(?i)^[ *-]*(` + totalLabels + `)( ?\(.*\)| \d+.*)?[ :*-]*$`)
	statisticLabel = regexp.MustCompile(`(?i)^ *(` + statisticLabels + `|(` + totalLabels + `) .*)[ :]*$`)

	// totalAnalyte matches the laboratory tests whose names begin like a total.
	totalAnalyte = regexp.MustCompile(`(?i)^ *(total|gesamt|totaal) (serum |plasma )?(prot|eiw|bili|chol|calcium|` +
		`co2|t[34]\b|psa|ig[aegm]\b|iron|testo|thyrox|ck\b|hcg|wbc|leu[ck]|lymph|ha?emog|hb\b|vitamin|25.?(oh|hydr))`)

	// rowCount matches the last line of psql, sqlcmd and SQL*Plus. The latter two put an empty line before it.
	rowCount       = regexp.MustCompile(`^\(\d+ rows?\)$`)
	spacedRowCount = regexp.MustCompile(`^\(?\d+ (rows?|row\(s\)|Zeilen?) (affected|selected|betroffen)[.)]$`)

	// footerPattern matches the row counts, end markers and notes that systems append to exports.
	footerPattern = regexp.MustCompile(`(?i)^\W{0,4}(` + totalLabels + `|end|ende|fin|einde|records?|rows?|count|` +
		`checksum|number of|anzahl|generated|printed|exported|created|erstellt|gedruckt|source|quelle|` +
		`notes?|page|seite|trailer|trl)\b|^\\\.$|` +
		`^\W{0,2}\d+ (rows?|records?|lines?|zeilen|datensätze|lignes|rijen)\b|^[-=*_#]{3,}\W*$|^#|^\*+ ?\pL`)
)

// TrailerRole says whether a record near the end of a file belongs to the trailer, given that all later ones may.
type TrailerRole uint8

// The roles.
const (
	NotTrailer   TrailerRole = iota
	MaybeTrailer             // only below a Trailer record or a blank line
	Trailer
	SpacedTrailer // includes the empty line above it, which would be NULL in a one-column file
)

func (p profile) trailerRole(x record) TrailerRole {
	switch {
	case len(p) == 1 && spacedRowCount.MatchString(x.raw):
		return SpacedTrailer
	case rowCount.MatchString(x.raw):
		return Trailer
	case x.filled > 0 && totalAnalyte.MatchString(x.cells[0]) && !p[0].kind.isValue():
		return NotTrailer
	}
	if x.filled == 0 || len(p) < 2 && p.typed() == 0 {
		return NotTrailer
	}
	if x.isRule() && len(x.cells) < len(p) {
		return Trailer
	}
	if role := p.summaryRole(x); role != NotTrailer {
		return role
	}

	matches, _ := p.compare(x)
	text := strings.TrimSpace(x.cells[0])
	short, alone, words := len(x.cells) < len(p), x.used() == 1, 1+strings.Count(text, " ")
	keyed := p[0].kind.isValue() || p[0].kind == kindCode
	foreign := x.kinds[0] == kindWord && (keyed || words >= 4 && !p[0].spaces) // unlike the cells above it
	footer := footerPattern.MatchString(strings.Join(x.cells, " "))
	switch {
	case footer && short && x.filled <= max(2, len(p)/2) && (alone || foreign || x.isProse()),
		footer && alone && (foreign || words > 1 && strings.ContainsAny(text, ":0123456789")),
		x.isComment() && matches == 0 && (short || alone || foreign),
		foreign && alone && words >= 3 && (!short || x.isProse()):
		return Trailer
	case matches == 0 && (foreign && words > 1 || alone && (words >= 3 || short && words > 1)), x.isRule(),
		foreign && x.filled < len(p) && onlyNumbers(x.kinds[1:]):
		return MaybeTrailer
	}
	return NotTrailer
}

// summaryRole recognizes a row of totals or statistics: a label where no word belongs, or followed only by numbers.
func (p profile) summaryRole(x record) TrailerRole {
	at := slices.IndexFunc(x.kinds, func(k cellKind) bool { return k != kindBlank })
	if at >= len(p) || x.kinds[at] != kindWord {
		return NotTrailer
	}

	label, keyed := x.cells[at], p[at].isKey()
	numbers := onlyNumbers(x.kinds[at+1:])
	switch {
	case totalLabel.MatchString(label) && (numbers || keyed):
		return Trailer
	case !numbers || !statisticLabel.MatchString(label):
		return NotTrailer
	case keyed:
		return Trailer
	}
	return MaybeTrailer
}

// onlyNumbers reports whether there is neither a date nor text.
func onlyNumbers(kinds []cellKind) bool {
	return !slices.ContainsFunc(kinds, func(k cellKind) bool { return k > kindNumber })
}

// isKey reports whether a word would stand out in the column.
func (c *columnProfile) isKey() bool {
	others := c.counts[kindNumber] + c.counts[kindDate] + c.counts[kindCode]
	return c.kind.isValue() || c.kind == kindCode || others > 0 && c.counts[kindWord] == 1
}

// TrailerWindow returns how many records at the end of the file may belong to the trailer.
func (f *File) TrailerWindow() int {
	switch {
	case f.Dialect.Trailer != nil:
		return *f.Dialect.Trailer
	case f.layout == nil:
		return 0
	}
	return trailerRecords
}

// MaxTrailerBytes is the length of the longest record in an undeclared trailer.
const MaxTrailerBytes = 4 << 10

// TrailerRole classifies a record within the TrailerWindow.
func (f *File) TrailerRole(ch *csvscan.Chunk, rec *csvscan.Record) TrailerRole {
	switch {
	case f.Dialect.Trailer != nil:
		return Trailer
	case rec.Span > MaxTrailerBytes, rec.Line+f.BaseLine == f.layout.namesakeLine:
		return NotTrailer
	case rec.Line+f.BaseLine == f.layout.totalLine:
		return Trailer
	}

	x := copyRecord(ch, rec, f.Dialect.CSV().Escape)
	if x.filled == f.SentWidth() && f.layout.totalIsCategory {
		return NotTrailer
	}
	return f.layout.profile.trailerRole(x)
}

func (n *Normalizer) indexTotals() {
	n.totals = map[string]bool{}
	for label := range strings.SplitSeq(totalLabels, "|") {
		n.totals[label] = true
		n.totalStart.addCases(label)
		n.totalStart.addCases(label + ":")
	}
}

// checkLastRecord notes whether the records so far end with what may be totals without a label: nothing but numbers,
// although the first column is otherwise filled.
func (n *Normalizer) checkLastRecord(ch *csvscan.Chunk) {
	if len(ch.Records) == 0 || n.dialect.Trailer != nil || n.profile[0].counts[kindBlank] > 1 {
		return
	}

	n.seen.unlabeledTotal = 0
	if rec := &ch.Records[len(ch.Records)-1]; rec.Fields > 1 && blankFields(ch, ch.Row(rec)[:1], true) {
		if x := copyRecord(ch, rec, n.dialect.CSV().Escape); slices.Max(x.kinds) == kindNumber {
			n.seen.unlabeledTotal = rec.Line
		}
	}
}

// checkSummary counts a record that would be skipped at the end of the file. Elsewhere it may be a subtotal or a
// section heading, but also a category named Total, so it is loaded.
func (n *Normalizer) checkSummary(ch *csvscan.Chunk, rec *csvscan.Record) {
	row := ch.Row(rec)
	at := slices.IndexFunc(row, func(f csvscan.Field) bool { return f.End() > f.Start })
	if at < 0 || len(row) < 2 || rec.Span > MaxTrailerBytes || n.dialect.KeepFiller {
		return
	}

	label := ch.Bytes(row[at])
	isNote := at == 0 && !n.profile[0].spaces && bytes.IndexByte(label, ' ') > 0 && blankFields(ch, row[1:], true)
	isTotal := n.totalStart.mayContain(label) && !isDigit(rune(label[len(label)-1])) &&
		n.totals[strings.ToLower(string(bytes.TrimSuffix(label, []byte(":"))))]
	if (isNote || isTotal) && n.profile.trailerRole(copyRecord(ch, rec, n.dialect.CSV().Escape)) == Trailer {
		n.seen.summaries.Add(rec.Line)
	}
}
