package bind

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// variable gives the value that a variable has for this statement.
func (b *Binder) variable(v *sqlparse.Variable) (expr.Expr, error) {
	if !v.System {
		return b.userVariable(v)
	}
	name := strings.ToLower(v.Name)
	if val, ok := b.Settings[name]; ok && !v.Global {
		return &expr.Literal{Value: val}, nil
	}
	vars := system.Variables()
	if val, ok := vars[name]; ok {
		return &expr.Literal{Value: val}, nil
	}
	e := b.errorf(v.Pos, errs.Meaning, "unknown-variable", 1193, "there is no system variable %q", v.Name)
	return nil, e.Suggest(sqlparse.Nearest(name, slices.Collect(maps.Keys(vars)))...)
}

// userVariable gives the value of @name, NULL when it has none.
func (b *Binder) userVariable(v *sqlparse.Variable) (expr.Expr, error) {
	if len(b.views) > 0 {
		return nil, b.errorf(v.Pos, errs.Meaning, "variable-in-view", 1351, "a view cannot read @%s, which is a session's own", v.Name).WithHint("leave the condition out, and filter where the view is read")
	}
	val, ok := b.User[strings.ToLower(v.Name)]
	if b.Missing != nil {
		*b.Missing, ok = true, false
	}
	if !ok {
		val = schema.NullValue(schema.TypeNull)
		if near := sqlparse.Nearest(v.Name, slices.Collect(maps.Keys(b.User))); len(near) > 0 && b.Missing == nil {
			b.warn(v.Pos, "unset-variable", "@%s is not set, and so NULL; there is @%s", v.Name, near[0])
		}
	}
	return &expr.Literal{Value: val}, nil
}

// session gives the functions that tell of the connection.
func (b *Binder) session(e *sqlparse.Call) (schema.Value, bool) {
	if len(e.Args) > 0 {
		return schema.Value{}, false
	}
	switch e.Name {
	case "version":
		return schema.TextValue(system.ServerVersion), true
	case "database", "schema":
		return schema.TextValue(b.database()), true
	case "user", "current_user", "session_user", "system_user":
		return schema.TextValue(b.Principal.Name), true
	case "connection_id":
		return schema.IntValue(schema.TypeUint64, 0), true
	}
	return schema.Value{}, false
}

// unitArgs puts the unit of a date function where the function table takes it, as a constant text: last for date_add and
// date_sub, first for timestampdiff and extract.
func unitArgs(e *sqlparse.Call, args []expr.Expr) []expr.Expr {
	unit := &expr.Literal{Value: schema.TextValue(e.Unit)}
	if e.Name == "date_add" || e.Name == "date_sub" {
		return append(args, unit)
	}
	return append([]expr.Expr{unit}, args...)
}

// refusedFunction says why a function of MySQL is refused on purpose; "" for all others.
func refusedFunction(name string) string {
	switch name {
	case "rand", "random", "uuid", "uuid_short", "random_bytes":
		return "the same query on the same data gives the same answer here, so nothing is random"
	case "sleep", "benchmark":
		return "it would only hold a place that other queries wait for"
	case "last_insert_id", "row_count", "found_rows", "get_lock", "release_lock", "is_free_lock", "is_used_lock", "release_all_locks":
		return "a session keeps what SET and PREPARE gave it, and nothing of what other statements did"
	case "load_file":
		return "queries read tables only"
	}
	return ""
}
