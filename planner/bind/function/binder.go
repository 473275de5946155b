package function

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Binder binds the calls and casts of one statement.
type Binder struct {
	// AsMySQL rounds the count of an interval and a DECIMAL without digits, and checks no row. A row policy needs that:
	// it must go on hiding the rows that it has always hidden, and must not warn.
	AsMySQL bool

	report       *diag.Reporter
	env          *expr.Env
	divIncrement int

	SystemZone string // what SYSTEM stands for in CONVERT_TZ; empty for UTC
	onClock    func()
}

// NewBinder returns a binder that folds constants in env. divIncrement is the session's div_precision_increment.
// onClock is called for each function that reads the clock, before folding hides it.
func NewBinder(report *diag.Reporter, env *expr.Env, divIncrement int, onClock func()) *Binder {
	return &Binder{report: report, env: env, divIncrement: divIncrement, onClock: onClock}
}

func (b *Binder) fold(e expr.Expr) expr.Expr { return expr.Fold(e, b.env) }

// DefaultDivIncrement is MySQL's default div_precision_increment.
const DefaultDivIncrement = 4

func constantText(e expr.Expr) (string, bool) {
	l, ok := e.(*expr.Literal)
	if !ok {
		return "", false
	}
	return l.Value.S, l.Value.Type.IsText() && !l.Value.Null
}

func wrongArity(name, signature string) error {
	return errs.New(errs.Meaning, "bad-arguments", "wrong number of arguments for %s", strings.ToUpper(name)).
		WithHint("write %s", signature)
}

// withUnitArg adds the unit of a date function as a string argument: last for date_add and date_sub, first for
// timestampdiff and extract.
func withUnitArg(e *sqlparse.Call, args []expr.Expr) []expr.Expr {
	unit := &expr.Literal{Value: schema.TextValue(e.Unit)}
	if e.Name == "date_add" || e.Name == "date_sub" {
		return append(args, unit)
	}
	return append([]expr.Expr{unit}, args...)
}
