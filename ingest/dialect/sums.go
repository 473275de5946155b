package dialect

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/finding"
)

// A label alone does not tell a total from a record:
//
//	Roth,4.5      Roth,4.5
//	Lang,5.25     Lang,5.25
//	Berg,6        Berg,6
//	,15.75        Sum,5.1
//
// The left table ends with a total, the right one with a patient. If the head is the whole file, the numbers decide.

// minAddends is the number of values below which a matching sum proves nothing.
const minAddends = 3

// columnSum compares a number of the last record with those above it.
type columnSum struct {
	field              int
	last, sum, largest float64
	addends            int
}

func (c columnSum) addsUp() bool {
	return c.addends >= minAddends && c.sum > c.largest && c.sum >= 10 && math.Abs(c.sum-c.last) < 1e-9*c.sum
}

// maySummarize reports whether the number could be a sum, count or mean, even a rounded or outdated one.
func (c columnSum) maySummarize() bool {
	n := float64(c.addends)
	return c.last >= min(0.8*c.sum, 2*c.largest) || c.last == n || math.Abs(c.last*n-c.sum) < 0.005*c.sum
}

// weighLastRecord overrules the label of the last record where its numbers contradict it.
func (g *detector) weighLastRecord() {
	if !g.whole || g.dialect.Trailer != nil || g.cfg.Corrections || len(g.names) < 2 {
		return
	}
	x := g.lastRecord()
	if len(x.cells) != len(g.names) || x.kinds[0] != kindBlank && x.kinds[0] != kindWord {
		return
	}

	key := &g.profile[0]
	surname := slices.Contains([]string{"Total", "Sum", "Suma"}, x.cells[0]) && x.filled == len(x.cells)
	switch {
	case surname && (!key.isKey() || slices.Contains(x.kinds, kindDate)):
		if sums := g.sumsAbove(x); len(sums) > 0 && !slices.ContainsFunc(sums, columnSum.maySummarize) {
			g.namesakeLine = x.line
		}
	case slices.Max(x.kinds[1:]) != kindNumber || g.profile.trailerRole(x) == Trailer:
	case !slices.ContainsFunc(g.sumsAbove(x), columnSum.addsUp):
	case x.kinds[0] == kindBlank && key.counts[kindBlank] <= 1, x.kinds[0] == kindWord && key.isKey():
		g.totalLine = x.line
	default:
		g.decide("trailer", "0", x.line, "trailer=1",
			"the last record was loaded, although it holds the sum of the numbers above it")
		g.doubt(finding.Subtotal)
	}
}

// lastRecord returns the last record of the head that is not blank.
func (g *detector) lastRecord() (x record) {
	d, ch := g.dialect.CSV(), &g.chunk
	for s := g.restartScanner(d); s.Next(ch) == nil; {
		for _, rec := range slices.Backward(ch.Records) {
			if !isBlank(ch, &rec, true) {
				x = copyRecord(ch, &rec, d.Escape)
				x.line += g.baseLine
				break
			}
		}
	}
	return x
}

// sumsAbove adds up the first few columns in which x has a number.
func (g *detector) sumsAbove(x record) (sums []columnSum) {
	const maxColumns = 4
	for j, cell := range x.cells {
		if v, ok := roughNumber(cell); ok && len(sums) < maxColumns {
			sums = append(sums, columnSum{field: j, last: v})
		}
	}

	for ch, rec := range g.scan(&g.dialect) {
		if line := rec.Line + g.baseLine; line <= g.header.line || line >= x.line {
			continue
		}
		row := ch.Row(rec)
		for i := 0; i < len(sums) && sums[i].field < len(row); i++ {
			c := &sums[i]
			if v, ok := roughNumber(string(ch.Bytes(row[c.field]))); ok {
				c.sum, c.largest, c.addends = c.sum+v, max(c.largest, v), c.addends+1
			}
		}
	}
	return sums
}

var digitGrouping = strings.NewReplacer(".", "", ",", "", " ", "", "'", "")

// roughNumber reads a number before the file's convention is known: its last point or comma is taken to be decimal.
func roughNumber(cell string) (float64, bool) {
	cell = strings.TrimSpace(cell)
	if i := strings.LastIndexAny(cell, ".,"); i >= 0 {
		cell = digitGrouping.Replace(cell[:i]) + "." + cell[i+1:]
	}
	v, err := strconv.ParseFloat(cell, 64)
	return v, err == nil && !math.IsNaN(v)
}
