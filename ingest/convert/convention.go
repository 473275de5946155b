package convert

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// choice is a decimal separator or a date order, with its justification. A zero value means undecided.
type choice[T comparable] struct {
	value   T
	line    int64
	why     string // a clause that follows "was read with ..., "
	assumed bool
	doubt   string // why the sender must be asked; a phrase that follows the column's name
}

func provenBy[T comparable](value T, line int64) choice[T] {
	return choice[T]{value: value, line: line, why: fmt.Sprintf("which its cells prove (line %d)", line)}
}

func recorded[T comparable](value T, t *Target) choice[T] {
	if t.Unconfirmed {
		return choice[T]{value: value, why: "as in this source's previous delivery", assumed: true}
	}
	return choice[T]{value: value, why: "as this source's record says", assumed: true}
}

const changedHabit = "proves no notation, and the other columns are no longer written as the source's record says"

// handful is the most cells that one slip of the finger, repeated, accounts for.
const handful = 3

// few reports whether some cells are typing errors if they disagree with the rest: 1 against 3, 3 against 15, or 5 %.
func few(cells, rest int64) bool {
	return cells == 1 && rest >= 3 || cells <= handful && 5*cells <= rest || 20*cells <= rest
}

// lone reports whether some cells are too few to speak for the rest, even if nothing contradicts them.
func lone(cells, rest int64) bool { return cells <= handful && 15*cells <= rest }

// proof is what the cells of one column say about a convention that has two values.
type proof[T comparable] struct {
	value      T     // that with more witnesses; zero if there are none
	Occurrence       // of those
	twoWay     int64 // cells that fit both

	weak         bool // the witnesses are few beside those
	contradicted bool // the other value has witnesses too
	conflict     bool // and more than a few
}

func weigh[T comparable](a T, forA Occurrence, b T, forB Occurrence, twoWay int64) proof[T] {
	switch {
	case forB.Count > forA.Count:
		return weigh(b, forB, a, forA, twoWay)
	case forA.Count == 0:
		return proof[T]{twoWay: twoWay}
	}
	return proof[T]{
		value: a, Occurrence: forA, twoWay: twoWay,
		weak:         forA.Count < exactTally && few(forA.Count, twoWay),
		contradicted: forB.Count > 0,
		conflict:     !few(forB.Count, forA.Count),
	}
}

func (p proof[T]) minority() string {
	return fmt.Sprintf("can be read in two ways, and only %s (line %d) would decide for all",
		plural.Count(p.Count, "cell"), p.Line)
}

// vote collects what the columns of a file prove about one convention.
type vote[T comparable] struct {
	ballots map[T][]ballot[T] // the two strongest for each value, so that one remains without a column's own
}

// ballot is what one column proves.
type ballot[T comparable] struct {
	choice[T]
	field     int
	witnesses int64
	changed   bool // against its record
	split     bool // it is no column's: they disagree
}

func (v *vote[T]) add(p proof[T], record T, field int, column string, cells int64) {
	var none T
	changed := record != none && record != p.value
	if p.value == none || p.conflict || p.weak && record != p.value || changed && few(p.Count, cells) {
		return
	}
	if v.ballots == nil {
		v.ballots = map[T][]ballot[T]{}
	}
	why := fmt.Sprintf("which column %q proves (line %d)", column, p.Line)
	all := append(slices.Clone(v.ballots[p.value]), ballot[T]{
		choice: choice[T]{value: p.value, line: p.Line, why: why, assumed: true},
		field:  field, witnesses: min(p.Count, handful+1), changed: changed,
	})
	slices.SortStableFunc(all, func(a, b ballot[T]) int { return cmp.Compare(b.witnesses, a.witnesses) })
	v.ballots[p.value] = all[:min(len(all), 2)]
}

// without returns what the other columns agree on.
func (v *vote[T]) without(field int) (agreed ballot[T]) {
	for _, all := range v.ballots {
		i := slices.IndexFunc(all, func(b ballot[T]) bool { return b.field != field })
		switch {
		case i < 0:
		case agreed.witnesses > 0:
			return ballot[T]{split: true}
		default:
			agreed = all[i]
		}
	}
	return agreed
}

// conventions holds what a file shows as a whole.
type conventions struct {
	point       vote[byte]
	order       vote[dateOrder]
	layoutOrder [len(dateLayouts)]vote[dateOrder]

	separated   []int // the fields whose numbers have a point or a comma
	bareNumbers bool  // some numbers have no quotes
}

// conventions polls the fields that hold mostly numbers or dates. 1,2 in a text column is a list, and proves nothing.
func (n *Inference) conventions(targets []Target) *conventions {
	c := &conventions{}
	for field := range n.evidence {
		e, t := &n.evidence[field], &targets[field]
		half := e.except(classNullWord, classMissing).Count / 2
		isText := t.Type == schema.TypeVarchar || e.has(classCode) || e.has(traitZeroPadded) || e.hasIdentifiers(t.Name)
		if !isText && e.hasFractions() {
			c.separated = append(c.separated, field)
		}

		switch {
		case e.Sieved && e.mostlyWords():
		case e.count(classNumber) > half && !isText:
			c.point.add(e.pointProof(), t.Prior.Point, field, t.Name, e.count(classNumber))
			c.bareNumbers = c.bareNumbers || e.Bare
		case e.count(classLocalDate) > half:
			layout := e.mainLayout()
			p := e.orderProof(layout)
			c.order.add(p, t.priorOrder(layout), field, t.Name, e.dates().Count)
			c.layoutOrder[layout].add(p, t.priorOrder(layout), field, t.Name, e.dates().Count)
		}
	}
	return c
}

// priorOrder returns the recorded order. 17.01.2025 says nothing of 02/03/2025, which another program has written.
func (t *Target) priorOrder(layout int) dateOrder {
	pattern := cmp.Or(t.Prior.Date, t.Prior.Stamp)
	order := orderOf(pattern)
	const separatorAt = len("%d")
	if order == eitherOrder || dateLayouts[layout][order] == nil ||
		dateLayouts[layout][order].Format()[separatorAt] != pattern.Format()[separatorAt] {
		return eitherOrder
	}
	return order
}
