package attach

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// plainLayout is the layout of plain Parquet files, which must all have the same columns.
type plainLayout struct {
	req   *Request
	files []storage.DiscoveredFile
	keys  []string // Hive-style directory keys that become columns
}

func (l *plainLayout) tableColumns() (stored, partitions []schema.Column, err error) {
	if stored, err = l.columns(); err == nil {
		partitions, err = l.pathColumns(stored)
	}
	return stored, partitions, err
}

func (l *plainLayout) bindFile(_ int, f *storage.DiscoveredFile, def *schema.Table) (b binding, err error) {
	for _, c := range f.Columns {
		b.columns = append(b.columns, def.Column(c.Name))
	}
	b.partition, err = l.partition(f, def)
	return b, err
}

// columns returns the first file's columns, after checking that all files have the same ones.
func (l *plainLayout) columns() ([]schema.Column, error) {
	var columns []schema.Column
	for i := range l.files {
		own, err := l.columnsOf(&l.files[i])
		if err != nil {
			return nil, err
		}
		if i == 0 {
			columns = own
		} else if err := l.sameColumns(columns, own, &l.files[i]); err != nil {
			return nil, err
		}
	}

	if len(columns) == 0 {
		return nil, errs.New(errs.Meaning, "no-columns", "%s has no columns left to attach", l.files[0].Location)
	}
	return columns, nil
}

// columnsOf lists the columns of one file that are not excluded.
func (l *plainLayout) columnsOf(f *storage.DiscoveredFile) (own []schema.Column, err error) {
	for _, r := range f.Unsupported {
		if !l.req.excluded(r.Name) {
			return nil, errs.New(errs.Meaning, "unsupported-column", "file %s: column %q cannot be attached: %s",
				f.Location, r.Name, r.Reason).
				WithHint("leave it out by naming it in exclude")
		}
	}

	for _, c := range f.Columns {
		if l.req.excluded(c.Name) || dialect.IsVirtual(c.Name) {
			continue
		}
		if k := slices.IndexFunc(own, func(o schema.Column) bool { return strings.EqualFold(o.Name, c.Name) }); k >= 0 {
			return nil, errs.New(errs.Meaning, "duplicate-column",
				"file %s has the columns %q and %q, which differ only in case: names are case-insensitive here",
				f.Location, own[k].Name, c.Name)
		}
		own = append(own, c)
	}
	return own, nil
}

// sameColumns compares a file with the first one.
func (l *plainLayout) sameColumns(want, own []schema.Column, f *storage.DiscoveredFile) error {
	differ := func(format string, args ...any) error {
		return errs.New(errs.Meaning, "schema-mismatch", "file %s is unlike %s: %s",
			f.Location, l.files[0].Location, fmt.Sprintf(format, args...)).
			WithHint("all files of a table must have the same columns; attach the others as a table of their own, or " +
				"exclude the column")
	}
	if slices.Equal(want, own) {
		return nil
	}

	for _, c := range want {
		i := slices.IndexFunc(own, func(o schema.Column) bool { return strings.EqualFold(o.Name, c.Name) })
		if i < 0 {
			return differ("it has no column %q", c.Name)
		}
		if own[i].Type != c.Type {
			return differ("column %q is %s, not %s", c.Name, own[i].Type, c.Type)
		}
	}

	for _, c := range own {
		if !slices.ContainsFunc(want, func(w schema.Column) bool { return strings.EqualFold(w.Name, c.Name) }) {
			return differ("it has a column %q more", c.Name)
		}
	}
	return nil
}
