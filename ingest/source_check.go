package ingest

import (
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// sourceCheck keeps a sender who may load only some sources from filing rows under another name. It covers the columns
// that are known to hold the source: the source_column of a mapping, and those that a row policy compares with it.
type sourceCheck struct {
	table   *schema.Table
	source  string
	columns map[int]schema.Value // the source in each column's type; NULL if it does not fit
}

func (s *sender) newSourceCheck(snap *catalog.Snapshot, t *schema.Table, source string) (sourceCheck, error) {
	check := sourceCheck{table: t, source: source, columns: map[int]schema.Value{}}
	if s.CanOn(access.Load, t) == nil && (!s.standsIn || source == "") {
		return check, nil
	}

	names := s.SourceColumns(t)
	for _, name := range []string{"", source} {
		m, err := profile.MappingFor(snap, t, name)
		if err != nil {
			return check, err
		}
		if m != nil {
			names = append(names, m.Options["source_column"])
		}
	}

	for _, name := range names {
		if i := t.Column(name); i >= 0 {
			v, fits := slotColumn{value: source}.parse(t.Columns[i].Type)
			v.Null = v.Null || !fits
			check.columns[i] = v
		}
	}
	return check, nil
}

// verify refuses a converted batch that names another source.
func (c sourceCheck) verify(b *batch.Batch) error {
	for i, want := range c.columns {
		for row := range b.Len {
			if v := b.Cols[i].Value(row); !v.Null && v.Compare(want) != 0 {
				return errs.New(errs.Denied, "foreign-source",
					"column %q has %q, but the file is for source %q; nothing was loaded",
					c.table.Columns[i].Name, source.Truncate(v.String(), MaxSlotNameBytes), c.source).
					WithHint("send only that source's rows")
			}
		}
	}
	return nil
}
