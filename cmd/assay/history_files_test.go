package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
)

// labRow is what a row of a history means, however it is written. Numbers are plain decimals, and "" is NULL.
type labRow struct {
	id                      string
	value, comparator, word string
	taken                   time.Time
	cells, rare             string // a whole number, and a test that the first months lack
}

func (r labRow) String() string {
	exact := func(number string) string {
		if n, ok := new(big.Rat).SetString(number); ok {
			return n.RatString()
		}
		return number
	}
	return fmt.Sprintf("%s %s%s [%s] %s %s %s",
		r.id, r.comparator, exact(r.value), r.word, r.taken.Format(time.DateOnly), r.cells, exact(r.rare))
}

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// labSource is a hospital with the conventions of its export.
type labSource struct {
	name, format, zone string
	point, date        string
	missing            string
	comparators        *strings.Replacer
	exact              string // before a measured value
}

func drawSource(r *rand.Rand, name, format string) *labSource {
	return &labSource{
		name: name, format: format, zone: oneOf(r, "UTC", "America/New_York", "Asia/Tokyo"),
		point: oneOf(r, ".", ","), date: oneOf(r, time.DateOnly, "02.01.2006", "01/02/2006", "2 Jan 2006"),
		missing: oneOf(r, "", "NA", "NaN"), exact: oneOf(r, "", "", "= "),
		comparators: oneOf(r, strings.NewReplacer(), strings.NewReplacer("<", "LESS THAN ", ">=", "≥ ")),
	}
}

// labCells is a row as it is written. The tags name the columns in each format.
type labCells struct {
	ID    string  `json:"id" parquet:"id"`
	Value *string `json:"value" parquet:"value"`
	Taken string  `json:"taken" parquet:"taken"`
	Cells string  `json:"cells" parquet:"cells"`
	Rare  *string `json:"rare" parquet:"-"`

	RareFloat *float32 `json:"-" parquet:"rare"`
}

func (c labCells) list() []string {
	return []string{c.ID, *cmp.Or(c.Value, new("")), c.Taken, c.Cells, *cmp.Or(c.Rare, new(""))}
}

// spell writes a row. With fancy, numbers may come as 1.2E+06 or 7.0, which only an existing column reads as exact.
func (s *labSource) spell(r *rand.Rand, row labRow, fancy bool) labCells {
	number := func(plain string) string {
		x, _ := strconv.ParseFloat(plain, 64)
		if fancy && r.IntN(8) == 0 {
			plain = strconv.FormatFloat(x, oneOf[byte](r, 'E', 'e'), -1, 64)
		} else if fancy && r.IntN(8) == 0 && !strings.Contains(plain, ".") {
			plain += ".0"
		}
		return strings.Replace(plain, ".", s.point, 1)
	}

	c := labCells{ID: row.id, Taken: row.taken.Format(s.date), Cells: number(row.cells)}
	switch {
	case row.value != "":
		c.Value = new(cmp.Or(s.comparators.Replace(row.comparator), s.exact) + number(row.value))
	case row.word+s.missing != "":
		c.Value = new(cmp.Or(row.word, s.missing))
	}
	if x, err := strconv.ParseFloat(row.rare, 32); err == nil {
		c.Rare, c.RareFloat = new(strings.Replace(row.rare, ".", s.point, 1)), new(float32(x))
	}
	return c
}

func encodeLabFile(t *testing.T, format string, rows []labCells) string {
	var out bytes.Buffer
	lines := [][]string{{"id", "value", "taken", "cells", "rare"}}
	for _, row := range rows {
		lines = append(lines, row.list())
	}

	switch format {
	case "csv":
		for _, line := range lines {
			out.WriteString(strings.Join(line, ";") + "\n")
		}
	case "ndjson":
		for _, row := range rows {
			noError(t, json.NewEncoder(&out).Encode(row))
		}
	case "parquet":
		noError(t, parquet.Write(&out, rows))
	case "xlsx":
		writeLabWorkbook(t, &out, lines)
	}
	return out.String()
}

func writeLabWorkbook(t *testing.T, out io.Writer, lines [][]string) {
	var sheet strings.Builder
	for _, line := range lines {
		sheet.WriteString("<row>")
		for _, cell := range line {
			if _, err := strconv.Atoi(cell); err == nil {
				fmt.Fprintf(&sheet, "<c><v>%s</v></c>", cell)
			} else if cell == "" {
				sheet.WriteString("<c/>")
			} else {
				fmt.Fprintf(&sheet, `<c t="inlineStr"><is><t>%s</t></is></c>`, html.EscapeString(cell))
			}
		}
		sheet.WriteString("</row>")
	}

	const relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	const relation = `<Relationships><Relationship Id="r1" Type="` + relations + `/%s" Target="%s"/></Relationships>`
	w := zip.NewWriter(out)
	for _, part := range [][2]string{
		{"[Content_Types].xml", "<Types/>"},
		{"_rels/.rels", fmt.Sprintf(relation, "officeDocument", "xl/workbook.xml")},
		{"xl/_rels/workbook.xml.rels", fmt.Sprintf(relation, "worksheet", "sheet.xml")},
		{"xl/workbook.xml", `<workbook xmlns:r="` + relations + `"><sheets><sheet name="a" r:id="r1"/></sheets></workbook>`},
		{"xl/sheet.xml", "<worksheet><sheetData>" + sheet.String() + "</sheetData></worksheet>"},
	} {
		f, err := w.Create(part[0])
		noError(t, err)
		_, err = io.WriteString(f, part[1])
		noError(t, err)
	}
	noError(t, w.Close())
}
