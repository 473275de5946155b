package dialect

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/plural"
)

// maxHeaderRows bounds a detected header: the names, and the units, types or rule below them.
const maxHeaderRows = 5

// unitPattern matches units of measurement, date patterns, and the type and aggregation names that loggers write.
var unitPattern = regexp.MustCompile(`(?i)^([\[(].*[\])]|.{0,4}[%‰°].{0,4}|` +
	`[^ ]*/ ?[\d.]* ?([fpnuµμmcdk]?(l|g|m|s|mol)|min|sec|hr?|d|day|week|year|[hl]pf|cumm)(\PL.*)?|` +
	`[fpnuµμmcdkh]?(g|l|m|s|v|w|mol|eq|i?u|pa|hz|bar|cal)[23²³]?|mm ?hg|bpm|ppm|sec|min|h|d|y|lbs?|deg ?[cf]|` +
	`(year|yr|month|week|day|hour|minute|second|volt|unit)s?|jahre|tage|einheit|percent|ratio|utc|` +
	`[ymdhsjt]{2,4}([-./: ][ymdhsjt]{2,4})+|ts|rn|smp|avg|max|tot|std|` +
	`int(eger)?|float|double|decimal|numeric|string|varchar)$`)

// remarkPattern matches words in brackets, such as (clotted).
var remarkPattern = regexp.MustCompile(`^[\[(][\pL ]{6,}[\])]$`)

// isUnits recognizes a line of units. A first record with odd cells, such as P1,hemolyzed, must not match.
func (p profile) isUnits(x record) bool {
	var units, words, labels, gaps int
	for j, kind := range x.kinds[:min(len(p), len(x.kinds))] {
		cell := strings.TrimSpace(x.cells[j])
		switch {
		case kind.isValue() && cell != "1":
			return false
		case !kind.isText():
			if kind == kindBlank && p[j].kind.isText() && p[j].counts[kindBlank] == 0 {
				gaps++
			}
			if kind.isValue() && j == 0 {
				return false
			}
		case !p[j].kind.isValue():
			if kind == kindCode && p[j].kind == kindCode {
				return false
			}
			if !unitPattern.MatchString(cell) || p[j].kind.isText() && len(cell) == 1 {
				labels++
			}
		case labels > 0 && remarkPattern.MatchString(cell) && !unitPattern.MatchString(cell[1:len(cell)-1]):
			words++
		case unitPattern.MatchString(cell) && len(cell) > 1 || cell == "%":
			units++
		default:
			words++
		}
	}

	unlabeled := labels == 0 && !x.hasValues() && (gaps > 0 || x.filled > 0 && x.kinds[0] == kindBlank)
	return units > 0 && units >= words && (labels <= units || words == 0) || words > 0 && unlabeled && units+gaps > 0
}

// isUnitless recognizes a line of units in which a dash says that there is none.
func (p profile) isUnitless(x record) bool {
	dashes := x.filled > 0 && consistsOf(strings.Join(x.cells, ""), "- ")
	return dashes && p.typed() > 0 && x.kinds[0] == kindBlank && p[0].counts[kindBlank] == 0
}

// isSubheader recognizes a line between the names and the data.
func (p profile) isSubheader(x record) bool {
	return x.isRule() || p.isUnits(x) || p.isUnitless(x) || p.isLabels(x)
}

// isLabels recognizes a second line of names: distinct words above all numbers and dates, including the record's key.
func (p profile) isLabels(x record) bool {
	_, conflicts := p.compare(x)
	keyed := p[0].kind.isValue() || slices.ContainsFunc(p, func(c columnProfile) bool { return c.kind == kindDate })
	return keyed && conflicts >= 3 && conflicts == p.typed() && len(x.cells) == len(p) && !x.hasValues() && x.distinct()
}

// skipSubheader decides how many records the header has, and returns the sampled records below it.
func (g *detector) skipSubheader(r *reading) []record {
	below := r.sample[r.start+1:]
	n := 0
	switch {
	case g.opts.HeaderRows != "":
		n = min(g.subheaderRows(), len(below))
		g.explain("header_rows", g.opts.HeaderRows, certain, 0, "declared")
	case !g.cfg.Corrections:
		for i, x := range below[:min(len(below), maxHeaderRows-1)] {
			isSubheader := r.profile.isSubheader(x) || x.underlines(g.header)
			if isSubheader && !x.sameNames(g.header) && !g.mayBeEntry(x) {
				n = i + 1
			} else if !x.blank() {
				break
			}
		}
		if n > 0 {
			g.dialect.HeaderRows = n + max(1, g.joinedRows)
			keep := "header_rows=" + strconv.Itoa(max(1, g.joinedRows))
			g.addGuesses(below[:n], "a line of units", keep, "header_rows="+strconv.Itoa(g.dialect.HeaderRows))
			g.decide("header_rows", strconv.Itoa(g.dialect.HeaderRows), below[0].line, keep,
				"%s of units, labels or dashes below the column names %s skipped",
				plural.Count(n, "line"), plural.Pick(n, "was", "were"))
		}
	}

	for _, x := range below[:n] {
		g.preamble = append(g.preamble, NewSkippedLine(x.line, []byte(x.raw)))
		g.dataLine = x.nextLine()
		if x.filled > 0 {
			g.headings = append(g.headings, x)
		}
	}
	return below[n:]
}

// detectTrim recognizes spaces that are layout: one after every delimiter, or columns aligned under a padded header.
func (g *detector) detectTrim(first record, body []record) {
	if g.dialect.Trim != nil {
		g.explain("trim", flagValue(g.dialect.Trim), certain, 0, "declared")
		return
	}
	delimiter := g.dialect.Delimiter
	if g.cfg.Verbatim || delimiter == " " || len(body) == 0 {
		return
	}

	spaced := func(x record) bool { return strings.Count(x.raw, delimiter+" ") >= x.used()-1 }
	padded := func(x record) bool { return strings.Contains(x.raw, " "+delimiter) }
	aligned := func(x record) bool {
		return len([]rune(x.cells[0])) == len([]rune(first.cells[0])) && !x.quoted
	}
	if first.used() > 1 && (spaced(first) && count(body, spaced) == len(body) ||
		padded(first) && count(body, aligned) == len(body)) {
		g.dialect.Trim = new(true)
		g.explain("trim", "1", 0.9, first.line, "this line and all below it are padded with spaces, which are not data")
	}
}
