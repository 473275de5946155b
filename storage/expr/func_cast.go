package expr

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// asDoubleRow reads the number at the start of a text, as MySQL does, and warns unless that is the whole text.
func asDoubleRow(c *Call, env *Env) (rowFunc, error) {
	name := abbreviate(Format(c.Operands[0]))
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
		r.setFloat(f)
		return nil
	}, nil
}

// asIntegerRow reads the integer at the start of a text, as MySQL does, and warns unless that is the text's value.
func asIntegerRow(c *Call, env *Env) (rowFunc, error) {
	name := abbreviate(Format(c.Operands[0]))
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
		r.setInt(n)
		return nil
	}, nil
}
