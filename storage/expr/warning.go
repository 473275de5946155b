package expr

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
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

// speculation holds back the warnings of one program while it computes values that perhaps no row has.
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
		Message: fmt.Sprintf("a value of %s is not a valid %s and becomes NULL", shortened(Format(e)), to),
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

// asDoubleRow reads the number at the start of a text, as MySQL does, and warns unless that is the whole text.
func asDoubleRow(c *Call, env *Env) (rowFunc, error) {
	name := shortened(Format(c.Operands[0]))
	truncated := env.warner(Warning{
		Code: "not-a-number", MySQL: mysqlBadValue,
		Message: fmt.Sprintf("truncated incorrect DOUBLE value: %s has text that is not a number, "+
			"which counts as its leading digits or as 0", name),
		Hint: fmt.Sprintf("TRY_CAST(%s AS DOUBLE) gives NULL for such text; to compare texts, CAST the number AS CHAR",
			name),
	})
	rounded := env.warner(Warning{
		Code:    "digits-lost",
		Message: fmt.Sprintf("%s is read as DOUBLE and has an integer with more digits than DOUBLE holds", name),
		Hint:    fmt.Sprintf("CAST(%s AS DECIMAL(38,0)) keeps all digits", name),
	})

	return func(r *row) error {
		text := strings.Trim(string(r.text(0)), " \t\n\r\v\f")
		f, rest := leadingDouble(text)
		switch {
		case math.IsInf(f, 0):
			f = math.Copysign(math.MaxFloat64, f)
			truncated()
		case rest != "" || text == "":
			truncated()
		case math.Abs(f) >= 1<<53 && !strings.ContainsAny(text, ".eE"):
			rounded()
		}
		r.setF(f)
		return nil
	}, nil
}

// asIntegerRow reads the integer at the start of a text, as MySQL does, and warns unless that is the text's value.
func asIntegerRow(c *Call, env *Env) (rowFunc, error) {
	name := shortened(Format(c.Operands[0]))
	truncated := env.warner(Warning{
		Code: "not-a-number", MySQL: mysqlBadValue,
		Message: fmt.Sprintf("truncated incorrect INTEGER value: %s has text that is not a whole number, "+
			"which counts as its leading digits or as 0", name),
		Hint: fmt.Sprintf("ROUND(TRY_CAST(%s AS DOUBLE)) rounds fractions and gives NULL for words", name),
	})

	return func(r *row) error {
		text := strings.TrimSpace(string(r.text(0)))
		rest := strings.TrimLeft(strings.TrimLeft(text, "+-"), "0123456789")
		n, err := strconv.ParseInt(strings.TrimSuffix(text, rest), 10, 64)
		switch {
		case errors.Is(err, strconv.ErrRange):
			return rangeError{c.Typ}
		case err != nil || rest != "" && strings.TrimRight(rest, "0") != ".":
			truncated()
		}
		r.setI(n)
		return nil
	}, nil
}
