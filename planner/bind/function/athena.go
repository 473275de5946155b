package function

import (
	_ "embed"
	"fmt"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// The calls and casts that were written in Athena's dialect get Trino's meaning here, as ordinary expressions:
//
//	athena.txt          functions that are a formula of others
//	athena.go           those that depend on the types of their arguments
//	athena_syntax.go    aggregates, and other rewrites before the arguments are bound
//	athena_offset.go    FROM_ISO8601_TIMESTAMP

//go:embed athena.txt
var athenaText string

var athenaMacros = sync.OnceValue(func() map[string][]macro { return parseMacros(athenaText) })

// bindAthena returns nil if the call has its usual meaning.
func (b *Binder) bindAthena(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	switch {
	case len(args) == 1 && strings.HasPrefix(e.Name, isoTimestamp):
		return b.bindISOTimestamp(e, args[0])
	case !e.Athena && !b.searchesList(e, args):
		return nil, nil
	}
	for _, m := range athenaMacros()[e.Name] {
		if m.fits(args) {
			out, err := b.expandSQL(m.body, m.params, args...)
			if err != nil {
				return nil, err
			}
			return b.fold(out), nil
		}
	}

	switch e.Name {
	case "/":
		return athenaQuotient(args)
	case "-":
		if len(args) == 2 && args[0].Type() == schema.TypeDate && args[1].Type() == schema.TypeDate {
			return b.expandSQL("TO_INTERVAL(DATEDIFF(a, b), 'day')", []string{"a", "b"}, args...)
		}
	case "day", "hour", "minute", "second":
		if len(args) == 1 && args[0].Type().IsInterval() {
			return b.expandSQL("EXTRACT("+e.Name+" FROM x)", []string{"x"}, args...)
		}
	case "floor", "ceil", "ceiling", "round", "truncate", "sign":
		return athenaRounding(e.Name, args)
	case "trim", "ltrim", "rtrim":
		return b.athenaTrim(e.Name, args)
	case "date_diff":
		return b.athenaDateDiff(args)
	case "format", "repeat":
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "unsupported-function", 1235, "not supported: Athena's %s",
			strings.ToUpper(e.Name)).WithHint("build the text with CONCAT, LPAD, ROUND and DATE_FORMAT")
	}
	return nil, nil
}

// searchesList recognizes CONTAINS(ARRAY_AGG(code), 'E1'), which only Athena has, and so means in every dialect.
func (b *Binder) searchesList(e *sqlparse.Call, args []expr.Expr) bool {
	if e.Name != "contains" || len(args) != 2 || !isJSON(args[0]) {
		return false
	}
	if list, ok := e.Args[0].(*sqlparse.Call); ok && strings.Contains(list.Name, "array") {
		return true
	}
	b.report.WarnOnce(e.Pos, "other-dialect", "CONTAINS searches the text of this JSON, so it finds E1 in E11; "+
		"write x MEMBER OF (list), or set dialect=athena")
	return false
}

// athenaQuotient cuts a quotient of integers, and rounds one of decimals to the larger of their scales.
func athenaQuotient(args []expr.Expr) (expr.Expr, error) {
	out, err := expr.NewCall("/", args...)
	if err != nil {
		return nil, err
	}
	switch x, y := args[0].Type(), args[1].Type(); {
	case x.IsInteger() && y.IsInteger():
		return expr.NewCall("div", args...)
	case x.IsExact() && y.IsExact() && !x.Unrounded && !y.Unrounded: // those come from a view in MySQL's dialect
		return withScale(out, max(x.Scale, y.Scale)), nil
	}
	return out, nil
}

// withScale casts an exact number to a DECIMAL that has room for it.
func withScale(x expr.Expr, scale uint8) expr.Expr {
	const maxDigits, integerDigits = 38, 20
	whole := integerDigits
	if t := x.Type(); t.Kind == schema.Decimal {
		whole = int(t.Precision-t.Scale) + 1
	}
	return &expr.Cast{Operand: x, To: schema.DecimalType(min(whole+int(scale), maxDigits), int(scale))}
}

// athenaRounding keeps the kind of a number, and the scale if digits are given. Both decide how it is divided later.
func athenaRounding(name string, args []expr.Expr) (expr.Expr, error) {
	out, err := expr.NewCall(name, args...)
	if err != nil || out.Type() == args[0].Type() {
		return out, err
	}
	switch t := args[0].Type(); {
	case t.Kind == schema.Double:
		return expr.NewCast(out, t, false)
	case t.IsInteger() && !out.Type().IsInteger():
		return expr.NewCast(out, schema.TypeInt64, false)
	case t.Kind != schema.Decimal || t.Unrounded || !out.Type().IsExact():
		return out, nil
	case len(args) == 2:
		return withScale(out, t.Scale), nil
	}
	return withScale(out, 0), nil
}

