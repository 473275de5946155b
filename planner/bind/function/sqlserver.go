package function

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// sqlServerParts are the date parts that SQL Server, with its default DATEFIRST, counts differently from Postgres.
var sqlServerParts = map[string]string{
	"weekday": "DAYOFWEEK(t)", "week": "(DAYOFYEAR(t) - DAYOFWEEK(t) + 13) DIV 7",
	"millisecond": "MICROSECOND(t) DIV 1000", "microsecond": "MICROSECOND(t)",
}

// bindDatePart binds DATEPART and DATENAME. A bare part is SQL Server's; one in quotes is DuckDB's or ClickHouse's.
func (b *Binder) bindDatePart(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	if len(args) != 2 {
		return nil, wrongArity(e.Name, strings.ToUpper(e.Name)+"(part, t)")
	}

	part, _ := constantText(args[0])
	body := "DATE_PART(part, t)"
	if l, ok := e.Args[0].(*sqlparse.Literal); ok && sqlServerParts[part] != "" && b.report.SQL[l.Offset] != '\'' &&
		!l.Quoted {
		body = sqlServerParts[part]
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
	return b.expandSQL(body, []string{"part", "t"}, args...)
}

const convertSignature = "CONVERT(type, x, style)"

// convertStyles maps the date styles of CONVERT to strftime formats.
var convertStyles = map[string]string{
	"1": "%m/%d/%y", "101": "%m/%d/%Y", "2": "%y.%m.%d", "102": "%Y.%m.%d", "3": "%d/%m/%y", "103": "%d/%m/%Y",
	"4": "%d.%m.%y", "104": "%d.%m.%Y", "105": "%d-%m-%Y", "106": "%d %b %Y", "107": "%b %d, %Y",
	"8": "%T", "24": "%T", "108": "%T", "110": "%m-%d-%Y", "111": "%Y/%m/%d", "12": "%y%m%d", "112": "%Y%m%d",
	"23": "%F", "20": "%F %T", "120": "%F %T", "21": "%F %T.%g", "121": "%F %T.%g", "126": "%FT%T.%g",
}

// bindConvert binds CONVERT(type, x, style), which unlike CAST truncates a number to an integer.
func (b *Binder) bindConvert(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	if len(args) != 2 && len(args) != 3 {
		return nil, wrongArity(e.Name, convertSignature)
	}

	name, _ := constantText(args[0])
	to := &sqlparse.Cast{Pos: e.Pos, Type: strings.ToUpper(name), Try: e.Name == "try_convert"}
	x := args[1]
	out, err := b.BindCast(x, to)
	switch t := x.Type(); {
	case err != nil:
	case t.IsTemporal() && out.Type().IsNumeric() || t.IsNumeric() && out.Type().IsTemporal():
		err = errs.New(errs.Meaning, "bad-cast", "CONVERT does not turn dates into numbers or back").
			WithHint("write DATEDIFF(day, '1900-01-01', x) or DATEADD(day, n, '1900-01-01')")
	case len(args) == 3:
		x, err = b.applyStyle(x, out.Type(), args[2], to.Try)
	case t.IsNumeric() && out.Type().IsInteger():
		x, err = expr.NewCall("truncate", x)
	}

	if err != nil {
		return nil, err
	}
	return b.BindCast(x, to)
}

// applyStyle formats or parses a date in a CONVERT style.
func (b *Binder) applyStyle(x expr.Expr, to schema.Type, style expr.Expr, try bool) (expr.Expr, error) {
	format := convertStyles[expr.Format(b.fold(style))]
	iso := strings.HasPrefix(format, "%F")
	body := "x"
	switch from := x.Type(); {
	case format == "" || from.IsNumeric():
		return nil, errs.New(errs.Meaning, "bad-arguments", "this style of CONVERT is not supported").
			WithHint("write DATE_FORMAT(x, format), STR_TO_DATE(text, format) or FORMAT(number, digits)")
	case from.IsText() && to.IsTemporal() && !iso:
		if format != "%T" {
			body = styleParser(format, try)
		}
	case !from.IsTemporal() || !to.IsText() || iso && from.Kind == schema.Date:
	case format == convertStyles["126"]:
		body = "REPLACE(STRFTIME(x, pattern), '.000', '')"
	default:
		body = "STRFTIME(x, pattern)"
	}
	return b.expandSQL(body, []string{"x", "pattern"}, x, literal.Text(format))
}

// styleParser returns SQL that parses x in a date style. A time of day may follow the date, and every style accepts
// YYYYMMDD. Two-digit years end at 2049.
func styleParser(format string, try bool) string {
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
