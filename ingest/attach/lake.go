package attach

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/lake"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// lakeLayout is the layout of a Delta Lake or Iceberg table, whose metadata declares the columns.
type lakeLayout struct {
	files              []lake.File
	stored, partitions []lake.Column
	byID               map[int32]int  // index in stored
	byName             map[string]int // the same by lower-case stored name
}

func newLakeLayout(s *lake.Snapshot, excluded func(string) bool) (*lakeLayout, error) {
	l := &lakeLayout{files: s.Files, byID: map[int32]int{}, byName: map[string]int{}}
	for _, c := range s.Columns {
		switch {
		case excluded(c.Name) || dialect.IsVirtual(c.Name):
		case c.Unsupported != "":
			return nil, errColumn(c, "its type is %s", c.Unsupported)
		case c.Partition && c.Type.Kind == schema.Double:
			return nil, errColumn(c, "it is a floating-point partition column")
		case c.Partition && len(l.partitions) == schema.MaxPartitions:
			return nil, errColumn(c, "a table can have at most %d partition columns", schema.MaxPartitions)
		case c.Partition:
			l.partitions = append(l.partitions, c)
		default:
			if c.FieldID != 0 {
				l.byID[c.FieldID] = len(l.stored)
			}
			for _, name := range c.StoredNames {
				l.byName[strings.ToLower(name)] = len(l.stored)
			}
			l.stored = append(l.stored, c)
		}
	}
	return l, nil
}

func errColumn(c lake.Column, format string, args ...any) error {
	return errs.New(errs.Meaning, "unsupported-column", "column %q cannot be attached: %s",
		c.Name, fmt.Sprintf(format, args...)).WithHint("leave it out by naming it in exclude")
}

func (l *lakeLayout) tableColumns() (stored, partitions []schema.Column, err error) {
	for _, c := range l.stored {
		stored = append(stored, schema.Column{Name: c.Name, Type: c.Type})
	}
	for _, c := range l.partitions {
		partitions = append(partitions, schema.Column{Name: c.Name, Type: c.Type})
	}
	return stored, partitions, nil
}

func (l *lakeLayout) bindFile(i int, f *storage.DiscoveredFile, _ *schema.Table) (b binding, err error) {
	if want := l.files[i].Bytes; want != f.Bytes {
		return b, errs.New(errs.Conflict, "attached-file-changed",
			"the size of file %s is %d, but the table's metadata says %d", f.Location, f.Bytes, want)
	}

	for _, c := range l.partitions {
		text := l.files[i].Partition[c.Name]
		v, ok := parsePartition(text, c.Type)
		if !ok {
			return b, errColumn(c, "the partition value %q of file %s is not a %s", text, f.Location, c.Type)
		}
		b.partition = append(b.partition, v)
	}

	b.columns, err = l.matchColumns(f, l.files[i].Implied)
	return b, err
}

// matchColumns returns the index in stored of each column of a file, or -1 for one that was dropped or excluded.
func (l *lakeLayout) matchColumns(f *storage.DiscoveredFile, implied []int32) ([]int, error) {
	useIDs := len(l.byID) > 0 && slices.ContainsFunc(f.FieldIDs, func(id int32) bool { return id != 0 })
	if !useIDs && len(l.byName) == 0 && len(l.stored) > 0 {
		return nil, errs.New(errs.Meaning, "schema-mismatch", "file %s has no field IDs to identify its columns",
			f.Location).WithHint("set the table property schema.name-mapping.default, or rewrite the file")
	}
	find := func(name string, id int32) (j int, ok bool) {
		if j, ok = l.byID[id]; !useIDs {
			j, ok = l.byName[strings.ToLower(name)]
		}
		return j, ok
	}

	for _, u := range f.Unsupported {
		if j, ok := find(u.Name, u.FieldID); ok {
			return nil, errColumn(l.stored[j], "in file %s, %s", f.Location, u.Reason)
		}
	}

	columns, present := slices.Repeat([]int{-1}, len(f.Columns)), make([]bool, len(l.stored))
	for k, c := range f.Columns {
		switch j, ok := find(c.Name, f.FieldIDs[k]); {
		case !ok:
		case present[j]:
			return nil, errColumn(l.stored[j], "file %s has it twice", f.Location)
		case !widens(c.Type, l.stored[j].Type):
			return nil, errColumn(l.stored[j], "it is %s, but %s in file %s", l.stored[j].Type, c.Type, f.Location)
		default:
			columns[k], present[j] = j, true
		}
	}

	for j, c := range l.stored {
		if !present[j] && slices.Contains(implied, c.FieldID) {
			return nil, errColumn(c, "file %s has it only as a partition value", f.Location)
		}
	}
	return columns, nil
}

// integerDigits is the decimal precision that each integer type needs.
var integerDigits = map[schema.Kind]int{
	schema.Int8: 3, schema.Int16: 5, schema.Int32: 10, schema.Int64: 19,
	schema.Uint8: 3, schema.Uint16: 5, schema.Uint32: 10, schema.Uint64: 20,
}

// widens reports whether a scan can convert every value of one type to another without loss.
func widens(from, to schema.Type) bool {
	digits := cmp.Or(integerDigits[from.Kind], int(from.Precision)-int(from.Scale))
	switch {
	case from == to, from.IsText() && to.IsText():
		return true
	case from.IsInteger() && to.IsInteger():
		return digits < integerDigits[to.Kind]
	case from.IsInteger() && to.Kind == schema.Double:
		return digits <= 15
	case from.IsExact() && to.Kind == schema.Decimal:
		return from.Scale <= to.Scale && digits <= int(to.Precision)-int(to.Scale)
	}
	return from.Kind == schema.Date && to.Kind == schema.Timestamp
}

// parsePartition parses a partition value from a Delta log. A timestamp without an offset is in UTC.
func parsePartition(text string, t schema.Type) (schema.Value, bool) {
	parse := convert.ParseInt64
	switch {
	case text == "":
		return schema.NullValue(t), true
	case t.IsText():
		return schema.TextValue(text), true
	case t.Kind == schema.Decimal:
		w, why := convert.ParseDecimal128([]byte(text), '.', int(t.Precision), int(t.Scale))
		return schema.WideValue(t, w), why == convert.OK
	case t.Kind == schema.Boolean:
		parse = convert.ParseBool
	case t.Kind == schema.Date:
		parse = convert.ParseDate
	case t.Kind == schema.Timestamp:
		parse = convert.ParseTimestamp
	}

	n, why := parse([]byte(text))
	return schema.IntValue(t, n), why == convert.OK
}
