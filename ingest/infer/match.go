package infer

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// match fills in t.Fields and returns the fields that match no column.
func (t *Target) match(file *dialect.File) (extra []int, err error) {
	t.Fields = make([]int, len(t.Table.Columns))
	for i := range t.Fields {
		t.Fields[i] = -1
	}

	if !file.Named() {
		if file.Width == len(t.Table.Columns)+1 && file.Corrections {
			for i := range t.Fields {
				t.Fields[i] = i + 1 // the first field is the error column
			}
			return nil, nil
		}
		if file.Width != len(t.Table.Columns) {
			return nil, errs.New(errs.Meaning, "column-count", "the file has no header and %d columns, table %q has %d",
				file.Width, t.Table.Name, len(t.Table.Columns)).
				WithHint("add a header line, or declare header=1 if the first line is one")
		}

		for i := range t.Fields {
			t.Fields[i] = i
		}
		return nil, nil
	}

	matched := 0
	for f, name := range file.Names {
		if file.Ignores(f) {
			continue
		}
		i := t.Table.Column(name)
		if i < 0 {
			extra = append(extra, f)
			continue
		}
		t.Fields[i] = f
		matched++
	}

	if matched == 0 {
		e := errs.New(errs.Meaning, "no-column", "not one column of the file is a column of table %q", t.Table.Name)
		if file.Dialect.Format != "" {
			return nil, e.WithHint("give the columns the table's names, or name them in a mapping")
		}
		return nil, e.WithHint("name the columns in the first line, or declare header=0 if it has none")
	}

	for i, f := range t.Fields {
		if f < 0 {
			t.Warnings = append(t.Warnings,
				fmt.Sprintf("the file has no column %q: it is NULL in every row", t.Table.Columns[i].Name))
		}
	}
	return extra, nil
}

// handleUnknown ignores or refuses fields that the table lacks, according to its policy.
func (t *Target) handleUnknown(file *dialect.File, extra []int) error {
	if len(extra) == 0 {
		return nil
	}

	names := make([]string, len(extra))
	for i, f := range extra {
		names[i] = fmt.Sprintf("%q", file.Names[f])
	}

	list := strings.Join(names[:min(len(names), 20)], ", ")
	if more := len(names) - 20; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	if t.Table.Evolve().Columns == schema.ColumnsIgnore {
		t.Warnings = append(t.Warnings, fmt.Sprintf(
			"columns that table %q does not have were left out, as its policy says: %s", t.Table.Name, list))
		return nil
	}

	return errs.New(errs.Meaning, "unknown-column", "the file has columns that table %q does not have: %s",
		t.Table.Name, list).
		WithHint("ALTER TABLE %s ADD COLUMN, leave them out of the file or by a mapping, or set the table's policy "+
			"to columns=add or columns=ignore", t.Table.Name)
}
