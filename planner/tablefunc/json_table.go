package tablefunc

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr/jsondoc"
)

// Level is the row path of a JSON_TABLE, or one of its NESTED PATHs.
type Level struct {
	Path   string
	Parent int // index in Call.Levels; unused for the first
}

// Column selects the JSON at a path within the current item of a level. Several matches become an array.
type Column struct {
	Name     string
	Path     string
	Level    int
	Required bool // ERROR ON EMPTY
	Scalar   bool // an array or an object is an error
}

// jsonTable walks the levels depth first. As in MySQL, sibling levels take turns, each with NULL in the columns of the
// others, and an item for which no nested path matches still has one row.
type jsonTable struct {
	levels  []*jsonLevel
	columns []*jsonColumn
}

type jsonLevel struct {
	path    jsondoc.Path
	columns []*jsonColumn
	nested  []*jsonLevel

	items   [][]byte
	number  int  // of the current item, from 1; 0 if there is none
	turn    int  // the nested level that yields rows
	yielded bool // the current item has had a row
}

type jsonColumn struct {
	Column
	path    jsondoc.Path
	matches [][]byte
	value   []byte // nil if nothing matches
}

func newJSONTable(c Call) (*jsonTable, error) {
	malformed := errs.New(errs.Invalid, "bad-fragment", "the levels of a JSON_TABLE are not a tree")
	if len(c.Levels) == 0 {
		return nil, malformed
	}

	t := &jsonTable{}
	for i, l := range c.Levels {
		path, err := jsondoc.ParsePath(l.Path)
		if err != nil {
			return nil, err
		}
		t.levels = append(t.levels, &jsonLevel{path: path})
		if i == 0 {
			continue
		}
		if l.Parent >= i {
			return nil, malformed
		}
		t.levels[l.Parent].nested = append(t.levels[l.Parent].nested, t.levels[i])
	}

	for i, column := range c.Columns {
		path, err := jsondoc.ParsePath(column.Path)
		if err != nil {
			return nil, err
		}
		if column.Level >= len(t.levels) {
			return nil, malformed
		}
		t.columns = append(t.columns, &jsonColumn{Column: column, path: path})
		t.levels[column.Level].columns = append(t.levels[column.Level].columns, t.columns[i])
	}
	return t, nil
}

func (t *jsonTable) Start(args []*batch.Vector, row int) error {
	for _, l := range t.levels {
		l.items, l.number = l.items[:0], 0
	}
	if args[0].IsNull(row) {
		return nil
	}

	root, doc := t.levels[0], args[0].Bytes(row)
	if root.start(doc); len(root.items) > 0 {
		return nil
	}
	if _, ok := jsondoc.Validate(doc); !ok {
		return jsonError("invalid-json", 3141, "a document of JSON_TABLE is not valid JSON").
			WithHint("write IF(JSON_VALID(x), x, NULL) to skip such documents")
	}
	return nil
}

func (t *jsonTable) Next() (bool, error) { return t.levels[0].next() }

func (t *jsonTable) Write(out []*batch.Builder) {
	for i, l := range t.levels {
		if l.number == 0 {
			out[i].Null()
		} else {
			out[i].Int64(int64(l.number))
		}
	}
	for i, c := range t.columns {
		if to := out[len(t.levels)+i]; c.value == nil || t.levels[c.Level].number == 0 {
			to.Null()
		} else {
			to.Bytes(c.value)
		}
	}
}

func (l *jsonLevel) start(within []byte) { l.items, l.number = l.path.Append(l.items[:0], within), 0 }

func (l *jsonLevel) next() (bool, error) {
	for {
		if l.number > 0 {
			if ok, err := l.nextOfItem(); ok || err != nil {
				return ok, err
			}
		}
		if l.number == len(l.items) {
			l.items, l.number = l.items[:0], 0
			return false, nil
		}

		item := l.items[l.number]
		l.number++
		l.turn, l.yielded = 0, false
		for _, c := range l.columns {
			if err := c.read(item); err != nil {
				return false, err
			}
		}
		for _, nested := range l.nested {
			nested.start(item)
		}
	}
}

// nextOfItem moves to the next row of the current item.
func (l *jsonLevel) nextOfItem() (bool, error) {
	for ; l.turn < len(l.nested); l.turn++ {
		if ok, err := l.nested[l.turn].next(); ok || err != nil {
			l.yielded = true
			return ok, err
		}
	}

	first := !l.yielded
	l.yielded = true
	return first, nil
}

func (c *jsonColumn) read(item []byte) error {
	switch c.matches = c.path.Append(c.matches[:0], item); len(c.matches) {
	case 0:
		c.value = nil
	case 1:
		c.value = c.matches[0]
	default:
		c.value = slices.Concat([]byte("["), bytes.Join(c.matches, []byte(", ")), []byte("]"))
	}

	switch {
	case c.value == nil && c.Required:
		return jsonError("missing-json-value", 3665, "column %q of JSON_TABLE has no value in some row", c.Name)
	case c.value != nil && c.Scalar && (c.value[0] == '[' || c.value[0] == '{'):
		return jsonError("not-a-scalar", 3666, "column %q of JSON_TABLE cannot hold an array or an object", c.Name).
			WithHint("give it the type JSON, or use NESTED PATH")
	}
	return nil
}

func jsonError(code string, errno int, format string, args ...any) *errs.Error {
	e := errs.New(errs.Meaning, code, format, args...)
	e.MySQL = errno
	return e
}
