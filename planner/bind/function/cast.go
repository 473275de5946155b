package function

import (
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// BindCast converts a bound operand to the type of a cast.
func (b *Binder) BindCast(x expr.Expr, e *sqlparse.Cast) (_ expr.Expr, err error) {
	name, params, _ := strings.Cut(e.Type, "(")
	name = canonicalTypeName(strings.TrimSpace(name))
	if e.Athena {
		return b.athenaCast(x, *e, name)
	}
	// MySQL rounds a DECIMAL without digits to a whole number.
	keepsDecimals := name == "NUMERIC" || name == "DECIMAL" && !b.AsMySQL && (x.Type().IsText() || b.mayHaveFraction(x))
	if keepsDecimals && params == "" {
		return b.castNumeric(x, e.Try)
	}

	var t schema.Type
	switch name {
	case "SIGNED", "SIGNED INTEGER":
		t = schema.TypeInt64
	case "UNSIGNED", "UNSIGNED INTEGER":
		t = schema.TypeUint64
	case "CHAR", "NCHAR", "CHARACTER", "VARCHAR", "TEXT", "STRING":
		return b.castCharChecked(x, params)
	case "TIME":
		t = schema.TypeTime
	case "INTERVAL":
		if x, err = expr.NewCall("to_interval", b.fold(x)); err != nil || !e.Try {
			return x, err
		}
		return expr.NewCall("try", x)
	case "BINARY", "YEAR":
		if e.Type == "BINARY" { // there are no binary strings; package bind makes this text compare by bytes
			return b.castChar(x, "")
		}
		return nil, b.report.Unsupported(e.Pos, "CAST AS "+e.Type)
	default:
		if params != "" {
			name += "(" + params
		}
		if t, err = schema.ParseType(name); err != nil {
			return nil, b.report.Errorf(e.Pos, errs.Meaning, "bad-type", 1064, "CAST to %s is not possible", e.Type).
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

// castCharChecked warns of each number that CHAR(n) truncates, which would then read as a different number.
func (b *Binder) castCharChecked(x expr.Expr, params string) (expr.Expr, error) {
	out, err := b.castChar(x, params)
	if err != nil || params == "" || b.AsMySQL || !x.Type().IsNumeric() {
		return out, err
	}
	whole, err := b.castChar(x, "")
	if err != nil {
		return nil, err
	}
	isCut, err := expr.NewCall("<>", out, whole)
	if err != nil {
		return nil, err
	}
	return expr.NewCall(expr.WarnIf, out, isCut, literal.Text(expr.CodeMayCut))
}

// roundSeconds rounds to the fractional digits of DATETIME(n) and TIME(n).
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
	return b.expandSQL(body, []string{"t", "n"}, x, literal.Int(int64(digits)))
}

// castNumeric casts to NUMERIC without a precision, which preserves the operand's decimals.
func (b *Binder) castNumeric(x expr.Expr, try bool) (expr.Expr, error) {
	switch t := x.Type(); {
	case t.Kind == schema.Decimal:
		return x, nil
	case t.IsInteger() || t.Kind == schema.Boolean:
		return expr.NewCast(x, schema.DecimalType(20, 0), try)
	}
	return expr.NewCast(x, schema.DecimalType(30, 10), try)
}

// castChar casts to text and truncates to the length of CHAR(n), as MySQL does.
func (b *Binder) castChar(x expr.Expr, params string) (expr.Expr, error) {
	out, err := expr.NewCast(x, schema.TypeVarchar, false)
	if err != nil || params == "" {
		return out, err
	}
	n, ok := literal.ParseNumber(&sqlparse.Literal{
		Kind: sqlparse.IntegerLiteral,
		Text: strings.TrimSuffix(params, ")"),
	})
	if !ok {
		return out, nil
	}
	return expr.NewCall("left", out, &expr.Literal{Value: n})
}

// canonicalTypeName maps the type names of other dialects to names that schema.ParseType accepts.
func canonicalTypeName(name string) string {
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
