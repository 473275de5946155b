package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// hasFewValues estimates whether some columns of a fragment.ReusableScan's rows have at most limit combinations in one
// delivery. Columns that identify patients never do.
func (b *builder) hasFewValues(in fragment.Node, columns []int, limit float64) bool {
	scan := drivingLeaf(in).(*fragment.Scan)
	t, chosen := scan.Table, chosenColumns(scan)
	var varying []uint32
	for _, ordinal := range scannedBehind(in, columns) {
		id := scan.Columns[ordinal]
		if id >= schema.VirtualSourceID {
			continue
		}
		if t.Identifies(id) {
			return false
		}
		if !slices.Contains(chosen, ordinal) {
			varying = append(varying, id)
		}
	}

	tests := b.testColumnsOf(t)
	isTest := func(ordinal int) bool { return scan.Columns[ordinal] == tests.test }
	if slices.Contains(varying, tests.test) || slices.ContainsFunc(chosen, isTest) {
		varying = slices.DeleteFunc(varying, tests.followsTest)
	}
	if limit >= maxReusedGroups && slices.Equal(varying, []uint32{tests.test}) {
		return true // no hospital has that many tests, although the local codes of all may add up to more
	}
	return float64(b.snap.Totals(t.ID).Rows) <= limit*b.rowsPerCombination(t, varying, dependentColumns)
}

// scannedBehind returns the ordinals of the scan's columns from which some columns of n get their variety.
func scannedBehind(n fragment.Node, columns []int) []int {
	columns = slices.Compact(slices.Sorted(slices.Values(columns)))
	switch n := n.(type) {
	case *fragment.Scan:
		return columns
	case *fragment.Project:
		var read []int
		for _, column := range columns {
			if !isCalendarPeriod(n.Exprs[column]) {
				read = append(read, expr.Columns(n.Exprs[column])...)
			}
		}
		columns = read
	case *fragment.HashJoin: // its build side is one row
		width := len(n.Probe.Fields())
		columns = slices.DeleteFunc(columns, func(column int) bool { return column >= width })
	}
	return scannedBehind(n.Inputs()[0], columns)
}

// isCalendarPeriod recognizes the usual spellings of the day, month or year of a time.
func isCalendarPeriod(e expr.Expr) bool {
	switch e := e.(type) {
	case *expr.Cast:
		return e.To.Kind == schema.Date
	case *expr.Call:
		if e.Name != "date_format" {
			return slices.Contains([]string{"date", "yearweek", "month", "quarter", "year"}, e.Name)
		}
		format, isConstant := e.Operands[1].(*expr.Literal)
		return isConstant && slices.Contains([]string{"%Y", "%Y-%m", "%Y-%m-01", "%Y-%m-%d"}, format.Value.S)
	}
	return false
}

// chosenColumns returns the ordinals of the stored columns that a scan's predicate limits to listed values.
func chosenColumns(scan *fragment.Scan) (chosen []int) {
	if scan.Filter == nil {
		return nil
	}
	for _, conjunct := range expr.Conjuncts(scan.Filter) {
		var lists bool
		switch e := conjunct.(type) {
		case *expr.In:
			lists = !e.Negate
		case *expr.Call:
			lists = e.Name == "=" && slices.ContainsFunc(e.Operands, isLiteral)
		}
		for _, operand := range conjunct.Args() {
			c, isColumn := operand.(*expr.Column)
			if lists && isColumn && scan.Columns[c.Index] < schema.VirtualSourceID {
				chosen = append(chosen, c.Index)
			}
		}
	}
	return chosen
}
