package aggregate

import (
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// Definition describes one aggregate function to the binder and to the documentation.
type Definition struct {
	Name             string
	Aliases          []string
	Args             string // as documentation names them
	MinArgs, MaxArgs int    // value arguments, constants not counted; MaxArgs < 0 means any number
	Params           int    // constant arguments that follow the value arguments in SQL (PERCENTILE_CONT(x, 0.9))
	Distinct         bool   // DISTINCT is allowed
	Doc              string
	resolve          func(Spec) (Spec, error)
	state            func(Spec) (accum.State, []schema.Type)
}

// definitions returns the aggregate table, sorted by name. It is built on first use, since its functions refer to it.
func definitions() []Definition {
	table.once.Do(func() { table.list = listDefinitions() })
	return table.list
}

var table struct {
	once sync.Once
	list []Definition
}

func listDefinitions() []Definition {
	return []Definition{
		{
			Name: "any_value", Aliases: []string{"arbitrary"},
			Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveSame, state: newMinMax,
			Doc: "any non-NULL value of the group: the smallest, or with several calls those of one row",
		},
		{
			Name: "approx_count_distinct", Aliases: []string{"approx_distinct", "ndv"},
			Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveCount, state: newHyperLogLog,
			Doc: "estimated number of distinct values (HyperLogLog, 4096 registers, about 1.6 % error)",
		},
		{
			Name: "arg_max", Aliases: []string{"max_by", "argmax"},
			Args: "x, y", MinArgs: 2, MaxArgs: 2,
			resolve: resolveArgMinMax, state: newArgMinMax,
			Doc: "value of x in the row with the largest y, which may be a list (a, b); ignores NULLs in x and y",
		},
		{
			Name: "arg_min", Aliases: []string{"min_by", "argmin"},
			Args: "x, y", MinArgs: 2, MaxArgs: 2,
			resolve: resolveArgMinMax, state: newArgMinMax,
			Doc: "value of x in the row with the smallest y, which may be a list (a, b); ignores NULLs in x and y",
		},
		{
			Name: "avg", Aliases: []string{"mean"},
			Args: "x", MinArgs: 1, MaxArgs: 1, Distinct: true,
			resolve: resolveAvg, state: newAvg,
			Doc: "mean; for integers and decimals, a DECIMAL with four more fraction digits",
		},
		{
			Name: "bit_and", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveBits, state: newBits,
			Doc: "bitwise AND of all values, all ones for none",
		},
		{
			Name: "bit_or", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveBits, state: newBits,
			Doc: "bitwise OR of all values, 0 for none",
		},
		{
			Name: "bit_xor", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveBits, state: newBits,
			Doc: "bitwise XOR of all values, 0 for none",
		},
		{
			Name: "corr", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "correlation of two numbers, from -1 to 1; NULL where one of them is constant",
		},
		{
			Name: "count", Args: "x", MinArgs: 0, MaxArgs: -1, Distinct: true,
			resolve: resolveCount, state: newCount,
			Doc: "number of rows, of values that are not NULL, or of distinct combinations without NULL",
		},
		{
			Name: "covar_pop", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "population covariance",
		},
		{
			Name: "covar_samp", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "sample covariance, NULL for fewer than two rows",
		},
		{
			Name: "group_concat", Aliases: []string{"string_agg", "listagg"},
			Args: "x", MinArgs: 1, MaxArgs: -1, Distinct: true,
			resolve: resolveConcat, state: newConcat,
			Doc: "values joined by a separator; fails above 1 MiB rather than truncating",
		},
		{
			Name: "histogram", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveHistogram, state: newFrequencies,
			Doc: "count of each value, as a JSON object ordered by value",
		},
		{
			Name: "kurtosis", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveProducts, state: newProducts,
			Doc: "excess kurtosis, estimated from a sample; NULL for fewer than four values",
		},
		{
			Name: "mad", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveVariance, state: newFrequencies,
			Doc: "median of the absolute deviations from the median, without the factor 1.4826",
		},
		{
			Name: "max", Args: "x", MinArgs: 1, MaxArgs: 1, Distinct: true,
			resolve: resolveSame, state: newMinMax,
			Doc: "largest value",
		},
		{
			Name: "median", Args: "x", MinArgs: 1, MaxArgs: 1, Distinct: true,
			resolve: resolveMedian, state: newQuantile,
			Doc: "exact median, interpolated between the two middle values",
		},
		{
			Name: "min", Args: "x", MinArgs: 1, MaxArgs: 1, Distinct: true,
			resolve: resolveSame, state: newMinMax,
			Doc: "smallest value",
		},
		{
			Name: "mode", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveSame, state: newFrequencies,
			Doc: "most frequent value; the smallest on ties",
		},
		{
			Name:     "percentile_cont",
			Aliases:  []string{"quantile_cont", "quantile", "percentile", "approx_quantile", "approx_percentile"},
			Args:     "x, fraction",
			MinArgs:  1,
			MaxArgs:  1,
			Params:   1,
			Distinct: true,
			resolve:  resolvePercentile,
			state:    newQuantile,
			Doc:      "exact percentile, interpolated",
		},
		{
			Name: "percentile_disc", Aliases: []string{"quantile_disc"},
			Args: "x [, weight], fraction", MinArgs: 1, MaxArgs: 2, Params: 1, Distinct: true,
			resolve: resolvePercentile, state: newQuantile,
			Doc: "exact percentile: the first value whose cumulative distribution reaches the fraction. " +
				"A weight is at least 1, and counts to four decimals",
		},
		{
			Name: "product", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveVariance, state: newFrequencies,
			Doc: "product, as a DOUBLE that is rounded once; overflow is an error",
		},
		{
			Name: "regr_avgx", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "mean of x over the rows where neither is NULL",
		},
		{
			Name: "regr_avgy", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "mean of y over the rows where neither is NULL",
		},
		{
			Name: "regr_count", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "number of rows where neither is NULL",
		},
		{
			Name: "regr_intercept", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "y-intercept of the least-squares line through the points (x, y)",
		},
		{
			Name: "regr_r2", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "fraction of the variance of y that the least-squares line explains",
		},
		{
			Name: "regr_slope", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "slope of the least-squares line through the points (x, y)",
		},
		{
			Name: "regr_sxx", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "sum of the squared deviations of x",
		},
		{
			Name: "regr_sxy", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "sum of the products of the deviations of x and y",
		},
		{
			Name: "regr_syy", Args: "y, x", MinArgs: 2, MaxArgs: 2,
			resolve: resolveProducts, state: newProducts,
			Doc: "sum of the squared deviations of y",
		},
		{
			Name: "skewness", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveProducts, state: newProducts,
			Doc: "skewness, estimated from a sample; NULL for fewer than three values",
		},
		{
			Name: "stddev_pop", Aliases: []string{"std", "stddev"},
			Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveVariance, state: newVariance,
			Doc: "population standard deviation",
		},
		{
			Name: "stddev_samp", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveVariance, state: newVariance,
			Doc: "sample standard deviation, NULL for fewer than two values",
		},
		{
			Name: "sum", Args: "x", MinArgs: 1, MaxArgs: 1, Distinct: true,
			resolve: resolveSum, state: newSum,
			Doc: "exact sum; overflow is an error",
		},
		{
			Name: "var_pop", Aliases: []string{"variance"},
			Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveVariance, state: newVariance,
			Doc: "population variance",
		},
		{
			Name: "var_samp", Args: "x", MinArgs: 1, MaxArgs: 1,
			resolve: resolveVariance, state: newVariance,
			Doc: "sample variance, NULL for fewer than two values",
		},
	}
}

// Functions returns the aggregate table, sorted by name.
func Functions() []Definition { return slices.Clone(definitions()) }

// Lookup finds an aggregate by name or alias, in any case.
func Lookup(name string) (Definition, bool) {
	low := strings.ToLower(name)
	for _, d := range definitions() {
		if d.Name == low || slices.Contains(d.Aliases, low) {
			return d, true
		}
	}
	return Definition{}, false
}

// Resolve chooses the argument types that the caller must cast to and the result type. args are the types of the value
// arguments, followed by those of the sort keys, if any; params are the constants (fraction or separator);
// order has one element per sort key. MIN, MAX and ANY_VALUE drop DISTINCT, which cannot change them.
func Resolve(name string, args []schema.Type, distinct bool, params []schema.Value, order []bool) (Spec, error) {
	d, ok := Lookup(name)
	if !ok {
		return Spec{}, errs.New(errs.Meaning, "unknown-function", "there is no aggregate function %q", name)
	}

	values := len(args) - len(order)
	if values < d.MinArgs || d.MaxArgs >= 0 && values > d.MaxArgs {
		return Spec{}, badCall(d.Name, "takes %s, not %d", arity(d), values)
	}
	if distinct && (!d.Distinct || values == 0) {
		return Spec{}, badCall(d.Name, "does not take DISTINCT here")
	}
	if len(order) > 0 && !TakesOrder(d.Name) {
		return Spec{}, badCall(d.Name, "does not take ORDER BY")
	}

	if len(params) < d.Params {
		return Spec{}, badCall(d.Name, "needs a constant as its last argument")
	}

	s := Spec{
		Name:     d.Name,
		Args:     slices.Clone(args),
		Distinct: distinct,
		Params:   slices.Clone(params),
		Order:    slices.Clone(order),
	}
	return d.resolve(s)
}

// New returns an empty state.
func New(s Spec) (accum.State, error) {
	st, _, err := build(s)
	return st, err
}

// StateTypes returns the types of the columns that carry a partial state.
func StateTypes(s Spec) ([]schema.Type, error) {
	_, types, err := build(s)
	return types, err
}

func build(s Spec) (accum.State, []schema.Type, error) {
	d, ok := Lookup(s.Name)
	if !ok || d.Name != s.Name {
		return nil, nil, errs.New(errs.Invalid, "unknown-function", "aggregate %q is unknown to this node", s.Name)
	}

	checked, err := Resolve(s.Name, s.Args, s.Distinct, s.Params, s.Order)
	if err != nil {
		return nil, nil, err
	}
	if checked.Result != s.Result {
		return nil, nil, errs.New(errs.Invalid, "bad-aggregate", "aggregate %s: result type %s, expected %s",
			s.Name, s.Result, checked.Result)
	}
	if s.Distinct && s.Name != "group_concat" {
		st, types := newDistinct(s, d.state)
		return st, types, nil
	}
	st, types := d.state(s)
	return st, types, nil
}

func arity(d Definition) string {
	switch {
	case d.MaxArgs < 0:
		return "at least one argument"
	case d.MinArgs == 1 && d.MaxArgs == 1:
		return "one argument"
	}
	return "a different number of arguments"
}
