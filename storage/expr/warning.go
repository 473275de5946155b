package expr

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/schema"
)

// Warning reports a conversion that lost information in at least one row. It names the expression, never a row's
// value, so it cannot disclose data. The JSON form travels between nodes.
type Warning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	Hint    string `json:"hint"`
	// MySQL is the number of MySQL's warning, which is an error in statements that change rows; 0 if it has none.
	MySQL int `json:"mysql,omitempty"`
}

// maxWarningsPerCode keeps the warnings of a statement small enough for HTTP headers and trailers.
const maxWarningsPerCode = 4

// Warnings collects the distinct warnings of one statement. It is safe for concurrent use; nil discards them.
type Warnings struct {
	mu   sync.Mutex
	list []Warning
}

// Add records a warning.
func (w *Warnings) Add(warning Warning) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	alike := 0
	for _, known := range w.list {
		alike += boolInt(known.Code == warning.Code)
	}
	if alike < maxWarningsPerCode && !slices.Contains(w.list, warning) {
		w.list = append(w.list, warning)
	}
}

// Since returns the warnings that were recorded after the first n.
func (w *Warnings) Since(n int) []Warning {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.list[n:])
}

type warningsKey struct{}

// WithWarnings returns a context that carries a statement's collector to all fragments that run for it.
func WithWarnings(ctx context.Context, w *Warnings) context.Context {
	return context.WithValue(ctx, warningsKey{}, w)
}

// WarningsOf returns the collector of a context, nil if it has none.
func WarningsOf(ctx context.Context) *Warnings {
	w, _ := ctx.Value(warningsKey{}).(*Warnings)
	return w
}

// speculation suppresses a program's warnings while it evaluates dictionary entries that no row may use.
type speculation struct{ active, warned bool }

// warner returns the function that a node calls for each row that deserves the warning.
func (env *Env) warner(w Warning) func() {
	done := env.Warnings == nil || env.inTry && w.Code == codeNotADate
	return func() {
		switch {
		case done:
		case env.speculation != nil && env.speculation.active:
			env.speculation.warned = true
		default:
			done = true
			env.Warnings.Add(w)
		}
	}
}

// InTry returns the environment of the operand of TRY, where NULL for an invalid date is intended and needs no warning.
func (env *Env) InTry() *Env {
	if env == nil {
		return nil
	}
	out := *env
	out.inTry = true
	return &out
}

const codeNotADate = "not-a-date"

func notADate(e Expr, to schema.Type) Warning {
	return Warning{
		Code: codeNotADate, MySQL: mysqlBadValue,
		Message: fmt.Sprintf("a value of %s is not a valid %s and becomes NULL", abbreviate(Format(e)), to),
		Hint:    "STR_TO_DATE(x, format) reads other formats; write TRY(...) or TRY_CAST if NULL is intended",
	}
}

// parsesDate reports whether a function reads its first argument by a format and gives NULL if that fails.
func parsesDate(name string) bool { return name == "str_to_date" || name == "read date" }

// warnOfMismatch makes the row function of such a call warn when it gives NULL.
func warnOfMismatch(c *Call, parse rowFunc, env *Env) rowFunc {
	w := notADate(c.Operands[0], c.Typ)
	w.MySQL, w.Hint = mysqlWrongValueForType, "check the format; write TRY(...) around the call if NULL is intended"
	warn := env.warner(w)
	return func(r *row) error {
		err := parse(r)
		if err == nil && !r.set {
			warn()
		}
		return err
	}
}
