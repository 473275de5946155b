package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// written gives what a call of a shorthand stands for, and the call itself when it is none.
func (b *Binder) written(e *sqlparse.Call) (sqlparse.Expr, error) {
	if call := foreignAggregate(e); call != nil {
		return call, nil
	}
	for _, s := range function.Shorthands() {
		if e.Operator || e.Name != s.Name && !hasName(s.Aliases, e.Name) {
			continue
		}
		if len(e.Args) != s.Values || e.Star {
			return nil, b.errorf(e.Pos, errs.Meaning, "bad-arguments", 1582, "%s takes another number of arguments", strings.ToUpper(e.Name)).
				WithHint("write %s(%s)", strings.ToUpper(e.Name), s.Args)
		}
		return s.Write(function.Writer{e}, e.Args), nil
	}
	return e, nil
}

func hasName(names []string, name string) bool {
	for _, n := range names {
		if n == name {
			return true
		}
	}
	return false
}

// separated takes the separator of STRING_AGG(x, ', ') and LISTAGG(x, ', ') out of the arguments.
func (b *Binder) separated(c clause, call *sqlparse.Call) (*sqlparse.Call, error) {
	if len(call.Args) != 2 || call.Separator != nil || call.Name != "string_agg" && call.Name != "listagg" {
		return call, nil
	}
	e, err := b.expr(c, call.Args[1])
	if err != nil {
		return nil, err
	}
	l, ok := b.fold(e).(*expr.Literal)
	if !ok || l.Value.Null || l.Value.Type.Kind != schema.Varchar {
		return nil, b.errorf(call.Args[1].Position(), errs.Meaning, "bad-aggregate", 1210, "%s needs a constant text as its separator", strings.ToUpper(call.Name))
	}
	out := *call
	out.Args, out.Separator = call.Args[:1], &l.Value.S
	return &out, nil
}
