package check

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/plural"
)

// lineIndex finds the line of an accepted row. It has an entry wherever rows and lines get out of step, as after a
// rejected record.
type lineIndex struct {
	base  int64 // lines before the scanner's first
	steps []lineStep
}

// lineStep says that from a row on, each row's line is its index plus an offset.
type lineStep struct {
	row, offset int64
	isUnknown   bool
}

const maxLineSteps = 1 << 16

// add takes a chunk whose first accepted row has the given index.
func (x *lineIndex) add(ch *csvscan.Chunk, converted *convert.Result, row int64) {
	records, rejects := ch.Records, converted.Rejects
	lostErasedRows := converted.Batch.Len != len(records)-len(rejects)
	if lostErasedRows || len(x.steps) > maxLineSteps {
		x.step(lineStep{row: row, isUnknown: true})
		return
	}
	for i := range records {
		if len(rejects) > 0 && int(rejects[0].Record) == i {
			rejects = rejects[1:]
			continue
		}
		x.step(lineStep{row: row, offset: x.base + records[i].Line - row})
		row++
	}
}

func (x *lineIndex) step(s lineStep) {
	if n := len(x.steps); n == 0 || x.steps[n-1].offset != s.offset || x.steps[n-1].isUnknown != s.isUnknown {
		x.steps = append(x.steps, s)
	}
}

// of returns the lines of those rows for which they are known.
func (x *lineIndex) of(rows []int64) (lines []int64) {
	for _, row := range rows {
		next := sort.Search(len(x.steps), func(i int) bool { return x.steps[i].row > row })
		if next > 0 && !x.steps[next-1].isUnknown {
			lines = append(lines, row+x.steps[next-1].offset)
		}
	}
	return slices.Compact(lines)
}

func describeRows(count int64, lines []int64) string {
	if len(lines) == 0 {
		return plural.Count(count, "row")
	}
	var list []string
	for _, line := range lines {
		list = append(list, strconv.FormatInt(line, 10))
	}
	if count > int64(len(lines)) {
		list = append(list, "...")
	}
	return fmt.Sprintf("%s (%s %s)", plural.Count(count, "row"), plural.Pick(count, "line", "lines"),
		strings.Join(list, ", "))
}
