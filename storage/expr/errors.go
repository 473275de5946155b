package expr

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// rangeError reports a result outside its type. The evaluating node adds the expression to make a user-facing error.
type rangeError struct{ typ schema.Type }

func (e rangeError) Error() string { return e.typ.String() + " value is out of range" }

// errTooLong is returned by a row function before it would allocate more than MaxTextBytes.
var errTooLong = errors.New("text too long")

var errBatchTooLarge = errors.New("too much text in one batch")

// MySQL's error numbers.
const (
	mysqlOutOfRange    = 1690
	mysqlBadValue      = 1292
	mysqlWrongArgument = 1210

	mysqlWrongValueForType = 1411
)

// ArgumentError is the cause of a NewCall error that is due to one argument. At is the argument's zero-based position.
type ArgumentError struct {
	At     int
	given  Expr
	wanted string
}

func (*ArgumentError) Error() string { return "" } // the wrapping error has the message

// typeMismatch reports an operand of the wrong type.
func typeMismatch(e Expr, wanted string) error {
	err := errs.New(errs.Meaning, "type-mismatch", "%s is %s, and %s is needed",
		abbreviate(Format(e)), e.Type(), wanted)
	err.Cause = &ArgumentError{At: -1, given: e, wanted: wanted}
	return err
}

// withArgumentPosition rewrites a bind error to name the offending argument by its position in the user's call.
func withArgumentPosition(name string, f *function, args []Expr, err error) error {
	m, ok := errors.AsType[*ArgumentError](err)
	e := errs.As(err)
	if !ok || e == nil || !unicode.IsLetter(rune(f.Name[0])) {
		return err
	}

	m.At = -1
	for i, a := range args {
		if a == m.given {
			m.At = i
			given := a.Type().String()
			if _, constant := a.(*Literal); constant {
				given = abbreviate(Format(a))
			}
			e.Detail = fmt.Sprintf("argument %d of %s is %s, and %s is needed",
				i+1, strings.ToUpper(name), given, m.wanted)
			if e.Hint == "" {
				e.Hint = "write " + strings.Join(f.Signatures, " or ")
			}
		}
	}
	return err
}

// wrongArgument reports an invalid argument value found at run time.
func wrongArgument(format string, args ...any) error {
	err := errs.New(errs.Meaning, "wrong-argument", format, args...)
	err.MySQL = mysqlWrongArgument
	return err
}

func outOfRange(r rangeError, e Expr) error {
	err := errs.New(errs.Meaning, "out-of-range", "%s value is out of range in %s", r.typ, Format(asWritten(e))).
		WithHint("CAST an operand to a wider type, or use DOUBLE")
	err.MySQL = mysqlOutOfRange
	return err
}

// badCast is a value that a strict cast cannot convert. The value itself is table data and stays out of the message.
func badCast(e Expr, to schema.Type) error {
	err := errs.New(errs.Meaning, "bad-cast", "a value of %s is not a valid %s", Format(e), to).
		WithHint("TRY_CAST gives NULL for such values")
	err.MySQL = mysqlBadValue
	return err
}

// abbreviate truncates user text for an error message.
func abbreviate(s string) string {
	if r := []rune(s); len(r) > 60 {
		return string(r[:60]) + "..."
	}
	return s
}

func tooLong(e Expr) error {
	return errs.New(errs.Limit, "text-too-long", "%s produces a string of more than %d bytes", Format(e), MaxTextBytes)
}

// batchTooLarge reports that a batch's text exceeds the limit although no single value does.
func batchTooLarge(e Expr, limit int) error {
	err := errs.New(errs.Limit, "text-too-long", "%s produces more than %d bytes for one batch of rows",
		Format(e), limit)
	err.Cause = errBatchTooLarge
	return err
}

// IsBatchTooLarge reports whether Eval may succeed when retried with fewer rows.
func IsBatchTooLarge(err error) bool { return errors.Is(err, errBatchTooLarge) }

// inExpr adds the expression to an error from a row function.
func inExpr(err error, e Expr) error {
	if r, ok := errors.AsType[rangeError](err); ok {
		return outOfRange(r, e)
	}
	if errors.Is(err, errTooLong) {
		return tooLong(e)
	}
	return err
}
