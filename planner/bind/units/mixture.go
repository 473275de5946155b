package units

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// mixture is a use of a value in which units may meet.
type mixture struct {
	origin
	verb   string
	byTest bool // only those of one test meet
}

// settle returns the mixtures that remain if the rows agree in known.
func settle(list []mixture, known []origin) (left []mixture) {
	for _, m := range list {
		m.byTest = m.byTest || slices.Contains(known, origin{role: test, scan: m.scan})
		safe := slices.Contains(known, origin{role: unit, scan: m.scan})
		if m.role == standardValue { // one local test practically always has one standard code
			safe = m.byTest || slices.Contains(known, origin{role: standardUnit})
		}
		if m.role == bestValue {
			safe = slices.Contains(known, origin{role: bestUnit, scan: m.scan})
		}
		if !safe && !slices.Contains(left, m) {
			left = append(left, m)
		}
	}
	return left
}

// Check returns a doubt for each value that is aggregated or compared across units.
func Check(n logical.Node, tables map[*schema.Table]Meaning) (doubts []doubt.Doubt) {
	c := &checker{tables: tables}
	compared := c.visit(n).compared

	groups := map[string][]mixture{}
	for _, m := range append(c.mixtures, compared...) {
		if message := m.message(tables[m.scan.Table].Columns); message != "" {
			groups[message] = append(groups[message], m)
		}
	}
	for _, message := range slices.Sorted(maps.Keys(groups)) {
		d := doubt.Doubt{Code: "mixed-units", Message: message}
		switch groups[message][0].role {
		case value:
			c.addProbe(&d, n, groups[message])
		case bestValue:
			addBestProbe(&d, n, groups[message])
		default:
			addStandardProbe(&d, n)
		}
		doubts = append(doubts, d)
	}
	return doubts
}

func (m mixture) message(columns measure.Columns) string {
	switch {
	case m.role == standardValue:
		return "value_std is " + m.verb + " across tests, whose standard units differ; " +
			"add code_std to GROUP BY, or choose one in WHERE"
	case m.role == bestValue:
		return "value_best is " + m.verb + " across units; add unit_best to GROUP BY, or map the other units"
	case columns.Unit == "":
		return ""
	}
	return fmt.Sprintf("column %q is %s across units; add %q to GROUP BY, choose one unit in WHERE, "+
		"or use value_std of the table's standard view", columns.Value, m.verb, columns.Unit)
}

// addProbe looks for a second unit among the rows of some mixtures.
func (c *checker) addProbe(d *doubt.Doubt, root logical.Node, list []mixture) {
	t := list[0].scan.Table
	meaning := c.tables[t]
	number, carried := t.Column(meaning.Columns.Value), []int{t.Column(meaning.Columns.Unit)}
	if slices.ContainsFunc(list, func(m mixture) bool { return m.scan.Table != t }) {
		return
	}
	if !meaning.MaskedTest && !slices.ContainsFunc(list, func(m mixture) bool { return !m.byTest }) {
		carried = append(carried, t.Column(meaning.Columns.Test))
	}

	countUnits(d, len(carried), doubt.Follow(root, func(n logical.Node) *doubt.Rows {
		if !slices.ContainsFunc(list, func(m mixture) bool { return doubt.Shows(n, m.scan) }) {
			return nil
		}
		return doubt.NewRows(t, doubt.Where(n, "is not null", number), []int{number}, carried...)
	}))
}

// addStandardProbe looks for a second standard code.
func addStandardProbe(d *doubt.Doubt, root logical.Node) {
	countUnits(d, 1, followViews(root, func(v standardView) *doubt.Rows {
		return doubt.NewRows(v.table, doubt.Where(v.Project, "is not null", v.code), v.numbers, v.code)
	}))
}

// countUnits asks whether all the rows together have two values of their first carried column, with the same others.
func countUnits(d *doubt.Doubt, carried int, ways []*doubt.Rows) {
	d.AddStage(ways, func(n logical.Node) logical.Node {
		return logical.SelectColumns(n, logical.Ordinals(len(n.Fields())-carried, carried))
	})
	for i, probes := range d.Stages {
		all := probes[0]
		if len(probes) > 1 {
			all = &logical.Union{Branches: probes}
		}
		several := doubt.MoreThan(1, &logical.Distinct{Input: all}, logical.Ordinals(1, carried-1)...)
		d.Stages[i] = []logical.Node{several}
	}
}
