package bind

import (
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

func (b *Binder) cast(c clause, e *sqlparse.Cast) (expr.Expr, error) {
	x, err := b.expr(c, e.Operand)
	if err != nil {
		return nil, err
	}
	return b.castTo(x, e)
}

// castTo converts a bound operand to the type of a cast.
func (b *Binder) castTo(x expr.Expr, e *sqlparse.Cast) (_ expr.Expr, err error) {
	name, params, _ := strings.Cut(e.Type, "(")
	name = castType(strings.TrimSpace(name))
	if name == "NUMERIC" && params == "" {
		return b.castNumeric(x, e.Try)
	}
	if name == "DECIMAL" && params == "" && (x.Type().IsText() || b.mayHaveFraction(x)) {
		b.warnOnce(e.Pos, "whole-decimal", "DECIMAL without digits rounds to a whole number, as in MySQL; "+
			"write NUMERIC or DECIMAL(18,4) to keep decimals")
	}
	var t schema.Type
	switch name {
	case "SIGNED", "SIGNED INTEGER":
		t = schema.TypeInt64
	case "UNSIGNED", "UNSIGNED INTEGER":
		t = schema.TypeUint64
	case "CHAR", "NCHAR", "CHARACTER", "VARCHAR", "TEXT", "STRING":
		b.checkCutNumber(e, x, params)
		return b.castChar(x, params)
	case "TIME":
		t = schema.TypeTime
	case "INTERVAL":
		if x, err = expr.NewCall("to_interval", b.fold(x)); err != nil || !e.Try {
			return x, err
		}
		return expr.NewCall("try", x)
	case "BINARY", "YEAR":
		return nil, b.unsupported(e.Pos, "CAST AS "+name)
	default:
		if params != "" {
			name += "(" + params
		}
		if t, err = schema.ParseType(name); err != nil {
			return nil, b.errorf(e.Pos, errs.Meaning, "bad-type", 1064, "CAST to %s is not possible", e.Type).
				WithHint("%s", errs.As(err).Hint)
		}
	}
	interval := x.Type().IsInterval()
	if x, err = expr.NewCast(x, t, e.Try); err != nil {
		if interval {
			errs.As(err).WithHint("EXTRACT(EPOCH FROM x) gives the seconds of an interval")
		}
		return nil, err
	}
	return b.roundSeconds(x, params)
}

// checkCutNumber warns when CHAR(n) may be too short for a number, whose text would then be that of another.
func (b *Binder) checkCutNumber(e *sqlparse.Cast, x expr.Expr, params string) {
	longest := len("-0.0000012345678901234567")
	if l, ok := b.fold(x).(*expr.Literal); ok {
		longest = len(l.Value.String())
	} else if t := x.Type(); t.Kind == schema.Decimal {
		longest = len("-0.") + int(t.Precision)
	} else if t.IsInteger() {
		longest = len("-9223372036854775808")
	}
	if n, err := strconv.Atoi(strings.TrimSuffix(params, ")")); err == nil && n < longest && x.Type().IsNumeric() {
		b.warnOnce(e.Pos, "may-cut", "CAST AS "+e.Type+" cuts the digits of a longer number; CHAR keeps them all")
	}
}

// roundSeconds keeps the digits that DATETIME(n) and TIME(n) ask for.
func (b *Binder) roundSeconds(x expr.Expr, params string) (expr.Expr, error) {
	digits, err := strconv.Atoi(strings.TrimSuffix(params, ")"))
	rounds := err == nil && digits < 6
	body := "t + INTERVAL ROUND(MICROSECOND(t), n - 6) - MICROSECOND(t) MICROSECOND"
	switch k := x.Type().Kind; {
	case !rounds || k != schema.Timestamp && k != schema.Time:
		return x, nil
	case k == schema.Time:
		body = "SEC_TO_TIME(ROUND(EPOCH(t), n))"
	}
	return b.expand(body, []string{"t", "n"}, x, wholeNumber(int64(digits)))
}

// castNumeric is NUMERIC without digits, which keeps those that there are.
func (b *Binder) castNumeric(x expr.Expr, try bool) (expr.Expr, error) {
	switch t := x.Type(); {
	case t.Kind == schema.Decimal:
		return x, nil
	case t.IsInteger() || t.Kind == schema.Boolean:
		return expr.NewCast(x, schema.DecimalType(20, 0), try)
	}
	return expr.NewCast(x, schema.DecimalType(30, 10), try)
}

// castChar cuts to the length of CHAR(n), as MySQL does.
func (b *Binder) castChar(x expr.Expr, params string) (expr.Expr, error) {
	out, err := expr.NewCast(x, schema.TypeVarchar, false)
	if err != nil || params == "" {
		return out, err
	}
	n, ok := number(&sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: strings.TrimSuffix(params, ")")})
	if !ok {
		return out, nil
	}
	return expr.NewCall("left", out, &expr.Literal{Value: n})
}

// castType gives the name that schema.ParseType knows for one that only other dialects have.
func castType(name string) string {
	switch name {
	case "CHARACTER VARYING", "BPCHAR", "UUID", "NVARCHAR", "VARCHAR2":
		return "VARCHAR"
	case "INT2", "INT16":
		return "SMALLINT"
	case "INT4", "INT32", "SIGNED INT":
		return "INTEGER"
	case "INT8", "INT64", "LONG":
		return "BIGINT"
	case "FLOAT4", "FLOAT8", "FLOAT32", "FLOAT64":
		return "DOUBLE"
	case "TIMESTAMPTZ", "TIMESTAMP WITH TIME ZONE", "TIMESTAMP WITHOUT TIME ZONE", "DATETIME2", "DATETIME64":
		return "TIMESTAMP"
	case "UINT8", "UINT16", "UINT32", "UINT64":
		return "UNSIGNED"
	case "BIGNUMERIC":
		return "NUMERIC"
	case "MONEY":
		return "DECIMAL(19,4)"
	case "BIT":
		return "BOOLEAN"
	case "JSONB":
		return "JSON"
	}
	return name
}
