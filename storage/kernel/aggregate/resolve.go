package aggregate

import (
	"strings"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// avgDigits is how many fraction digits AVG, MEDIAN and PERCENTILE_CONT add to those of their argument (MySQL's
// div_precision_increment).
const avgDigits = 4

// sumDigits is how many digits SUM adds to the precision of a DECIMAL (MySQL 8).
const sumDigits = 22

// resolveCount takes any types.
func resolveCount(s Spec) (Spec, error) {
	s.Result = schema.TypeInt64
	return s, nil
}

// resolveSame returns the argument's own type.
func resolveSame(s Spec) (Spec, error) {
	s.Result = s.Args[0]
	s.Distinct = false
	return s, nil
}

func resolveHistogram(s Spec) (Spec, error) {
	s.Result = schema.TypeJSON
	return s, nil
}

// numeric gives the type in which a value takes part in arithmetic: text becomes DOUBLE as in MySQL, BOOLEAN an
// integer.
func numeric(name string, t schema.Type) (schema.Type, error) {
	switch {
	case t.IsNumeric():
		return t, nil
	case t.Kind == schema.Boolean, t.Kind == schema.Null:
		return schema.TypeInt64, nil
	case t.IsText():
		return schema.TypeDouble, nil
	}
	return t, badCall(name, "takes numbers, not %s", t)
}

func resolveSum(s Spec) (Spec, error) {
	t, err := numeric(s.Name, s.Args[0])
	if err != nil {
		return s, err
	}

	s.Args[0] = t
	switch {
	case t.Kind == schema.Double:
		s.Result = t
	case t.Kind == schema.Decimal:
		s.Result = schema.DecimalType(min(decimal.MaxDigits, int(t.Precision)+sumDigits), int(t.Scale))
	default:
		s.Result = schema.DecimalType(decimal.MaxDigits, 0)
	}
	return s, nil
}

// maxDigits returns the precision of an exact type.
func maxDigits(t schema.Type) int {
	switch t.Kind {
	case schema.Decimal:
		return int(t.Precision)
	case schema.Int8, schema.Uint8:
		return 3
	case schema.Int16, schema.Uint16:
		return 5
	case schema.Int32, schema.Uint32:
		return 10
	case schema.Uint64:
		return 20
	}
	return 19
}

// widened is the exact type with avgDigits more fraction digits, as far as 38 digits allow.
func widened(t schema.Type) schema.Type {
	if t.Kind == schema.Double || t.IsTemporal() {
		return t
	}
	return schema.DecimalType(min(decimal.MaxDigits, maxDigits(t)+avgDigits),
		min(decimal.MaxDigits, int(t.Scale)+avgDigits))
}

func resolveAvg(s Spec) (Spec, error) {
	t, err := numeric(s.Name, s.Args[0])
	s.Args[0], s.Result = t, widened(t)
	return s, err
}

func resolveVariance(s Spec) (Spec, error) {
	t, err := numeric(s.Name, s.Args[0])
	s.Args[0], s.Result = t, schema.TypeDouble
	return s, err
}

// resolveBits works on 64-bit patterns; other numbers are rounded to integers by the caller's cast, as in MySQL.
func resolveBits(s Spec) (Spec, error) {
	t, err := numeric(s.Name, s.Args[0])
	if err == nil && !t.IsInteger() {
		t = schema.TypeInt64
	}
	s.Args[0], s.Result = t, schema.TypeUint64
	return s, err
}

func resolveMedian(s Spec) (Spec, error) {
	t := s.Args[0]
	if t.Kind == schema.Timestamp || t.Kind == schema.Time {
		s.Result = t
		return s, nil
	}
	t, err := numeric(s.Name, t)
	s.Args[0], s.Result = t, widened(t)
	return s, err
}

// resolvePercentile checks the fraction: a constant from 0 to 1.
func resolvePercentile(s Spec) (Spec, error) {
	if _, _, ok := fraction(s.Params[0]); !ok {
		return s, badCall(s.Name, "needs a constant fraction from 0 to 1, not %s", s.Params[0])
	}
	s.Params = s.Params[:1]
	if s.Name == "percentile_cont" {
		return resolveMedian(s)
	}
	if HasWeight(s) {
		return resolveWeightedPercentile(s)
	}
	s.Result = s.Args[0]
	return s, nil
}

// resolveWeightedPercentile takes values of 64 bits, since only those can be counted. Whole weights stay exact.
func resolveWeightedPercentile(s Spec) (_ Spec, err error) {
	if s.Distinct {
		return s, badCall(s.Name, "does not take DISTINCT here")
	}

	value := s.Args[0]
	if !value.IsTemporal() {
		if value, err = numeric(s.Name, value); err != nil {
			return s, err
		}
	}
	if value.Class() == schema.ClassInt128 || value.Unrounded {
		value = schema.TypeDouble
	}

	weight, err := numeric(s.Name, s.Args[1])
	s.Args[0], s.Args[1], s.Result = value, schema.TypeDouble, value
	if weight.IsExact() && weight.Scale == 0 && !weight.Unrounded {
		s.Args[1] = schema.TypeInt64
	}
	return s, err
}

// fraction reads a constant from 0 to 1 as num/den. A DOUBLE is taken by its shortest decimal text, so that 0.9 means
// 9/10.
func fraction(v schema.Value) (num, den decimal.Int128, ok bool) {
	if v.Null || !v.Type.IsNumeric() {
		return num, den, false
	}
	num, scale, ok := decimal.Parse(v.AppendText(nil))
	if !ok || scale > 18 {
		return num, den, false
	}
	den = decimal.Pow10(scale)
	return num, den, num.Sign() >= 0 && num.Cmp(den) <= 0
}

// resolveConcat takes text: the values are concatenated per row (MySQL takes several) and sort keys keep their types.
func resolveConcat(s Spec) (Spec, error) {
	for i := range len(s.Args) - len(s.Order) {
		s.Args[i] = schema.TypeVarchar
	}

	switch {
	case len(s.Params) == 0:
		s.Params = []schema.Value{schema.TextValue(",")}
	case len(s.Params) == 3 && (s.Params[0].I < 0 || s.Params[1].I < 0 || s.Params[0].I+s.Params[1].I < 0):
		return s, badCall(s.Name, "needs a LIMIT that is not negative")
	case s.Params[len(s.Params)-1].Type.Kind != schema.Varchar || s.Params[len(s.Params)-1].Null:
		return s, badCall(s.Name, "needs a text constant as its SEPARATOR")
	}
	s.Result = schema.TypeVarchar
	return s, nil
}

func resolveArgMinMax(s Spec) (Spec, error) {
	s.Result = s.Args[0]
	return s, nil
}

func resolveProducts(s Spec) (Spec, error) {
	for i, t := range s.Args {
		if _, err := numeric(s.Name, t); err != nil {
			return s, err
		}
		s.Args[i] = schema.TypeDouble
	}
	if s.Result = schema.TypeDouble; s.Name == "regr_count" {
		s.Result = schema.TypeInt64
	}
	return s, nil
}

func badCall(name, format string, args ...any) error {
	e := errs.New(errs.Meaning, "bad-aggregate", format, args...)
	e.Detail = strings.ToUpper(name) + " " + e.Detail
	return e
}
