package expr

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// writeNumber is TO_CHAR of a number that is already rounded to the decimals of its pattern.
const writeNumber = "write number"

var numberPatternSyntax = regexp.MustCompile(`^(FM)?([$€£]?)(S|MI)?([90,G]*)(?:([.D])([90]*))?(S|MI)?([ %$€£]*)$`)

// numberPattern is a pattern of Postgres such as FM9,990.00. A 9 is a digit that may be left out, and a 0 is not.
type numberPattern struct {
	compact         bool // FM: no padding
	prefix, suffix  string
	before, after   string // the sign: S or MI
	whole, fraction string
	point           bool
}

func parseNumberPattern(text string) (p numberPattern, ok bool) {
	const maxBytes = 100
	m := numberPatternSyntax.FindStringSubmatch(strings.ToUpper(text))
	if m == nil || len(text) > maxBytes || !strings.ContainsAny(text, "90") || m[3] != "" && m[7] != "" {
		return p, false
	}
	return numberPattern{
		compact: m[1] != "", prefix: m[2], before: m[3], whole: m[4], point: m[5] != "", fraction: m[6], after: m[7],
		suffix: m[8],
	}, true
}

func numberTextFunctions() []*function {
	return []*function{{
		Function: Function{
			writeNumber, "text", []string{"TO_CHAR(number, pattern)"}, "Writes a number.", NullStrict, Immutable,
		},
		min: 2, max: 2, bind: bindWriteNumber, row: newWriteNumber,
	}}
}

// bindNumberToChar binds TO_CHAR of a number.
func bindNumberToChar(args []Expr) (Expr, error) {
	text, _ := literalText(args[1])
	p, _ := parseNumberPattern(text)
	var b builder
	return b.result(b.call(writeNumber, b.call("round", args[0], intConst(int64(len(p.fraction)))), args[1]))
}

func bindWriteNumber(f *function, args []Expr) (Expr, error) {
	text, _ := literalText(args[1])
	if _, ok := parseNumberPattern(text); !ok || !args[0].Type().IsNumeric() {
		return nil, errs.As(typeMismatch(args[1], "a constant pattern for a number")).
			WithHint("write a pattern such as '00', 'FM9,990.00' or 'S999D9', or FORMAT(x, digits)")
	}
	return signature(schema.TypeVarchar, ".")(f, args)
}

func newWriteNumber(c *Call, _ *Env) (rowFunc, error) {
	text, err := literalText(c.Operands[1])
	p, _ := parseNumberPattern(text)
	return func(r *row) error {
		switch v := r.value(0); {
		case v.Type.Kind != schema.Double:
			r.setText(p.write(v.String()))
		case math.IsNaN(v.F) || math.IsInf(v.F, 0):
			r.setText(v.String())
		default:
			r.setText(p.write(strconv.FormatFloat(v.F, 'f', len(p.fraction), 64)))
		}
		return nil
	}, err
}

// write formats a number given as plain digits. If the pattern has too few places, they are filled with #.
func (p numberPattern) write(number string) string {
	digits, negative := strings.CutPrefix(number, "-")
	whole, fraction, _ := strings.Cut(digits, ".")
	if whole == "0" && p.fraction != "" {
		whole = ""
	}
	fraction = (fraction + strings.Repeat("0", len(p.fraction)))[:len(p.fraction)]

	if places := strings.Count(p.whole, "9") + strings.Count(p.whole, "0"); len(whole) > places {
		whole, fraction = strings.Repeat("#", places), strings.Repeat("#", len(fraction))
	}
	if p.compact {
		required := strings.LastIndexByte(p.fraction, '0') + 1
		fraction = fraction[:required] + strings.TrimRight(fraction[required:], "0")
	}
	if whole == "" && fraction == "" && p.whole != "" {
		whole = "0"
	}

	body, padding := p.fillWhole(whole)
	if p.point {
		body += "." + fraction
	}
	if p.compact {
		padding = ""
	}

	switch {
	case p.after != "":
		return p.prefix + padding + body + p.sign(p.after, negative) + p.suffix
	case p.before == "MI":
		return p.prefix + p.sign(p.before, negative) + padding + body + p.suffix
	}
	return p.prefix + padding + p.sign(p.before, negative) + body + p.suffix
}

// fillWhole puts digits into the places before the point, from the right. The places that remain are padding.
func (p numberPattern) fillWhole(digits string) (body, padding string) {
	out, zerosFrom := []byte(p.whole), strings.IndexByte(p.whole, '0')
	at := len(out)
	for ; at > 0 && (digits != "" || zerosFrom >= 0 && at > zerosFrom); at-- {
		switch place := &out[at-1]; {
		case *place == ',' || *place == 'G':
			*place = ','
		case digits == "":
			*place = '0'
		default:
			*place, digits = digits[len(digits)-1], digits[:len(digits)-1]
		}
	}
	return string(out[at:]), strings.Repeat(" ", at)
}

func (p numberPattern) sign(style string, negative bool) string {
	switch {
	case negative:
		return "-"
	case style == "S":
		return "+"
	case p.compact:
		return ""
	}
	return " "
}
