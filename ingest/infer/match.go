package infer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// match fills in t.Fields and returns the fields that match no column.
func (t *Target) match(file *dialect.File) (extra []int, err error) {
	t.Fields = slices.Repeat([]int{-1}, len(t.Table.Columns))
	if !file.Named() {
		first := file.Width - len(t.Fields) // corrected lines may begin with the error column
		if first != 0 && (first != 1 || !file.Corrections) {
			return nil, errs.New(errs.Meaning, "column-count", "the file has no header and %s, table %q has %d",
				plural.Count(file.Width, "column"), t.Table.Name, len(t.Table.Columns)).
				WithHint("add a header line, or declare header=1 if the first line is one")
		}

		for i := range t.Fields {
			t.Fields[i] = first + i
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
		e := errs.New(errs.Meaning, errcode.NoColumn,
			"the file's column names differ from those of table %q", t.Table.Name)
		if file.Dialect.Format != "" {
			return nil, e.WithHint("give the columns the table's names, or name them in a mapping")
		}
		return nil, e.WithHint("name the columns in the first line, or declare header=0 if it has none")
	}

	key := t.Table.KeyOrdinals()
	for i, f := range t.Fields {
		c := t.Table.Columns[i]
		isNeverNull := c.Default == "" && slices.Contains(key, i) // the load fills it, or refuses the file
		if f < 0 && !isNeverNull {
			t.remark(convert.Unusual,
				fmt.Sprintf("the file has no column %q: it is %s in every row", c.Name, cmp.Or(c.Default, "NULL")))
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

	list := naming.Abridge(names)

	if t.Table.EffectivePolicy().Columns == schema.ColumnsIgnore {
		t.remark(convert.Unusual, fmt.Sprintf(
			"columns that table %q does not have were left out, as its policy says: %s", t.Table.Name, list))
		return nil
	}

	return errs.New(errs.Meaning, "unknown-column", "the file has columns that table %q does not have: %s",
		t.Table.Name, list).
		WithHint("ALTER TABLE %s ADD COLUMN, leave them out of the file or by a mapping, or set the table's policy "+
			"to columns=add or columns=ignore", t.Table.Name)
}

// isOptional reports whether the load fills a column that the file lacks.
func isOptional(table *schema.Table, c schema.Column, file *dialect.File) bool {
	return isCompanion(table, c) || c.IsCarried() ||
		slices.ContainsFunc(file.Supplied, func(name string) bool { return strings.EqualFold(name, c.Name) })
}

// Unmatched returns the fields that have no column of their name, and the columns that nothing fills.
func Unmatched(table *schema.Table, file *dialect.File) (fields, columns []int) {
	if !file.Named() {
		return nil, nil
	}

	unfilled := make(map[string]bool, len(table.Columns))
	for _, c := range table.Columns {
		unfilled[strings.ToLower(c.Name)] = true
	}

	for field, name := range file.Names {
		switch name = strings.ToLower(name); {
		case file.Ignores(field):
		case unfilled[name]:
			delete(unfilled, name)
		default:
			fields = append(fields, field)
		}
	}

	for i, c := range table.Columns {
		if unfilled[strings.ToLower(c.Name)] && !isOptional(table, c, file) {
			columns = append(columns, i)
		}
	}
	return fields, columns
}

// OrderByFile sorts the columns of a new table by their fields. Columns without one come last.
func (t *Target) OrderByFile() {
	order := make([]int, len(t.Fields))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(uint(t.Fields[a]), uint(t.Fields[b])) })

	old, def := *t, *t.Table
	def.Columns = nil
	t.Table, t.Fields, t.Forms, t.evidence = &def, nil, nil, nil
	for _, i := range order {
		def.Columns = append(def.Columns, old.Table.Columns[i])
		t.Fields = append(t.Fields, old.Fields[i])
		t.Forms = append(t.Forms, old.Forms[i])
		t.evidence = append(t.evidence, old.Evidence(i))
	}
}
