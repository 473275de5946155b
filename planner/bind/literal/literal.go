package literal

import (
	"encoding/hex"
	"math"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Bind returns the typed constant for a literal. env supplies the time zone.
func Bind(report *diag.Reporter, env *expr.Env, l *sqlparse.Literal) (expr.Expr, error) {
	var v schema.Value
	switch l.Kind {
	case sqlparse.NullLiteral:
		v = schema.NullValue(schema.TypeNull)
	case sqlparse.TrueLiteral, sqlparse.FalseLiteral:
		v = schema.BoolValue(l.Kind == sqlparse.TrueLiteral)
	case sqlparse.StringLiteral:
		v = schema.TextValue(l.Text)
	case sqlparse.DateLiteral:
		return parseTemporal(report, env, l, schema.TypeDate)
	case sqlparse.TimestampLiteral:
		return parseTemporal(report, env, l, schema.TypeTimestamp)
	case sqlparse.TimeLiteral:
		return parseTemporal(report, env, l, schema.TypeTime)
	default:
		var ok bool
		if v, ok = ParseNumber(l); !ok {
			return nil, report.Errorf(l.Pos, errs.Meaning, "bad-literal", 1367, "this number is out of range")
		}
		checkNumber(report, l, v)
	}
	return &expr.Literal{Value: v}, nil
}

// checkNumber warns about literals whose numeric value differs from MySQL's.
func checkNumber(report *diag.Reporter, l *sqlparse.Literal, v schema.Value) {
	switch {
	case v.Type.Kind == schema.Double && l.Kind != sqlparse.FloatLiteral:
		report.WarnOnce(l.Pos, "digits-lost", "a number of more than 38 digits is read as DOUBLE, which keeps "+
			"about 16; write it with an exponent, as in 1.5e0, if that is enough")
	case l.Kind == sqlparse.HexLiteral:
		if _, numeric := parseDouble(strings.TrimSpace(v.S)); numeric {
			// any other text warns when it is read as a number
			report.WarnOnce(l.Pos, "hex-as-text",
				"X'31' is the text '1', also in arithmetic; write 0x31 for the number 49")
		}
	}
}

// parseTemporal parses a DATE, TIME or TIMESTAMP literal. A TIMESTAMP without a zone is in the query's zone.
func parseTemporal(report *diag.Reporter, env *expr.Env, l *sqlparse.Literal, t schema.Type) (expr.Expr, error) {
	e, err := expr.NewCast(&expr.Literal{Value: schema.TextValue(l.Text)}, t, false)
	if err != nil {
		return nil, err
	}
	if e = expr.Fold(e, env); env != nil {
		if v, ok := e.(*expr.Literal); !ok || v.Value.Null {
			return nil, report.Errorf(l.Pos, errs.Meaning, "bad-literal", 1525, "%q is not a %s", l.Text, t)
		}
	}
	return e, nil
}

// ParseNumber parses a numeric literal. An integer gets the first of BIGINT, BIGINT UNSIGNED and DECIMAL that fits. A
// decimal point makes it a DECIMAL and an exponent a DOUBLE.
func ParseNumber(l *sqlparse.Literal) (schema.Value, bool) {
	switch l.Kind {
	case sqlparse.HexLiteral:
		raw, err := hex.DecodeString(l.Text)
		return schema.TextValue(string(raw)), err == nil
	case sqlparse.HexNumberLiteral:
		n, err := strconv.ParseUint(l.Text, 16, 64)
		return schema.IntValue(schema.TypeUint64, int64(n)), err == nil
	case sqlparse.BitLiteral:
		n, err := strconv.ParseUint(l.Text, 2, 64)
		return schema.IntValue(schema.TypeUint64, int64(n)), err == nil
	case sqlparse.FloatLiteral:
		return parseDouble(l.Text)
	}

	if n, err := strconv.ParseInt(l.Text, 10, 64); err == nil {
		return schema.IntValue(schema.TypeInt64, n), true
	}
	if n, err := strconv.ParseUint(l.Text, 10, 64); err == nil {
		return schema.IntValue(schema.TypeUint64, int64(n)), true
	}

	w, scale, ok := decimal.Parse(l.Text)
	if !ok {
		return parseDouble(l.Text)
	}
	digits := len(strings.TrimPrefix(w.String(), "-"))
	return schema.WideValue(schema.DecimalType(max(digits, scale, 1), scale), w), true
}

func parseDouble(s string) (schema.Value, bool) {
	f, err := strconv.ParseFloat(s, 64)
	return schema.FloatValue(f + 0), err == nil && !math.IsInf(f, 0) // adding 0 normalizes -0
}

// Int returns a BIGINT constant.
func Int(n int64) expr.Expr { return &expr.Literal{Value: schema.IntValue(schema.TypeInt64, n)} }

// Text returns a VARCHAR constant.
func Text(s string) expr.Expr { return &expr.Literal{Value: schema.TextValue(s)} }

// Bool returns a BOOLEAN constant.
func Bool(v bool) expr.Expr { return &expr.Literal{Value: schema.BoolValue(v)} }