// whiteSpace is that of Java, as the inside of a character class.
const whiteSpace = `\t-\r\x1c-\x20\x{1680}\x{2000}-\x{2006}\x{2008}-\x{200a}\x{2028}\x{2029}\x{205f}\x{3000}`

// athenaTrim removes any of some characters, where MySQL removes their sequence.
func (b *Binder) athenaTrim(name string, args []expr.Expr) (expr.Expr, error) {
	if len(args) == 0 || len(args) > 2 {
		return nil, nil
	}
	class := whiteSpace
	if len(args) == 2 {
		l, ok := b.fold(args[1]).(*expr.Literal)
		if !ok {
			return nil, errs.New(errs.Meaning, "bad-arguments", "the characters to trim must be a constant")
		}
		if utf8.RuneCountInString(l.Value.S) <= 1 {
			return nil, nil
		}
		var escaped []byte
		for _, r := range l.Value.S {
			escaped = fmt.Appendf(escaped, `\x{%x}`, r)
		}
		class = string(escaped)
	}

	ends := map[string]string{"ltrim": `\A[%s]+`, "rtrim": `[%s]+\z`, "trim": `\A[%s]+|[%[1]s]+\z`}
	return expr.NewCall("regexp_replace", args[0], literal.Text(fmt.Sprintf(ends[name], class)), literal.Text(""))
}

// athenaDateDiff counts a month as whole if adding it does not pass the end: 31 January to 28 February is one.
func (b *Binder) athenaDateDiff(args []expr.Expr) (expr.Expr, error) {
	diff, err := expr.NewCall("date_diff", args...)
	if err != nil {
		return nil, err
	}
	unit, _ := constantText(args[0])
	months := map[string]int64{"month": 1, "quarter": 3, "year": 12}[strings.ToLower(unit)]
	if months == 0 {
		return diff, nil
	}

	const whole = `IF(a <= b, n - (a + INTERVAL n MONTH > b), n + (b - INTERVAL n MONTH > a)) DIV unit`
	const begun = `12 * (YEAR(b) - YEAR(a)) + MONTH(b) - MONTH(a)`
	n, err := b.expandSQL(begun, []string{"a", "b"}, args[1:]...)
	if err != nil {
		return nil, err
	}
	return b.expandSQL(whole, []string{"a", "b", "n", "unit"}, args[1], args[2], n, literal.Int(months))
}

// athenaCast prepares the operand where Trino converts otherwise. name is the type without its parameters.
func (b *Binder) athenaCast(x expr.Expr, e sqlparse.Cast, name string) (_ expr.Expr, err error) {
	to, _ := schema.ParseType(name)
	switch from := x.Type(); {
	case from.Kind == schema.Boolean && to.Kind == schema.Varchar:
		x, err = b.expandSQL("ELT(x + 1, 'false', 'true')", []string{"x"}, x)
	case from.Kind == schema.Timestamp && to.Kind == schema.Varchar:
		digits := "IF(MICROSECOND(x) % 1000 > 0, 26, 23)" // Athena's columns have milliseconds
		if _, written := e.Operand.(*sqlparse.Literal); written {
			digits = "IF(MICROSECOND(x) = 0, 19, " + digits + ")"
		}
		x, err = b.expandSQL("LEFT(DATE_FORMAT(x, '%Y-%m-%d %H:%i:%s.%f'), "+digits+")", []string{"x"}, x)
	case from.Kind == schema.Double && to.IsInteger():
		x, err = b.bindAthena(&sqlparse.Call{Name: "round", Athena: true}, []expr.Expr{x})
	case e.Type == "DECIMAL":
		e.Type = "DECIMAL(38,0)"
	}
	if err != nil {
		return nil, err
	}
	e.Athena = false
	return b.BindCast(x, &e)
}

// AthenaResult gives the result of an aggregate Trino's type, which decides how it is divided later.
func AthenaResult(spec aggregate.Spec, out expr.Expr) expr.Expr {
	if spec.Name != "sum" && spec.Name != "avg" {
		return out
	}
	switch arg := spec.Args[0]; {
	case spec.Name == "sum" && arg.IsInteger():
		return &expr.Cast{Operand: out, To: schema.TypeInt64}
	case spec.Name == "avg" && arg.IsInteger():
		return &expr.Cast{Operand: out, To: schema.TypeDouble}
	case spec.Name == "avg" && arg.Kind == schema.Decimal && !arg.Unrounded:
		return &expr.Cast{Operand: out, To: arg}
	}
	return out
}
