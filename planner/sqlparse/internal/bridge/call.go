package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// visitCall handles the call whose parenthesis opens at token i.
func (r *exprRewriter) visitCall(i int) error {
	fn := i - 1
	r.rewriteVendorCall(i)
	switch r.in.wordAt(fn) {
	case "EXTRACT":
		return r.rewriteExtract(fn)
	case "DATE_ADD":
		if unit := strings.ToUpper(strings.TrimSuffix(r.src.Tokens[min(i+1, len(r.src.Tokens)-1)].Value,
			"s")); r.in.typeAt(i+1) == vt.STRING && r.in.typeAt(i+2) == ',' && isUnit(unit) {
			r.out.replace(fn, "TIMESTAMPADD") // Trino's date_add('day', 1, x)
			r.out.replace(i+1, unit)
			r.cur.next = i + 2
		}
	}
	return nil
}

// visitDistinct handles DISTINCT and ALL, which the grammar accepts in only a few aggregates.
func (r *exprRewriter) visitDistinct(i int) error {
	sc := r.cur.top()
	r.cur.continueChain(i) // as in x > ALL (SELECT ...)
	if sc.function < 0 || r.in.typeAt(i-1) != '(' || sc.clause != "" {
		return nil
	}
	if r.in.words[i] == "ALL" {
		r.out.drop(i, i)
		return nil
	}

	switch r.in.typeAt(sc.function) {
	case vt.COUNT, vt.SUM, vt.AVG, vt.MIN, vt.MAX, vt.GROUP_CONCAT:
		return nil
	}

	r.out.replace(sc.function, "`"+strings.ToLower(r.in.words[sc.function])+"`")
	r.out.replace(i, "`sql:distinct`,")
	sc.hasMarker = true
	return nil
}
