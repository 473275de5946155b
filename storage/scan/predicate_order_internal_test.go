package scan

import (
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// TestStepsKeepBarriers checks that a conjunct that is not plain never moves ahead of an earlier one.
func TestStepsKeepBarriers(t *testing.T) {
	col := func(i int) expr.Expr { return &expr.Column{Index: i, Name: "c", Typ: schema.TypeInt64} }
	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	num := func(i int64) expr.Expr { return &expr.Literal{Value: schema.IntValue(schema.TypeInt64, i)} }
	var filter []conjunct
	for _, e := range []expr.Expr{
		call("=", call("+", col(0), num(1)), num(2)), // row policy
		call("<", col(1), num(9)),                    // row policy
		call("=", call("*", col(2), col(2)), num(4)),
		call(">", col(1), num(3)),
		call("<", col(2), col(3)),
	} {
		filter = append(filter, conjunct{e, expr.Columns(e)})
	}

	var got [][]int
	for _, s := range newSteps(filter, Options{}) {
		got = append(got, s.conjuncts)
	}

	if want := [][]int{{1, 3}, {4}, {0}, {2}}; !slices.EqualFunc(got, want, slices.Equal[[]int]) {
		t.Errorf("steps %v, want %v", got, want)
	}
	if n := len(newSteps(filter, Options{NoFilterOrder: true})); n != len(filter) {
		t.Errorf("%d steps with the order switched off", n)
	}
}

// TestFilterOrderAdapts checks that cheap, selective steps move to the front and that fixed steps never move.
func TestFilterOrderAdapts(t *testing.T) {
	steps := []filterStep{{plain: true}, {plain: true}, {}, {}}
	o := newFilterOrder(steps)
	o.beginRowGroup()
	o.observe(0, 8000, 7900, 80*time.Microsecond)
	o.observe(1, 7900, 100, 8*time.Microsecond)
	o.observe(3, 100, 0, time.Microsecond)
	if o.sort(); !slices.Equal(o.steps, []int{1, 0, 2, 3}) {
		t.Errorf("order %v", o.steps)
	}

	for range 20 { // the data changes
		o.beginRowGroup()
		o.observe(1, 8000, 8000, 80*time.Microsecond)
		o.observe(0, 8000, 80, 8*time.Microsecond)
	}

	if o.sort(); !slices.Equal(o.steps, []int{0, 1, 2, 3}) {
		t.Errorf("order %v after the data changed", o.steps)
	}
}
