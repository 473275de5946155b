package attach

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// pathColumns turns Hive-style key=value directories into columns. A column stored in the files takes precedence. Every
// file must be under the same keys.
func (l *plainLayout) pathColumns(own []schema.Column) (columns []schema.Column, err error) {
	l.keys = l.keys[:0]
	for _, v := range l.files[0].Path {
		has := func(c schema.Column) bool { return strings.EqualFold(c.Name, v.Key) }
		if l.req.excluded(v.Key) || slices.ContainsFunc(own, has) {
			continue
		}
		if slices.ContainsFunc(columns, has) {
			return nil, errs.New(errs.Meaning, "duplicate-column", "file %s is under two directories %s=",
				l.files[0].Location, v.Key)
		}
		l.keys = append(l.keys, v.Key)
		columns = append(columns, schema.Column{Name: v.Key})
	}

	if len(columns) > schema.MaxPartitions {
		return nil, errs.New(errs.Limit, "too-many-partitions",
			"the directories of %s give %d columns (%s): at most %d are allowed",
			l.req.Location, len(columns), strings.Join(l.keys, ", "), schema.MaxPartitions).
			WithHint("exclude unneeded keys, or attach a subdirectory")
	}

	for i := range columns {
		if columns[i].Type, err = l.pathType(i); err != nil {
			return nil, err
		}
	}
	return columns, nil
}

// pathType picks BIGINT, DATE or VARCHAR to fit every value of a key. As in loads, numbers with leading zeros are text.
func (l *plainLayout) pathType(key int) (schema.Type, error) {
	candidates := []schema.Type{schema.TypeInt64, schema.TypeDate, schema.TypeVarchar}
	some := false
	for i := range l.files {
		v, ok := l.pathValue(&l.files[i], key)
		if !ok {
			return schema.Type{},
				errs.New(errs.Meaning, "schema-mismatch", "file %s has no directory %s=, unlike others",
					l.files[i].Location, l.keys[key]).
					WithHint("all files must be under the same keys; or name the key in exclude")
		}
		if v.Null {
			continue
		}

		some = true
		candidates = slices.DeleteFunc(candidates, func(t schema.Type) bool {
			_, ok := parsePath(v.Value, t)
			return !ok
		})
		if len(candidates) == 0 {
			return schema.Type{}, fmt.Errorf("BUG: no type for directory %s=%s", v.Key, v.Value)
		}
	}

	if !some {
		return schema.TypeVarchar, nil
	}
	return candidates[0], nil
}

func (l *plainLayout) pathValue(f *storage.DiscoveredFile, key int) (storage.PathValue, bool) {
	i := slices.IndexFunc(f.Path, func(v storage.PathValue) bool { return strings.EqualFold(v.Key, l.keys[key]) })
	if i < 0 {
		return storage.PathValue{}, false
	}
	return f.Path[i], true
}

// parsePath parses a directory value that is in the canonical form of type t.
func parsePath(text string, t schema.Type) (schema.Value, bool) {
	switch t.Kind {
	case schema.Int64:
		n, err := strconv.ParseInt(text, 10, 64)
		return schema.IntValue(t, n), err == nil && strconv.FormatInt(n, 10) == text
	case schema.Date:
		days, why := convert.ParseDate([]byte(text))
		return schema.IntValue(t, days), why == convert.OK
	}
	return schema.TextValue(text), true
}

// partition returns a file's partition values.
func (l *plainLayout) partition(f *storage.DiscoveredFile, def *schema.Table) (values []schema.Value, err error) {
	for i, p := range def.PartitionBy {
		t := def.Columns[def.ColumnByID(p.Column)].Type
		v, ok := l.pathValue(f, i)
		if !ok {
			return nil, fmt.Errorf("BUG: file %s has no directory for key %d", f.Location, i)
		}
		if v.Null {
			values = append(values, schema.NullValue(t))
			continue
		}
		x, _ := parsePath(v.Value, t)
		values = append(values, x)
	}
	return values, nil
}
