package meaning

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// Column is a field of a file or a column of a table.
type Column struct {
	Heading string
	Type    schema.Type // of a table's column; zero for a field, whose cells tell what it holds
	Cells   []string    // of the same rows in each column; there may be none
}

// Fields returns the columns of some rows of a file.
func Fields(headings []string, rows [][]string) []Column {
	fields := make([]Column, len(headings))
	for i, text := range headings {
		fields[i] = Column{Heading: text, Cells: make([]string, len(rows))}
		for row, cells := range rows {
			if i < len(cells) {
				fields[i].Cells[row] = strings.TrimSpace(cells[i])
			}
		}
	}
	return fields
}

// column is a Column that has been examined.
type column struct {
	Column
	words   heading
	counts  map[string]int // of the cells that are no placeholders
	filled  int            // the sum of counts
	numbers []float64      // by row; NaN where the cell is no number

	hasSignCodes bool // its cells have been replaced by their signs
}

func examine(columns []Column) []*column {
	all := make([]*column, len(columns))
	for i := range columns {
		c := &column{Column: columns[i], words: parseHeading(columns[i].Heading), counts: map[string]int{}}
		if signs := SpellSigns(c.Column); signs != nil && !c.isTyped() {
			c.Cells, c.hasSignCodes = signs, true
		}
		for _, cell := range c.Cells {
			c.numbers = append(c.numbers, parseNumber(cell))
			if cell != "" && !IsPlaceholder(cell) {
				c.counts[cell]++
				c.filled++
			}
		}
		all[i] = c
	}
	return all
}

// SpellSigns returns the cells of a column with signs in place of their codes, as a load merges them, or nil.
func SpellSigns(c Column) []string {
	codes := convert.SignCodes(c.Heading, func(yield func([]byte) bool) {
		for _, cell := range c.Cells {
			if !yield([]byte(cell)) {
				return
			}
		}
	})
	if codes == nil {
		return nil
	}
	cells := slices.Clone(c.Cells)
	for row, cell := range cells {
		if sign, isCode := codes[cell]; isCode {
			cells[row] = sign
		}
	}
	return cells
}

// IsPlaceholder reports whether a cell is what programs and people write for a missing value.
func IsPlaceholder(cell string) bool {
	switch strings.ToLower(cell) {
	case "null", "(null)", "<null>", `\n`, "na", "<na>", "n/a", "n.a.", "#n/a", "#nv", "#ref!", "#value!", "nan", "nil",
		"none", "undefined", "missing", "unknown", "unk", "unbekannt", "inconnu", "k.a.", "-", "--", "---", "?", ".":
		return true
	}
	return false
}

const (
	clockPattern = `\d\d?:\d\d(:\d\d([.,]\d+)?)?( ?[AaPp][Mm])?`
	compactDay   = `(19|20)\d\d(0[1-9]|1[0-2])[0-3]\d`
	compactClock = `([01]\d|2[0-3])[0-5]\d([0-5]\d)?`
)

var (
	numberCell = regexp.MustCompile(`^[<>=≤≥ ]*[-+−]?(\d+|\d{1,3}([.,' ]\d{3})+)?[.,]?\d+([eE][-+]?\d+)?$`)
	dateCell   = regexp.MustCompile(`^(\d{4}[-./]\d\d?[-./]\d\d?|\d\d?[-./]\d\d?[-./](\d\d){1,2}|` +
		`\d\d?[- ]?\pL{3,9}[- ]?(\d\d){1,2}|\pL{3,9} \d\d?, \d{4})($|[ T,:]+\d)`)
	compactDateCell  = regexp.MustCompile(`^` + compactDay + `(` + compactClock + `([-+]\d{4})?)?$`)
	clockCell        = regexp.MustCompile(`^(1899-12-3[01][ T])?` + clockPattern + `$`)
	compactClockCell = regexp.MustCompile(`^([01]?\d|2[0-3])[.h]?[0-5]\d([0-5]\d)?$`)
	timedCell        = regexp.MustCompile(`[1-9]\d?:\d\d|:\d?[1-9]|^\d{12}`) // but not at midnight
	signCell         = regexp.MustCompile(`(?i)^([<>]=?|[=≤≥]|[lg][te]|eq)$`)
	fractionCell     = regexp.MustCompile(`^[<>=≤≥ ]*-?\d*[.,]\d*[1-9]0*$`)
	identifierCell   = regexp.MustCompile(`^[\pL\d_./:-]*\d[\pL\d_./:-]*$`)
	unitCell         = regexp.MustCompile(`(?i)^(%|fl|pg|sec|mm\[?hg]?|kpa|[\pL\d^*]{0,8}/\d*\pL[\pL\d./ ]{0,12})$`)
)

// parseNumber reads a cell well enough to compare sizes. The last of its marks counts as the decimal separator.
func parseNumber(cell string) float64 {
	cell = strings.ReplaceAll(strings.TrimLeft(cell, "<>=≤≥ "), ",", ".")
	cell = strings.Replace(cell, ".", "", max(strings.Count(cell, ".")-1, 0))
	x, err := strconv.ParseFloat(cell, 64)
	if err != nil || math.IsInf(x, 0) {
		return math.NaN()
	}
	return x
}

