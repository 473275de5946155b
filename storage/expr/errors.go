package expr

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// rangeError is what kernels and row functions return for a result outside its type; the node that knows the expression turns
// it into an error for the reader.
type rangeError struct{ typ schema.Type }

func (e rangeError) Error() string { return e.typ.String() + " value is out of range" }

// errTooLong is what a row function returns for a text beyond MaxTextBytes, before it makes it.
var errTooLong = errors.New("text too long")

var errTooMuch = errors.New("too much text in one batch")

// MySQL's error numbers.
const (
	mysqlOutOfRange    = 1690
	mysqlBadValue      = 1292
	mysqlWrongArgument = 1210

	mysqlWrongValueForType = 1411
)

// Misfit is the cause of an error of NewCall that one argument is to blame for: At counts the arguments from 0.
type Misfit struct {
	At     int
	given  Expr
	wanted string
}

func (*Misfit) Error() string { return "" } // the error that it causes says it all

// misfit refuses an operand for what it is.
func misfit(e Expr, wanted string) error {
	err := errs.New(errs.Meaning, "type-mismatch", "%s is %s, and %s is needed", shortened(Format(e)), e.Type(), wanted)
	err.Cause = &Misfit{At: -1, given: e, wanted: wanted}
	return err
}

// placed says in an error of binding a call by some name which of its arguments is to blame, as the caller counts them.
func placed(name string, f *function, args []Expr, err error) error {
	m, ok := errors.AsType[*Misfit](err)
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
				given = shortened(Format(a))
			}
			e.Detail = fmt.Sprintf("argument %d of %s is %s, and %s is needed", i+1, strings.ToUpper(name), given, m.wanted)
			if e.Hint == "" {
				e.Hint = "write " + strings.Join(f.Signatures, " or ")
			}
		}
	}
	return err
}

// wrongArgument is a value that a function cannot work with, found when a row had it.
func wrongArgument(format string, args ...any) error {
	err := errs.New(errs.Meaning, "wrong-argument", format, args...)
	err.MySQL = mysqlWrongArgument
	return err
}

func outOfRange(r rangeError, e Expr) error {
	err := errs.New(errs.Meaning, "out-of-range", "%s value is out of range in %s", r.typ, Format(e)).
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
