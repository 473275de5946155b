package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// serverParts are the parts of a date that SQL Server, with its default DATEFIRST, counts otherwise than Postgres.
var serverParts = map[string]string{
	"weekday": "DAYOFWEEK(t)", "week": "(DAYOFYEAR(t) - DAYOFWEEK(t) + 13) DIV 7",
	"millisecond": "MICROSECOND(t) DIV 1000", "microsecond": "MICROSECOND(t)",
}

// datePart binds DATEPART and DATENAME. A bare part is SQL Server's; one in quotes is DuckDB's or ClickHouse's.
func (b *Binder) datePart(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	if len(args) != 2 {
		return nil, wrongArity(e.Name, strings.ToUpper(e.Name)+"(part, t)")
	}
	part, _ := constantText(args[0])
	body := "DATE_PART(part, t)"
	if l, ok := e.Args[0].(*sqlparse.Literal); ok && serverParts[part] != "" && b.Text[l.Offset] != '\'' && !l.Quoted {
		body = serverParts[part]
	}
	switch {
	case e.Name == "datepart":
	case strings.EqualFold(part, "month"):
		body = "MONTHNAME(t)"
	case strings.EqualFold(part, "weekday"):
		body = "DAYNAME(t)"
	default:
		body = "CAST(" + body + " AS CHAR)"
	}
	return b.expand(body, []string{"part", "t"}, args...)
}

// convertStyles are the date styles of CONVERT in the specifiers of C.
var convertStyles = map[string]string{
	"1": "%m/%d/%y", "101": "%m/%d/%Y", "2": "%y.%m.%d", "102": "%Y.%m.%d", "3": "%d/%m/%y", "103": "%d/%m/%Y",
	"4": "%d.%m.%y", "104": "%d.%m.%Y", "105": "%d-%m-%Y", "106": "%d %b %Y", "107": "%b %d, %Y",
	"8": "%T", "24": "%T", "108": "%T", "110": "%m-%d-%Y", "111": "%Y/%m/%d", "12": "%y%m%d", "112": "%Y%m%d",
	"23": "%F", "20": "%F %T", "120": "%F %T", "21": "%F %T.%g", "121": "%F %T.%g", "126": "%FT%T.%g",
}

// convert binds CONVERT(type, x, style), which unlike CAST truncates a number to an integer.
func (b *Binder) convert(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	if len(args) != 2 && len(args) != 3 {
		return nil, wrongArity(e.Name, function.ConvertSignature)
	}
	name, _ := constantText(args[0])
	to := &sqlparse.Cast{Pos: e.Pos, Type: strings.ToUpper(name), Try: e.Name == "try_convert"}
	x := args[1]
	out, err := b.castTo(x, to)
	switch t := x.Type(); {
	case err != nil:
	case t.IsTemporal() && out.Type().IsNumeric() || t.IsNumeric() && out.Type().IsTemporal():
		err = errs.New(errs.Meaning, "bad-cast", "CONVERT does not turn dates into numbers or back").
			WithHint("write DATEDIFF(day, '1900-01-01', x) or DATEADD(day, n, '1900-01-01')")
	case len(args) == 3:
		x, err = b.styled(x, out.Type(), args[2], to.Try)
	case t.IsNumeric() && out.Type().IsInteger():
		x, err = expr.NewCall("truncate", x)
	}
	if err != nil {
		return nil, err
	}
	return b.castTo(x, to)
}

// styled writes or reads a date in a style of CONVERT.
func (b *Binder) styled(x expr.Expr, to schema.Type, style expr.Expr, try bool) (expr.Expr, error) {
	format := convertStyles[expr.Format(b.fold(style))]
	iso := strings.HasPrefix(format, "%F")
	body := "x"
	switch from := x.Type(); {
	case format == "" || from.IsNumeric():
		return nil, errs.New(errs.Meaning, "bad-arguments", "this style of CONVERT is not supported").
			WithHint("write DATE_FORMAT(x, format), STR_TO_DATE(text, format) or FORMAT(number, digits)")
	case from.IsText() && to.IsTemporal() && !iso:
		if format != "%T" {
			body = styleReader(format, try)
		}
	case !from.IsTemporal() || !to.IsText() || iso && from.Kind == schema.Date:
	case format == convertStyles["126"]:
		body = "REPLACE(STRFTIME(x, pattern), '.000', '')"
	default:
		body = "STRFTIME(x, pattern)"
	}
	return b.expand(body, []string{"x", "pattern"}, x, textLiteral(format))
}

// styleReader returns an expression that reads x in a date style. A time of day may follow the date, and every style
// takes YYYYMMDD. Years of two digits end with 2049.
func styleReader(format string, try bool) string {
	read := func(format string) string {
		t := "STRPTIME(x, '" + format + "')"
		if strings.Contains(format, "%y") {
			return t + " - INTERVAL IF(YEAR(" + t + ") > 2049, 100, 0) YEAR"
		}
		return t
	}
	var forms []string
	for _, clock := range []string{"", " %T", " %R", " %T.%f", " %I:%M %p", " %I:%M:%S %p", " %I:%M:%S.%f %p"} {
		forms = append(forms, "TRY("+read(format+clock)+")")
	}
	forms = append(forms, "IF(REGEXP_LIKE(x, '^[0-9]{8}( |$)'), TRY_CAST(x AS DATETIME))")
	if !try {
		forms = append(forms, read(format)) // for its warning
	}
	return "COALESCE(" + strings.Join(forms, ", ") + ")"
}
