package dialect

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
)

// Counting fields is not enough to find the delimiter:
//
//	Patient;Hb;K
//	10000;13,1;3,8
//
// Every record has three fields under both "," and ";", and in a long file the header is one vote among thousands. So
// the header can veto a candidate, and cells that contain no other delimiter (13,1 rather than 1;3) count in its favor.

// delimiters lists the candidates. The earlier one wins a tie.
const delimiters = ",;\t|~^"

// candidate is a reading with its rank among the others.
type candidate struct {
	*reading
	score float64
}

// rankDelimiters reads the head with each of the choices that occurs in it, and returns the best first.
func (g *detector) rankDelimiters(d Dialect, choices string) []candidate {
	var ranked []candidate
	for _, c := range choices {
		if d.Delimiter = string(c); d.Delimiter != d.Quote && bytes.ContainsRune(g.head, c) {
			ranked = append(ranked, candidate{reading: g.read(d)})
		}
	}

	ranked = slices.DeleteFunc(ranked, func(c candidate) bool { return c.fit() == 0 })
	if len(ranked) == 0 {
		d.Delimiter = choices[:1]
		return []candidate{{reading: g.read(d)}}
	}

	for i := range ranked {
		c := &ranked[i]
		c.score = c.fit() * (1 + 0.05*math.Log2(float64(c.width)) + 0.5*c.cellQuality())
		if strings.Contains("~^", c.dialect.Delimiter) {
			c.score *= 0.85 // these divide cells more often than records, as in HL7
		}
		if c.provesHeader(c.first()) && !c.resemblesData(c.first()) {
			c.score += 0.3
		} else if slices.ContainsFunc(ranked, func(other candidate) bool { return other.vetoes(c.reading) }) {
			c.score /= 3
		}
		// Data can spell a column's name by chance, but not above the header of a table in which every record fits.
		headsEarlier := func(other candidate) bool {
			return other.first().line < c.first().line && other.misfits() == 0 && g.namesColumns(other.first())
		}
		if g.namesColumns(c.first()) && !slices.ContainsFunc(ranked, headsEarlier) {
			c.score++
		}
	}
	slices.SortStableFunc(ranked, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	return ranked
}

// vetoes reports whether r has a plausible header on a line that the other reading would skip.
func (r *reading) vetoes(other *reading) bool {
	header, body := r.first(), r.body()
	return header.line < other.first().line && r.fit() >= 0.7 && r.mayBeHeader(header) && !header.isComment() &&
		len(body) > 0 && len(body[0].cells) > 1 && !body[0].afterGap
}

// cellQuality rates the cells from 0 to 1. Numbers and dates speak for the split, and text with another delimiter or a
// quote against it.
func (r *reading) cellQuality() float64 {
	others := strings.ReplaceAll(delimiters, r.dialect.Delimiter, "") + `"`
	points, total := 0, 0
	for _, x := range r.sample[r.start:] {
		total += 3 * x.filled
		for j, cell := range x.cells {
			switch kind := x.kinds[j]; {
			case kind.isValue():
				points += 3
			case kind != kindBlank && !strings.ContainsAny(strings.ReplaceAll(cell, ", ", ""), others):
				points += 2
			}
		}
	}
	return float64(points) / float64(max(1, total))
}

// commasAreData recognizes a single column of decimal numbers or of "Last, First" below its name.
func (g *detector) commasAreData(r *reading) bool {
	if r.dialect.Delimiter != "," || r.width != 2 || len(r.sample) < 2 || len(r.sample[0].cells) != 1 ||
		r.sample[0].hasValues() || r.sample[0].isProse() || r.sample[1].afterGap || 5*r.widths[2] < r.records ||
		bytes.ContainsRune(g.head, ';') || g.table != nil && !g.namesColumns(r.sample[0]) {
		return false
	}

	body := r.sample[1:]
	numbers := count(body, func(x record) bool { return len(x.cells) == 1 || kindOf(x.raw) == kindNumber })
	names := count(body, func(x record) bool { return len(x.cells) == 1 || x.spaced() && !x.hasValues() })
	return numbers == len(body) || names == len(body)
}

// partsAreData recognizes a single column of HL7 names or of lists of codes below its name.
func (g *detector) partsAreData(r *reading) bool {
	if !strings.Contains("^~;", r.dialect.Delimiter) || r.start != 1 || bytes.ContainsRune(g.head, ',') {
		return false
	}
	name, first := r.sample[0], r.first()
	codes := !slices.ContainsFunc(first.kinds, func(k cellKind) bool { return k != kindCode })
	return len(name.cells) == 1 && !strings.Contains(name.raw, " ") && !first.afterGap && !r.provesHeader(first) &&
		!g.namesColumns(first) && (codes || r.dialect.Delimiter != ";" && first.familiarNames() == 0)
}

// spacedNames matches the header that R's write.table writes by default. Nothing else makes the space a candidate.
var spacedNames = regexp.MustCompile(`^"[^"\r\n]+"( "[^"\r\n]+")+[\r\n]`)

// spacesSeparate reports whether most lines of a single text column have a word or number for each word of its name.
func (r *reading) spacesSeparate() bool {
	names, body := len(strings.Fields(r.first().raw)), r.body()
	alike := count(body, func(x record) bool {
		words := newRecord(strings.Fields(x.raw))
		return len(words.cells) == names && words.hasValues()
	})
	return names > 1 && r.profile.typed() == 0 && 2*alike > len(body)
}

// ldtLine matches the start of a line of LDT and its relatives: its length in three digits, then a field's number.
var ldtLine = regexp.MustCompile(`^(\d{3})\d{4}`)

// otherFormat names what most lines of a single column look like if they are no single values, or returns "".
func (r *reading) otherFormat() string {
	body := r.body()
	mostly := func(test func(record) bool) bool { return len(body) > 1 && 2*count(body, test) > len(body) }
	statesItsLength := func(x record) bool {
		m := ldtLine.FindStringSubmatch(x.raw)
		return m != nil && m[1] == fmt.Sprintf("%03d", len(x.raw)+len("\r\n"))
	}
	hasSeveralCells := func(x record) bool {
		words := newRecord(strings.Fields(x.raw))
		isAligned := len(x.raw) == len(body[0].raw) || strings.Contains(strings.TrimSpace(x.raw), "  ")
		return len(words.cells) > 2 && words.hasValues() && isAligned && !x.hasValues()
	}
	switch {
	case mostly(statesItsLength):
		return "LDT"
	case mostly(hasSeveralCells):
		return "a table with fixed widths"
	}
	return ""
}

func (g *detector) explainDelimiter(best *reading, ranked []candidate) {
	delimiter, line, agree := best.dialect.Delimiter, best.first().line, best.widths[best.width]
	switch {
	case best.fit() == 0 && best.spacesSeparate():
		g.decide("delimiter", delimiter, line, `delimiter=" "`,
			"the file was read as one column, although spaces seem to separate several (fixed widths cannot be read)")
	case best.fit() == 0 && best.otherFormat() != "":
		g.explain("delimiter", delimiter, 0.5, line, "no delimiter splits the records: one column")
		g.warn("the file was read as one column, but looks like %s, which cannot be read; export it as CSV",
			best.otherFormat())
	case best.fit() == 0:
		g.explain("delimiter", delimiter, 0.5, line, "no delimiter splits the records consistently: one column")
	case len(ranked) == 1:
		g.explain("delimiter", delimiter, best.fit(), line,
			"%d of %d records have %d fields, and no other delimiter cuts them", agree, best.records, best.width)
	case ranked[1].score > 0.9*ranked[0].score && ranked[1].fit() >= 0.9:
		other := ranked[1].dialect.Delimiter
		g.decide("delimiter", delimiter, line, delimiterOption(other),
			"the records were split at %q, but %q fits them too", delimiter, other)
	default:
		g.explain("delimiter", delimiter, best.fit()*(1-0.25*ranked[1].score/ranked[0].score), line,
			"%d of %d records have %d fields; %q fits this line or the records less well",
			agree, best.records, best.width, ranked[1].dialect.Delimiter)
	}
}

func delimiterOption(delimiter string) string {
	return "delimiter=" + strings.ReplaceAll(delimiter, "\t", "tab")
}

// sepLine returns the delimiter that a spreadsheet's first line "sep=;" announces, or "".
func sepLine(head []byte) string {
	end := bytes.IndexAny(head, "\r\n")
	if end < 0 || end > 8 {
		return ""
	}
	line, ok := strings.CutPrefix(strings.Trim(string(head[:end]), `"`), "sep=")
	if !ok || len(line) != 1 || !strings.Contains(delimiters+": ", line) {
		return ""
	}
	return line
}
