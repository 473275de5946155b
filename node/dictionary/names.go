package dictionary

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/schema"
)

// maxLists bounds the reference tables that are searched for the names of one table's tests.
const maxLists = 8

var (
	codeColumn = regexp.MustCompile(`(?i)^(test|analyte|loinc|code)(_?(code|id|num))?$`)
	nameColumn = regexp.MustCompile(`(?i)name|label|title|display|descr|bezeichnung`)
)

// platformPrincipal reads what an open entry shows.
func platformPrincipal() access.Principal {
	p := access.Unrestricted("dictionary")
	p.Delegate = true
	return p
}

// asPlatform marks the reads in the audit log, so that they are not taken for those of a user called "dictionary".
func asPlatform(ctx context.Context) context.Context {
	return audit.WithProtocol(access.WithPrincipal(ctx, platformPrincipal()), "dictionary", "")
}

// addListedNames gives the tests of a table without a column of names those of the reference table that knows the most
// of them. The caller must read that table, or its entry must be open.
func (d Dictionary) addListedNames(ctx context.Context, entry *Table) error {
	if len(entry.Tests) == 0 || entry.Measure == nil || entry.Measure.Name != "" {
		return nil
	}

	var best map[string]string
	searched := 0
	for _, list := range d.Snap.Tables() {
		code, name := d.columnsOfList(list, entry.Measure.Test)
		if code == "" || name == "" || searched == maxLists {
			continue
		}
		searched++
		names, err := d.readNames(ctx, list, code, name, entry.Tests)
		if err != nil {
			return err
		}
		if len(names) > len(best) {
			best = names
		}
	}

	for i, test := range entry.Tests {
		if name, ok := best[test.Code]; ok && !slices.Contains(test.Names, name) {
			entry.Tests[i].Names = append([]string{name}, test.Names...)
		}
	}
	return nil
}

// columnsOfList returns the columns in which a table may have the codes and names of tests, or empty names.
func (d Dictionary) columnsOfList(list *schema.Table, testColumn string) (code, name string) {
	isPublicList := list.Reference && !list.Private && !list.ShowsSubject() && !list.HoldsProtected()
	if !isPublicList || !d.FindsOpen(list) && !d.Rights.Table(list).Whole() {
		return "", ""
	}
	for _, c := range list.Columns {
		switch {
		case strings.EqualFold(c.Name, testColumn) || codeColumn.MatchString(c.Name):
			code = cmp.Or(code, c.Name)
		case c.Type.IsText() && nameColumn.MatchString(c.Name):
			name = cmp.Or(name, c.Name)
		}
	}
	return code, name
}

func (d Dictionary) readNames(
	ctx context.Context, list *schema.Table, code, name string, tests []Test,
) (map[string]string, error) {
	if !d.Rights.Table(list).Readable { // whoever reads a part of it keeps their masks and policies
		ctx = asPlatform(ctx)
	}
	var codes []any
	for _, test := range tests {
		codes = append(codes, test.Code)
	}
	sql := fmt.Sprintf("SELECT %s, MIN(%s) FROM %s WHERE %[1]s IN (:codes) AND %[2]s NOT IN ('', %[1]s) GROUP BY 1",
		cohort.Text(code), cohort.Text(name), list.SQLName())
	rows, _, err := d.Run.Rows(ctx, &planner.Request{SQL: sql, Params: map[string]any{"codes": codes}, ReadOnly: true})

	names := map[string]string{}
	for _, row := range rows {
		names[row[0].S] = row[1].S
	}
	return names, err
}
