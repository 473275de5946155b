package infer

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/schema"
)

// Glucose,Unit,Potassium,Unit gives a table the columns Unit and Unit_2. Only the heading on their left says whose
// units they are, so a file that has potassium first must not fill them in its own order.

var repeatSuffix = regexp.MustCompile(`_\d+$`)

// repeatedColumns maps a heading and its left neighbor to the table's column, all in lower case. It leaves out the
// headings that neighbors do not tell apart, as in Dx,Dx,Dx.
func repeatedColumns(table *schema.Table) map[string]map[string]string {
	heading := func(c schema.Column) string { return strings.ToLower(repeatSuffix.ReplaceAllString(c.Name, "")) }
	all := map[string]map[string]string{}
	for _, c := range table.Columns {
		if strings.HasSuffix(c.Name, "_2") && table.Column(heading(c)) >= 0 {
			all[heading(c)] = map[string]string{}
		}
	}
	if len(all) == 0 {
		return nil
	}

	var neighbor string
	alike := map[string]bool{}
	for _, c := range table.Columns {
		if columns := all[heading(c)]; columns != nil {
			alike[heading(c)] = alike[heading(c)] || columns[neighbor] != ""
			columns[neighbor] = c.Name
		} else if !isCompanion(table, c) {
			neighbor = strings.ToLower(c.Name)
		}
	}
	maps.DeleteFunc(all, func(name string, _ map[string]string) bool { return alike[name] })
	return all
}

// MovedHeading is a repeated heading that has another neighbor than its column.
type MovedHeading struct {
	Numbered, Neighbor     string // such as Unit#1 and Potassium
	ByPosition, ByNeighbor string // the columns that it could fill
}

// MovedHeadings lists those that the mapping does not name.
func MovedHeadings(table *schema.Table, file *dialect.File) (moved []MovedHeading) {
	repeated := repeatedColumns(table)
	if len(repeated) == 0 || !file.HasHeader || file.Wide != nil {
		return nil
	}

	var neighbor string
	numbered := dialect.NumberedHeadings(file.Headings)
	for field, name := range file.Names[:file.SentWidth()] {
		heading := numbered[field][:strings.LastIndexByte(numbered[field], '#')]
		columns := repeated[strings.ToLower(heading)]
		if columns == nil {
			if !file.Ignores(field) {
				neighbor = name
			}
			continue
		}

		spelledOut := slices.Contains(numbered, heading+"_2#1") // as in a download
		renamed := !strings.HasPrefix(name, heading) || file.IsMappedByNumber(numbered[field])
		own := columns[strings.ToLower(neighbor)]
		isNew := own == "" && table.Column(name) < 0
		if !spelledOut && !renamed && !isNew && !file.Ignores(field) && !strings.EqualFold(own, name) {
			moved = append(moved, MovedHeading{numbered[field], neighbor, name, cmp.Or(own, neighbor+"_"+heading)})
		}
	}
	return moved
}
