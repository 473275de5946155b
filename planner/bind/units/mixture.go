package units

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// verb says how units may meet.
type verb string

const (
	aggregated verb = "aggregated"
	compared   verb = "compared"
	combined   verb = "combined" // or compared, with a value of another row
	grouped    verb = "grouped"
	returned   verb = "returned"
	listed     verb = "listed" // returned, but it is a figure of a group, or no later figure of it could be checked
)

func (v verb) leaves() bool { return v == returned || v == listed }

// mixture is a use of a value in which units may meet.
type mixture struct {
	origin
	partner origin // that it is combined with
	verb    verb
	by      role // test or name, if only the values of one meet

	standsForOthers bool // it is in a pairCover, so a tally of its own units does not excuse it

	at    *site
	tally *group // an aggregate that counts its units
}

// hasThreshold tells a comparison with a number from an order, which also compares.
func (m mixture) hasThreshold() bool {
	return m.verb == compared && m.at.within != nil || m.at.group != nil && m.at.group.hasThreshold
}

// anyHasThreshold reports whether the results of some mixtures are compared with a number, there or elsewhere.
func (c *checker) anyHasThreshold(some []mixture) bool {
	results := map[*results]bool{}
	for _, m := range some {
		results[m.of] = true
	}
	return slices.ContainsFunc(c.mixtures, func(m mixture) bool { return results[m.of] && m.hasThreshold() })
}

// A mixture is large, and costs mixtureSteps whenever it is settled. Pairs of values can be very many, so they also pay
// for their memory.
const mixtureSteps, pairSteps = 40, 800

// site is where a plan uses a value.
type site struct {
	node   logical.Node // nil for the output of the plan
	in     [][]origin   // of the columns that it reads
	value  expr.Expr
	within expr.Expr // the expression of the node that compares it
	isKey  bool      // it is equated with another column, by which a join may look it up

	labels []expr.Expr // values meet only in rows that agree in these
	group  *group      // or in its keys

	other      expr.Expr // the operand that it is combined with
	ifSameTest bool      // their units matter only if their tests agree

	// Once the rows of a comparison have been merged into groups, the answer can show it for each unit.
	merged bool
	apart  []origin // the keys that all those groups had
}

// meetsWithin returns the expressions in which rows agree if their values meet.
func (s *site) meetsWithin() []expr.Expr {
	switch {
	case s.group == nil:
		return s.labels
	case s.group.pooled:
		return s.group.labels
	}
	return s.group.keys
}

// hasIn reports whether a label of a value is among some origins.
func (o origin) hasIn(label role, known []origin) bool {
	return !o.rival && (slices.Contains(known, origin{role: label, of: o.of}) ||
		slices.Contains(known, origin{role: label, of: o.of, when: o.when}))
}

// hasUnitIn reports whether some origins determine the unit of a value.
func (o origin) hasUnitIn(known []origin) bool {
	if o.role == standardValue {
		return hasRole(known, standardUnit)
	}
	return !o.of.concealed && (o.hasIn(unit, known) || o.hasIn(code, known) || o.of.unitColumn() < 0)
}

// labelsIn returns the labels among some origins. No other role can settle a mixture.
func labelsIn(lists ...[]origin) []origin {
	var out originSet
	for _, list := range lists {
		for _, o := range list {
			if o.isLabel() {
				out.add(o)
			}
		}
	}
	return out.list
}

// settle returns the mixtures that remain if the rows agree in known. It overwrites list.
func settle(list []mixture, known []origin) []mixture {
	left := list[:0]
	for _, m := range list {
		if !m.settle(known) {
			left = append(left, m)
		}
	}
	return left
}

// settle reports whether m is safe if the rows agree in known. It notes the label by which they then meet.
func (m *mixture) settle(known []origin) (safe bool) {
	safe = m.hasUnitIn(known)
	if m.verb == combined { // whoever has named both units knows them
		return safe && m.partner.hasUnitIn(known)
	}

	if m.hasIn(test, known) || m.scale == perTest {
		m.by = test
	} else if m.hasIn(name, known) && m.by == none {
		m.by = name
	}
	// One local test practically always has one standard code.
	return safe || m.by == test && (m.role == standardValue || m.of.kind == standard)
}

// doubt records a mixture, unless it is safe in rows that agree in known.
func (c *checker) doubt(m mixture, known []origin) {
	if !m.settle(known) {
		c.mixtures = append(c.mixtures, m)
	}
}

