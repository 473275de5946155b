package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/expr/jsondoc"
	"github.com/assaydb/assay/storage/schema"
)

// jsonTableBinder binds the COLUMNS of JSON_TABLE. The function only finds JSON values; ordinary expressions convert
// them and apply the defaults.
type jsonTableBinder struct {
	*statement
	exprBuilder
	out    rowsCall
	levels int // in all; their row numbers precede the columns
}

func (st *statement) bindJSONTable(c clause, t *sqlparse.TableFunction) ([]*rowsCall, error) {
	doc, err := st.bindExpr(c, t.Call.Args[0])
	if err != nil {
		return nil, err
	}

	b := &jsonTableBinder{statement: st, levels: countLevels(t.JSON)}
	b.out.call.Kind = tablefunc.JSONTable
	b.out.args = []expr.Expr{b.cast(doc, schema.TypeVarchar)}
	if err := b.bindLevel(t.Call.Args[1], t.JSON, 0); err != nil {
		return nil, err
	}
	if len(b.out.call.Fields()) > schema.MaxColumns {
		return nil, st.report.Errorf(t.Pos, errs.TooLarge, "too-many-columns", 1117,
			"JSON_TABLE takes at most %d columns and paths", schema.MaxColumns)
	}
	return []*rowsCall{&b.out}, nil
}

func countLevels(columns []sqlparse.JSONColumn) int {
	n := 1
	for _, c := range columns {
		if c.Nested != nil {
			n += countLevels(c.Nested)
		}
	}
	return n
}

func (b *jsonTableBinder) bindLevel(written sqlparse.Expr, columns []sqlparse.JSONColumn, parent int) error {
	path, err := b.bindPath(written)
	if err != nil {
		return err
	}
	level := len(b.out.call.Levels)
	b.out.call.Levels = append(b.out.call.Levels, tablefunc.Level{Path: path, Parent: parent})

	for _, c := range columns {
		if c.Nested != nil {
			err = b.bindLevel(c.Path, c.Nested, level)
		} else {
			err = b.bindColumn(c, level)
		}
		if err != nil {
			return b.report.Locate(err, c.Pos)
		}
	}
	return nil
}

// constantText binds a string or a parameter.
func (b *jsonTableBinder) constantText(written sqlparse.Expr) (string, error) {
	e, err := b.bindExpr(clause{name: "JSON_TABLE", scope: &scope{}}, written)
	if err != nil {
		return "", err
	}
	l, ok := b.fold(e).(*expr.Literal)
	if !ok || l.Value.Null {
		return "", b.report.Errorf(written.Position(), errs.Meaning, "bad-value", 1210,
			"the paths and defaults of JSON_TABLE must be constants other than NULL")
	}
	return l.Value.String(), nil
}

func (b *jsonTableBinder) bindPath(written sqlparse.Expr) (string, error) {
	path, err := b.constantText(written)
	if err == nil {
		_, err = jsondoc.ParsePath(path)
	}
	return path, b.report.Locate(err, written.Position())
}

func (b *jsonTableBinder) bindColumn(c sqlparse.JSONColumn, level int) error {
	if slices.ContainsFunc(b.out.names, func(name string) bool { return strings.EqualFold(name, c.Name) }) {
		return b.report.Errorf(c.Pos, errs.Meaning, "duplicate-column", 1060, "JSON_TABLE has two columns named %q",
			c.Name)
	}
	b.out.names = append(b.out.names, c.Name)

	number := &expr.Column{Index: level, Name: "ordinality", Typ: schema.TypeInt64}
	if c.Path == nil {
		b.out.values = append(b.out.values, number)
		return nil
	}

	path, err := b.bindPath(c.Path)
	if err != nil {
		return err
	}
	found := &expr.Column{Index: b.levels + len(b.out.call.Columns), Name: c.Name, Typ: schema.TypeJSON}
	b.out.call.Columns = append(b.out.call.Columns, tablefunc.Column{
		Name: c.Name, Path: path, Level: level,
		Required: c.OnEmpty.Error && !c.Exists, Scalar: c.OnError.Error && !c.Exists && c.Type != "JSON",
	})

	var value expr.Expr
	if c.Exists {
		value = b.convert(b.cast(b.call("is not null", found), schema.TypeInt64), c, false)
	} else {
		value = b.valueOf(found, c)
	}
	if c.Exists || c.OnEmpty.Default != nil { // the columns of a level that has no item are NULL
		value = b.choose(b.call("is not null", number), value, nil)
	}
	b.out.values = append(b.out.values, value)
	return b.err
}

// valueOf converts the JSON that a column's path has found, which is NULL if there is none.
func (b *jsonTableBinder) valueOf(found expr.Expr, c sqlparse.JSONColumn) expr.Expr {
	value := found
	if c.Type != "JSON" {
		text := b.call("json_value", found, literal.Text("$")) // NULL for an array, an object and null
		value = b.convert(text, c, !c.OnError.Error)
		if value.Type().IsInteger() { // a number such as 2.0 is rounded, as in MySQL, though such a text is no integer
			number := b.check(expr.NewCast(text, schema.DecimalType(38, 18), !c.OnError.Error))
			value = b.convert(number, c, !c.OnError.Error)
		}
		written := b.cast(found, schema.TypeVarchar)
		if value.Type().IsNumeric() {
			value = b.check(expr.NewSimpleCase(written, []expr.Expr{literal.Text("true"), literal.Text("false")},
				[]expr.Expr{b.convert(literal.Int(1), c, true), b.convert(literal.Int(0), c, true)}, value))
		}
		if c.OnError.Default != nil {
			value = b.choose(b.call("<>", written, literal.Text("null")),
				b.call("coalesce", value, b.defaultOf(c.OnError.Default, c)), nil)
		}
	}

	if c.OnEmpty.Default != nil {
		value = b.choose(b.call("is null", found), b.defaultOf(c.OnEmpty.Default, c), value)
	}
	return value
}

// defaultOf converts a DEFAULT. MySQL wants JSON there and MariaDB the bare value, so both are accepted.
func (b *jsonTableBinder) defaultOf(written sqlparse.Expr, c sqlparse.JSONColumn) expr.Expr {
	text, err := b.constantText(written)
	value := b.check(literal.Text(text), err)
	if c.Type != "JSON" {
		value = b.call("json_unquote", value)
	}

	value = b.fold(b.convert(value, c, false))
	if _, ok := value.(*expr.Literal); !ok {
		b.check(nil, b.report.Errorf(written.Position(), errs.Meaning, "bad-value", 1067,
			"the default of column %q is not a value of type %s", c.Name, c.Type))
	}
	return value
}

func (b *jsonTableBinder) convert(e expr.Expr, c sqlparse.JSONColumn, try bool) expr.Expr {
	return b.check(b.functions.BindCast(e, &sqlparse.Cast{Pos: c.Pos, Type: c.Type, Try: try}))
}
