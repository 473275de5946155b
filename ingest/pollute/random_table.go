package pollute

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// locale is how a file writes numbers and dates.
type locale struct {
	point, thousands string
	date             string // a layout of package time
}

func randomLocale(r *rand.Rand, delimiter string) locale {
	l := pick(r, locale{point: "."}, locale{point: ","}, locale{point: "."}, locale{point: ","},
		locale{point: ".", thousands: pick(r, ",", "'")}, locale{point: ",", thousands: pick(r, ".", " ", "\u00a0")})
	if delimiter == "," && l.thousands == "." {
		l.thousands = "" // in a comma-separated file, 2.530 by itself is a decimal by definition
	}
	l.date = pick(r, time.DateOnly, time.DateOnly, "02.01.2006", "2.1.2006", "02/01/2006", "1/2/2006", "2006/01/02",
		"2 January 2006", "02-Jan-2006")
	return l
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func oneIn(r *rand.Rand, n int) bool { return r.IntN(n) == 0 }

// series generates the cells of a column.
type series struct {
	name, unit string // only measurements have a unit
	typed      bool
	cell       func(row int) cell
}

func verbatim(text string) cell { return cell{text: text, want: text} }

func keySeries(r *rand.Rand, l locale) series {
	base := pick(r, 1, 1, 2020, 48000)
	return pick(r,
		series{name: "id", typed: true, cell: func(i int) cell { return verbatim(fmt.Sprint(base + i)) }},
		series{name: "sample", cell: func(i int) cell { return verbatim(fmt.Sprintf("S%04d", base+i)) }},
		textSeries(r, "donor", names()...),
		dateSeries(r, l, "drawn", false))
}

func textSeries(r *rand.Rand, name string, values ...string) series {
	return series{name: name, cell: func(int) cell { return verbatim(pick(r, values...)) }}
}

func numberSeries(r *rand.Rand, l locale, name, unit string) series {
	scale, limit, signed := r.IntN(4), pick(r, 10, 200, 3000, 5_000_000), oneIn(r, 5)
	return series{name: name, unit: unit, typed: true, cell: func(int) cell {
		whole := fmt.Sprint(r.IntN(limit))
		c := cell{text: grouped(whole, l.thousands), want: whole}
		if fraction := fmt.Sprintf("%03d", r.IntN(1000))[:scale]; scale > 0 {
			c.text, c.want = c.text+l.point+fraction, c.want+"."+fraction
		}
		if signed && whole != "0" && oneIn(r, 2) {
			c.text, c.want = "-"+c.text, "-"+c.want
		}
		return c
	}}
}

func dateSeries(r *rand.Rand, l locale, name string, withTime bool) series {
	return series{name: name, typed: true, cell: func(int) cell {
		t := time.Date(2024, 1, 1+r.IntN(700), 0, 0, r.IntN(86400), 0, time.UTC)
		if withTime {
			return cell{text: t.Format(l.date + " " + time.TimeOnly), want: t.Format(time.RFC3339)}
		}
		return cell{text: t.Format(l.date), want: t.Format(time.DateOnly)}
	}}
}

// randomColumns returns a key and one to eight other columns.
func randomColumns(r *rand.Rand, l locale) []series {
	pool := []series{
		numberSeries(r, l, "value", "mmol/l"), numberSeries(r, l, "Größe", "cm"), numberSeries(r, l, "HbA1c", "%"),
		numberSeries(r, l, "platelets, total", "10^9/L"), numberSeries(r, l, "body mass", "[kg]"),
		dateSeries(r, l, "born", false), dateSeries(r, l, "received at", true),
		textSeries(r, "test", "GLU", "K", "Na", "CRP", "fT4"),
		textSeries(r, "unit", "mg/dl", "g/l", "%", "µmol/l"),
		textSeries(r, "physician", "Lang, Ute", "Öz, Can", "O'Neil, Pat"),
		textSeries(r, "ordered_by", "Lang^Ute^^Dr.^", "Roth^Jan^^^"),
		textSeries(r, "diagnoses", "J45.0;K21;M54.5", "C50.9;Z51.1;D63"),
		textSeries(r, "comment", "ok", "low, repeat", `2" needle`, `said "no"`, "a|b", "first line\nsecond line"),
	}
	r.Shuffle(len(pool), func(i, j int) { pool[i], pool[j] = pool[j], pool[i] })
	return append([]series{keySeries(r, l)}, pool[:1+r.IntN(8)]...)
}

// randomRows fills the columns. Some have NULLs, but never the first two.
func randomRows(r *rand.Rand, columns []series) [][]cell {
	rows := make([][]cell, pick(r, 3, 8, 8, 20, 20, 40, 140)+r.IntN(5))
	for j, column := range columns {
		nullPercent := pick(r, 0, 0, 20, 70)
		for i := range rows {
			c := column.cell(i)
			if j > 1 && r.IntN(100) < nullPercent {
				c = cell{want: "NULL"}
			}
			rows[i] = append(rows[i], c)
		}
	}
	return rows
}

func joinWanted(row []cell) string {
	wants := make([]string, len(row))
	for j, c := range row {
		wants[j] = c.want
	}
	return strings.Join(wants, CellSeparator)
}
