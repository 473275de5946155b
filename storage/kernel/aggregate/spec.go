package aggregate

import "github.com/assaydb/assay/storage/schema"

// Spec is one resolved aggregate call. Fragments carry it, and New builds states from it.
type Spec struct {
	Name     string        // lower case, as in the aggregate table: "count", "sum", "median", ...
	Args     []schema.Type // argument types after coercion; empty for COUNT(*)
	Distinct bool
	Params   []schema.Value // constants: the fraction of PERCENTILE_CONT, the separator of GROUP_CONCAT
	Order    []bool         // the trailing len(Order) arguments are sort keys, true = descending; see TakesOrder
	Result   schema.Type

	// OrderImplied marks an Order that the statement did not ask for, as in ARRAY_AGG(x). Only the planner reads it.
	OrderImplied bool

	// These switch optimizations off. They change no result, and are not sent to other nodes.
	NoEstimates bool // finish statistics with big integers alone, and select among wide decimals in 128 bits
	NoSizeBands bool // see sizeBands
	KeepRepeats bool // let DISTINCT hash every row, even if it equals the one before
}

// TakesOrder reports whether an aggregate accepts sort keys. In ARG_MIN and ARG_MAX they decide among rows with equal
// y, of which the first is taken.
func TakesOrder(name string) bool {
	return name == "group_concat" || name == "arg_min" || name == "arg_max"
}

// Infallible reports whether the function has a result for any group, such as a count, or a sum that cannot overflow.
func (s *Spec) Infallible() bool {
	switch s.Name {
	case "count", "min", "max", "any_value", "arg_min", "arg_max", "approx_count_distinct", "mode",
		"stddev_pop", "stddev_samp", "var_pop", "var_samp", "corr", "covar_pop", "covar_samp":
		return true
	case "percentile_disc":
		return !HasWeight(*s)
	case "median", "percentile_cont":
		return s.Args[0].Class() != schema.ClassInt128
	case "sum", "avg": // of 64-bit numbers, they always fit the widest decimal
		return s.Args[0].Class() == schema.ClassInt64
	}
	return false
}

// KeepsValues reports whether the state of a small group lists about all of its values.
func (s *Spec) KeepsValues() bool {
	switch s.Name {
	case "median", "percentile_cont", "percentile_disc", "mode", "group_concat":
		return true
	}
	return s.Distinct
}