// Check returns a doubt for each value that is aggregated, compared or grouped across units. Unless the output is
// Deferred, it also doubts a value that leaves with nothing to tell its units apart.
func Check(
	n logical.Node, output reported.Use, tables map[*schema.Table]Meaning, companions reported.Tables,
) (doubts []doubt.Doubt) {
	c := newChecker(tables)
	c.companions, c.budget = companions, companions.Budget()
	out := c.visit(n)
	c.checkComparisons(out)
	if c.feedsFigures = output == reported.Iterated || output == reported.Stored; output != reported.Deferred {
		c.checkColumns(nil, out)
	}
	for _, origins := range out.columns {
		markPooled(origins...)
		markShown(origins)
	}

	messages := map[wording]string{}
	messageOf := func(m mixture) string {
		if m.isConcealed() {
			return concealedMessage
		}
		if m.of != nil && c.borrowed[m.of.node] {
			return borrowedMessage
		}
		key := wording{m.role, m.verb, m.of}
		if messages[key] == "" {
			messages[key] = m.message()
		}
		return messages[key]
	}

	c.mixtures = slices.DeleteFunc(c.mixtures, func(m mixture) bool {
		return m.tally != nil && m.tally.shown || m.verb == returned && namesNothing(messageOf(m))
	})
	for _, how := range []verb{aggregated, compared, combined, grouped, listed, returned} {
		isRaised := map[string]bool{}
		for _, m := range c.mixtures {
			if m.verb != how || isRaised[messageOf(m)] {
				continue
			}
			d := doubt.Doubt{Code: doubt.MixedUnits, Message: messageOf(m), Minor: how != aggregated && how != compared}
			alike := func() []mixture {
				c.budget.Charge(len(c.mixtures))
				isOther := func(other mixture) bool { return other.verb != how || messageOf(other) != d.Message }
				return slices.DeleteFunc(slices.Clone(c.mixtures), isOther)
			}
			d.Minor = d.Minor || namesNothing(d.Message) // a dry run must not tell what the view computes
			if m.isConcealed() {
				d.Figure = &doubt.Figure{Tally: func() logical.Node { return nil }, IsAnonymous: true}
			} else if how != returned {
				d.Figure = c.figure(n, m.of, alike)
				d.Figure.HasThreshold = func() bool { return c.anyHasThreshold(alike()) }
			}
			d.Test = doubt.Deferred(func() doubt.Test { return c.test(n, alike()) })
			doubts, isRaised[d.Message] = append(doubts, d), true
		}
	}
	return doubts
}

// checkComparisons doubts those that the output of the plan does not show for each unit.
func (c *checker) checkComparisons(out rows) {
	if len(out.compared) == 0 {
		return
	}
	var columns originSet
	for _, origins := range out.columns {
		c.budget.Charge(len(origins))
		columns.add(origins...)
	}
	showsUnit, showsTest := hasRole(columns.list, byUnit), hasRole(columns.list, byTest)
	isShown := func(key origin) bool { // perhaps under a name that it has looked up
		return columns.contains(key) || key.isUnit() && showsUnit || key.isTest() && showsTest
	}

	var last *site // the mixtures of a site are adjacent
	var shown []origin
	c.mixtures = slices.Grow(c.mixtures, len(out.compared))
	for _, m := range out.compared {
		if m.at != last {
			c.budget.Charge(len(m.at.apart) * (1 + min(len(columns.list), maxUnhashed)/maxSearched))
			last, shown = m.at, filter(m.at.apart, isShown)
		}
		c.budget.Charge(1 + len(shown)/maxSearched)
		c.doubt(m, shown)
	}
}

// checkColumns checks the rows that a DISTINCT reads, or without a node, those that leave.
func (c *checker) checkColumns(n logical.Node, in rows) {
	known := labelsIn(in.fixed, labelsIn(in.columns...))
	columns := in.refs()
	labels := in.labelsAmong(columns)
	for i, origins := range in.columns {
		c.budget.Charge(len(origins) * (1 + len(known)/maxSearched))
		markPooled(origins...)
		at := &site{node: n, in: in.columns, value: columns[i], labels: labels}
		for _, o := range origins {
			if o.role == value && o.from != uniform {
				how := returned
				if o.from == checked || c.feedsFigures {
					how = listed
				}
				c.doubt(mixture{origin: o, verb: how, at: at}, known)
			}
		}
	}
}

// borrowedMessage names nothing, because the reader may know nothing of the view's tables.
const borrowedMessage = "results that come through a view with its owner's rights have several units; " +
	"group by the unit if the view has it, or ask its owner, who sees the details by running its query"

func namesNothing(message string) bool {
	return message == borrowedMessage || message == concealedMessage
}

// wording has all that the message of a mixture depends on.
type wording struct {
	role role
	verb verb
	of   *results
}

func (m mixture) message() string {
	keys := "GROUP BY"
	if m.verb == combined {
		keys = "the join, PARTITION BY or GROUP BY"
	}
	switch {
	case m.role == standardValue || m.of.kind == standard:
		if m.verb.leaves() {
			return "value_std has several units here, and nothing in the answer says which; " +
				"select unit_std or code_std as well, or choose one code in WHERE"
		}
		return "value_std is " + string(m.verb) + " across tests, whose standard units differ; " +
			"add code_std to " + keys + ", or choose one in WHERE"
	case m.of.kind == best && m.verb.leaves():
		return "value_best has several units here, and nothing in the answer says which; " +
			"select unit_best as well, or map the other units"
	case m.of.kind == best:
		return "value_best is " + string(m.verb) + " across units; add unit_best to " + keys +
			", or map the other units"
	}

	columns := m.of.table.Columns
	number, label := columns[m.of.Value].Name, columns[m.of.unitColumn()].Name
	noun, choice := "unit", "choose one unit in WHERE, or use "+measure.ValueColumn+" of the table's standard view"
	if m.of.Unit < 0 {
		noun = "test"
	}
	if m.of.Copied {
		choice = "or choose one " + noun + " in WHERE"
	}
	if m.verb.leaves() {
		return fmt.Sprintf("column %q has several %ss here, and nothing in the answer says which; "+
			"select %q as well, %s", number, noun, label, choice)
	}
	if m.verb == compared {
		return fmt.Sprintf("column %q is compared across %ss; give each %[2]s its own threshold or order, %[3]s",
			number, noun, choice)
	}
	return fmt.Sprintf("column %q is %s across %ss; add %q to %s, %s", number, m.verb, noun, label, keys, choice)
}
