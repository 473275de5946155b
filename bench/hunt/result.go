package hunt

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// null represents NULL in a result row. Generated values contain neither backslashes nor tabs.
const null = `\N`

// result is Assay's output: one line per row, with tab-separated cells.
type result struct {
	fields []batch.Field
	rows   []string
}

func lines(text string) []string {
	rows := strings.Split(text, "\n")
	return rows[:len(rows)-1]
}

// normalize rewrites either engine's rows so that equal values have equal text, and sorts them unless the query is
// ordered. Keys come first in every query, so inexact columns never decide the order.
func normalize(rows []string, fields []batch.Field, ordered bool) []string {
	var out []byte
	for _, row := range rows {
		for _, f := range fields {
			var cell string
			cell, row, _ = strings.Cut(row, "\t")
			out = append(appendNormal(out, cell, f.Type), '\t')
		}
		out = append(append(out[:len(out)-1], row...), '\n') // extra cells must cause a mismatch
	}

	rows = lines(string(out))
	if !ordered {
		slices.Sort(rows)
	}
	return rows
}

func appendNormal(out []byte, cell string, t schema.Type) []byte {
	switch {
	case cell == null || t.IsText():
	case cell == "true":
		cell = "1"
	case cell == "false" || cell == "-0.0":
		cell = "0"
	case t.IsTemporal():
		day, clock, _ := strings.Cut(strings.Replace(strings.TrimSuffix(cell, "Z"), "T", " ", 1), " ")
		if out, cell = append(out, day...), ""; clock != "" && clock != "00:00:00" {
			out, cell = append(out, ' '), clock
		}
	case t.Kind == schema.Double || strings.Contains(cell, "e"):
		if f, err := strconv.ParseFloat(cell, 64); err == nil {
			return strconv.AppendFloat(out, f+0, 'g', -1, 64) // -0 + 0 is 0
		}
	case strings.Contains(cell, "."):
		return bytes.TrimSuffix(append(out, strings.TrimRight(cell, "0")...), []byte("."))
	}
	return append(out, cell...)
}

// firstDifference describes the first rows that are not equal, or returns "".
func firstDifference(got, want []string, equal func(got, want string) bool) string {
	at := func(rows []string, i int) string {
		if i < len(rows) {
			return strconv.Quote(rows[i])
		}
		return "missing"
	}
	for i := range max(len(got), len(want)) {
		if i >= len(got) || i >= len(want) || got[i] != want[i] && !equal(got[i], want[i]) {
			return fmt.Sprintf("row %d of %d is %.300s, want %.300s of %d",
				i+1, len(got), at(got, i), at(want, i), len(want))
		}
	}
	return ""
}

func identical(got, want string) bool { return got == want }

// agrees compares one of Assay's rows with DuckDB's.
func (a *result) agrees(gotRow, wantRow string) bool {
	for _, f := range a.fields {
		var got, want string
		got, gotRow, _ = strings.Cut(gotRow, "\t")
		want, wantRow, _ = strings.Cut(wantRow, "\t")
		switch {
		case got == want, strings.HasPrefix(f.Name, ownPrefix):
		case !strings.HasPrefix(f.Name, approxPrefix), !near(got, want, f.Type):
			return false
		}
	}
	return true
}

// Bounds of DuckDB's floating-point error. The absolute one covers cancellation among the generated values.
const relativeError, absoluteError = 1e-9, 1e-6

// near reports whether got could be want rounded once to the scale of its type.
func near(got, want string, t schema.Type) bool {
	x, errX := strconv.ParseFloat(got, 64)
	y, errY := strconv.ParseFloat(want, 64)
	allowed := relativeError*math.Abs(y) + absoluteError
	if t.Kind == schema.Decimal {
		allowed += math.Pow10(-int(t.Scale)) / 2
	}
	return errX == nil && errY == nil && math.Abs(x-y) <= allowed
}
