package bind

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// session supplies the constants that come from the client: parameters, variables and the user's name. See Binder for
// the fields.
type session struct {
	report    *diag.Reporter
	principal string
	roles     []string
	database  string
	params    map[string]any
	settings  map[string]schema.Value
	userVars  map[string]schema.Value
	missing   *bool
	inView    bool // views cannot read user variables

	zoneIsImplied bool // see Binder
}

// bindVariable binds @name or @@name to its current value, so later stages never see variables.
func (s *session) bindVariable(v *sqlparse.Variable) (expr.Expr, error) {
	if !v.System {
		return s.userVariable(v)
	}

	name := strings.ToLower(v.Name)
	if val, ok := s.settings[name]; ok && (!v.Global || name == "port") {
		return &expr.Literal{Value: val}, nil
	}

	vars := system.Globals(s.settings)
	if val, ok := vars[name]; ok {
		return &expr.Literal{Value: val}, nil
	}
	e := s.report.Errorf(v.Pos, errs.Meaning, "unknown-variable", 1193, "there is no system variable %q", v.Name)
	return nil, e.Suggest(sqlparse.Nearest(name, slices.Collect(maps.Keys(vars)))...)
}

// userVariable returns the value of @name, or NULL if it is not set.
func (s *session) userVariable(v *sqlparse.Variable) (expr.Expr, error) {
	if s.inView {
		return nil, s.report.Errorf(v.Pos, errs.Meaning, "variable-in-view", 1351,
			"a view cannot read @%s, which belongs to a session", v.Name).
			WithHint("leave the condition out, and filter where the view is read")
	}

	val, ok := s.userVars[strings.ToLower(v.Name)]
	if s.missing != nil {
		*s.missing, ok = true, false
	}
	if !ok {
		val = schema.NullValue(schema.TypeNull)
		if near := sqlparse.Nearest(v.Name, slices.Collect(maps.Keys(s.userVars))); len(near) > 0 && s.missing == nil {
			s.report.Warn(v.Pos, "unset-variable", "@%s is not set and evaluates to NULL; did you mean @%s?",
				v.Name, near[0])
		}
	}
	return &expr.Literal{Value: val}, nil
}

// evalFunction evaluates VERSION(), USER() and similar functions. It returns false for any other call.
func (s *session) evalFunction(e *sqlparse.Call) (schema.Value, bool) {
	if len(e.Args) > 0 {
		return schema.Value{}, false
	}

	switch e.Name {
	case "version":
		return schema.TextValue(system.ServerVersion), true
	case "database", "schema":
		return schema.TextValue(cmp.Or(s.database, system.Database)), true
	case "user", "current_user", "session_user", "system_user":
		return schema.TextValue(s.principal), true
	case "current_role":
		var accounts []string
		for _, role := range slices.Sorted(slices.Values(s.roles)) {
			accounts = append(accounts, "`"+role+"`@`%`")
		}
		return schema.TextValue(cmp.Or(strings.Join(accounts, ","), "NONE")), true
	case "connection_id":
		return schema.IntValue(schema.TypeUint64, s.settings["pseudo_thread_id"].I), true
	}
	return schema.Value{}, false
}

// paramValueOf returns the value bound to :NAME. Parameters are typed values, never text pasted into the statement.
func (s *session) paramValueOf(p *sqlparse.Param) (schema.Value, error) {
	raw, ok := s.params[p.Name]
	if !ok && s.missing != nil {
		*s.missing = true
		return schema.NullValue(schema.TypeNull), nil
	}
	if !ok {
		var names []string
		for n := range s.params {
			names = append(names, n)
		}
		e := s.report.Errorf(p.Pos, errs.Invalid, "unbound-parameter", 1210, "parameter :%s has no value", p.Name)
		return schema.Value{}, e.WithHint("pass param_%s=VALUE", p.Name).Suggest(sqlparse.Nearest(p.Name, names)...)
	}

	if _, isList := raw.([]any); isList {
		return schema.Value{}, s.errMisplacedList(p)
	}
	v, err := literal.FromGo(raw)
	if err != nil {
		return v, s.report.Errorf(p.Pos, errs.Invalid, "bad-parameter", 1210, "parameter :%s: %s", p.Name, err)
	}
	return v, nil
}

// divIncrement returns how many more decimals a quotient displays than its dividend.
func (s *session) divIncrement() int {
	if v, ok := s.settings["div_precision_increment"]; ok {
		return int(v.I)
	}
	return function.DefaultDivIncrement
}