// count returns the number of filled cells that pass a test.
func (c *column) count(test func(cell string) bool) (cells int) {
	for cell, n := range c.counts {
		if test(cell) {
			cells += n
		}
	}
	return cells
}

// share returns the fraction of the filled cells that match a pattern, or 0 if none is filled.
func (c *column) share(pattern *regexp.Regexp) float64 {
	return float64(c.count(pattern.MatchString)) / float64(max(c.filled, 1))
}

func (c *column) shareFilled() float64 { return float64(c.filled) / float64(max(len(c.Cells), 1)) }

// mostly tolerates some faulty cells.
func (c *column) mostly(pattern *regexp.Regexp) bool { return c.share(pattern) > 0.7 }

func (c *column) isTyped() bool { return c.Type != schema.Type{} }

func (c *column) holdsNumbers() bool {
	if c.isTyped() {
		return c.Type.IsNumeric()
	}
	return c.share(numberCell) >= 0.5
}

func (c *column) holdsFractions() bool {
	if c.isTyped() {
		return c.Type.IsNumeric() && !c.Type.IsInteger()
	}
	return c.share(fractionCell) > 0.1
}

func (c *column) holdsDates() bool {
	if c.isTyped() {
		return c.Type.IsTemporal()
	}
	// 20250201 may be the number of a sample, but hardly any numbers all go on with a valid time of day.
	isCompact := c.words.HasAny(word.Time|word.Sampling|word.Birth|word.Report|word.Reception) &&
		c.mostly(compactDateCell) ||
		c.words.Concepts == word.Nothing && c.share(compactDateCell) == 1 && c.mostly(timedCell)
	return isCompact || c.mostly(dateCell) && !c.mostly(clockCell)
}

func (c *column) holdsClocks() bool {
	return c.mostly(clockCell) || c.words.HasAny(word.Time) && c.mostly(compactClockCell)
}

func (c *column) holdsCodes() bool {
	if c.isTyped() {
		return c.Type.Kind == schema.Varchar || c.Type.IsInteger()
	}
	return !c.holdsFractions() && !c.holdsDates() && !c.mostly(clockCell)
}

// isBlank reports whether nothing but its heading is known of a column.
func (c *column) isBlank() bool { return c.filled == 0 && !c.isTyped() }

// variants counts the further values that a column has beside one value of another, and the values of that other one.
// Rows in which either is empty do not count.
func (c *column) variants(by *column) (further, groups int) {
	seen, pairs := map[string]bool{}, map[[2]string]bool{}
	for row, group := range by.Cells {
		if group != "" && c.counts[c.Cells[row]] > 0 {
			seen[group] = true
			pairs[[2]string{group, c.Cells[row]}] = true
		}
	}
	return len(pairs) - len(seen), len(seen)
}

// explains returns the fraction of the variance in the magnitude of the values that lies between the column's groups.
// It is adjusted for their number, or a column of identifiers would explain everything. value may be nil.
func (c *column) explains(value *column) float64 {
	if value == nil {
		return 0
	}
	type moments struct{ n, sum, squares float64 }
	add := func(m moments, x float64) moments { return moments{m.n + 1, m.sum + x, m.squares + x*x} }
	spread := func(m moments) float64 { return m.squares - m.sum*m.sum/m.n }

	var all moments
	groups := map[string]moments{}
	for row, x := range value.numbers {
		if size := math.Log(math.Abs(x)); !math.IsInf(size, 0) && !math.IsNaN(size) {
			all = add(all, size)
			groups[c.Cells[row]] = add(groups[c.Cells[row]], size)
		}
	}
	freedom, within := all.n-float64(len(groups)), 0.0
	if freedom < all.n/4 || all.n < 2 || spread(all) < 1e-9 {
		return 0
	}
	for _, m := range groups {
		within += spread(m)
	}
	// Rounded, because the order of a map must not decide between two columns that are equally good.
	return math.Round(100*max(0, 1-within/freedom/(spread(all)/(all.n-1)))) / 100
}

// shareAbove returns the fraction of the rows with two numbers in which c has the greater one.
func (c *column) shareAbove(other *column) float64 {
	above, both := 0, 0
	for row, x := range c.numbers {
		if y := other.numbers[row]; !math.IsNaN(x + y) {
			both++
			if x > y {
				above++
			}
		}
	}
	return float64(above) / float64(max(both, 1))
}

// Examples returns the first few different values of a column.
func (c *Column) Examples() (examples []string) {
	const maxExamples, maxRunes = 3, 30
	for _, cell := range c.Cells {
		runes := []rune(cell)
		cell = string(runes[:min(len(runes), maxRunes)])
		if cell != "" && !slices.Contains(examples, cell) {
			examples = append(examples, cell)
		}
		if len(examples) == maxExamples {
			break
		}
	}
	return examples
}
