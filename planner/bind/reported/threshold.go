package reported

import (
	"math"
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// KeepThresholds prepares a bound call of a function for ReadSigns, if it compares a value with constants that binding
// has rounded or hidden. It returns any other call as it is.
func KeepThresholds(name string, args []expr.Expr, call expr.Expr) expr.Expr {
	switch name {
	case "<", "<=", ">", ">=":
		return markRounded(call, args)
	case "between", "interval":
		return expr.MapArgs(call, func(e expr.Expr) expr.Expr { return markRounded(e, args) })
	case "width_bucket":
		return withOuterBuckets(call, args)
	}
	return call
}

// markRounded marks a comparison whose constant has lost digits. For whole numbers, v > 60.5 is bound as v > 60, but a
// result of >60 leaves it open. No limit can equal such a threshold, so the bare numbers decide all that the signs do.
func markRounded(e expr.Expr, given []expr.Expr) expr.Expr {
	if !isCall(e, ">", "<=") || isConstant(e) {
		return e
	}
	value, threshold := e.Args()[0], e.Args()[1]
	becomesThreshold := func(arg expr.Expr) bool {
		if _, ok := arg.(*expr.Literal); !ok {
			return false
		}
		atLeast, err := expr.NewCall(">=", value, arg)
		return err == nil && isCall(atLeast, ">") && expr.Equal(atLeast.Args()[1], threshold)
	}
	if slices.ContainsFunc(given, becomesThreshold) {
		return predicate(bareMarker, e)
	}
	return e
}

// withOuterBuckets finds the buckets of WIDTH_BUCKET that can hold a limit by comparisons. Those are the two that have
// no end, and a first one that begins at 0.
func withOuterBuckets(call expr.Expr, args []expr.Expr) expr.Expr {
	value := args[0]
	low, hasLow := constantNumber(args[1])
	high, hasHigh := constantNumber(args[2])
	count, hasCount := constantNumber(args[3])
	ascends := hasLow && hasHigh && low < high
	isValidCount := hasCount && count >= 1 && count == float64(int32(count))
	if !ascends || !isValidCount || !value.Type().IsNumeric() || expr.Size(value, maxSignedNodes) >= maxSignedNodes {
		return call
	}

	var b builder
	whens := []expr.Expr{
		markRounded(b.call("<", value, args[1]), args[1:2]),
		markRounded(b.call(">=", value, args[2]), args[2:3]),
	}
	thens := []expr.Expr{literal.Int(0), literal.Int(int64(count) + 1)}
	if millionths := math.Floor(high/count*1e6 + 1e-6); low == 0 && millionths < 1e15 {
		end := &expr.Literal{Value: schema.IntValue(schema.DecimalType(15, 6), int64(millionths))}
		whens = append(whens, markRounded(b.call("<", value, end), []expr.Expr{end}))
		thens = append(thens, literal.Int(1))
	}
	if b.err != nil || isConstant(value) {
		return call
	}
	return &expr.Case{Whens: whens, Thens: thens, Else: call, Typ: call.Type()}
}
