package expr

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// numberStyle is how some of MySQL's locales write numbers.
type numberStyle struct {
	thousands, point string
	group            int // digits in a group above the first thousand
	locales          string
}

var numberStyles = []numberStyle{
	{",", ".", 3, "en_US en_GB en_AU en_CA en_NZ en_ZA en_PH es_MX es_US ja_JP zh_CN zh_TW zh_HK ko_KR he_IL th_TH"},
	{".", ",", 3, "de_DE de_BE de_LU es_ES es_AR es_CL es_CO da_DK nb_NO no_NO is_IS hu_HU ro_RO lt_LT uk_UA tr_TR"},
	{"", ",", 3, "de_AT fr_FR fr_BE fr_CA fr_CH fr_LU it_IT pt_BR pt_PT nl_NL nl_BE pl_PL hr_HR sl_SI el_GR"},
	{" ", ",", 3, "sv_SE sv_FI fi_FI cs_CZ sk_SK et_EE lv_LV ru_RU"},
	{"'", ".", 3, "de_CH"},
	{"'", ",", 3, "it_CH"},
	{",", ".", 2, "en_IN"},
}

func styleOf(locale string) (numberStyle, error) {
	for _, s := range numberStyles {
		for name := range strings.SplitSeq(s.locales, " ") {
			if strings.EqualFold(name, locale) {
				return s, nil
			}
		}
	}
	return numberStyle{}, errs.As(wrongArgument("the locale of FORMAT is unknown")).
		WithHint("write en_US for 1,234.5, de_DE for 1.234,5, fr_FR for 1234,5, sv_SE for 1 234,5 or de_CH for 1'234.5")
}

func (s numberStyle) append(dst, digits []byte) []byte {
	if digits[0] == '-' {
		dst, digits = append(dst, '-'), digits[1:]
	}

	whole, fraction, point := bytes.Cut(digits, []byte{'.'})
	for i, c := range whole {
		if left := len(whole) - i; i > 0 && left >= 3 && (left-3)%s.group == 0 {
			dst = append(dst, s.thousands...)
		}
		dst = append(dst, c)
	}

	if point {
		dst = append(dst, s.point...)
	}
	return append(dst, fraction...)
}

func bindFormat(f *function, args []Expr) (Expr, error) {
	if pattern, err := literalText(args[1]); err == nil && !isNumber(pattern) {
		// SQL Server's patterns agree with Java's, but one letter names a whole format there.
		if args[0].Type().IsTemporal() && len(args) == 2 && len(pattern) > 1 {
			return patternBinder{timefmt.Java}.bindWrite(f, args)
		}
		return nil, typeMismatch(args[1], "a number of digits")
	}
	if args[0].Type().IsTemporal() && args[1].Type().IsText() {
		return nil, typeMismatch(args[1], "a constant pattern")
	}

	if s, err := literalText(args[0]); err == nil && strings.ContainsAny(s, "%{") {
		return nil, errs.As(typeMismatch(args[0], "a number")).WithHint("write CONCAT('text', FORMAT(x, digits))")
	}

	x, err := toNumber(args[0])
	if err != nil {
		return nil, err
	}

	d, err := toInteger(args[1])
	if err != nil {
		return nil, err
	}

	operands := []Expr{x, d}
	if len(args) == 3 {
		locale, err := NewCall("ifnull", cast(args[2], schema.TypeVarchar), textConst("en_US"))
		if err != nil {
			return nil, err
		}
		operands = append(operands, locale)
	}
	return &Call{Name: f.Name, Operands: operands, Typ: schema.TypeVarchar}, nil
}

func formatRow(r *row) (err error) {
	style := numberStyles[0]
	if len(r.in) == 3 {
		if style, err = styleOf(string(r.text(2))); err != nil {
			return err
		}
	}

	d := int(max(0, min(r.i64(1), maxScale)))
	var digits []byte
	if r.typ(0).Kind == schema.Double {
		digits = strconv.AppendFloat(nil, doubleRounder(int64(d), false)(r.f64(0)), 'f', d, 64)
	} else {
		digits = fixedDigits(r.wide(0), int(r.typ(0).Scale), d)
	}
	r.extend(func(dst []byte) []byte { return style.append(dst, digits) })
	return nil
}

// fixedDigits writes a scaled integer with exactly d digits after the point.
func fixedDigits(w decimal.Int128, scale, d int) []byte {
	if d < scale {
		w, _ = w.Rescale(scale, d)
		return w.Append(nil, d)
	}
	out := w.Append(nil, scale)
	if scale == 0 && d > 0 {
		out = append(out, '.')
	}
	for range d - scale {
		out = append(out, '0')
	}
	return out
}
