package aggregate

import (
	"encoding/binary"
	"math"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/ways"
)

var (
	wayNumberSets    = ways.Taken("distinct: number sets")
	wayHashSets      = ways.Taken("distinct: hash sets")
	wayBothSets      = ways.Merged("distinct: number sets", "hash sets")
	wayOtherNumbered = ways.Merged("distinct: number sets", "another numbering")
)

// distinct is an aggregate of DISTINCT arguments: the exact set of values of each group.
//
// A value is a byte string: a text, the eight bytes of a 64-bit argument, or a tuple (appendTuple). Each group has two
// sets. A value is in the numberSet if the state's numbering has a number for it, and in the hashSet otherwise. The
// numbering is fixed before the first value is stored, so no value ever moves between the two and their counts add up.
type distinct struct {
	spec      Spec
	words     bool // the values are 64-bit words
	numbering numbering
	fixed     bool // the numbering is chosen

	groups      int
	numbers     []numberSet // by group; both grow on first use, since most states need only one
	others      []hashSet[uint64]
	numberSpace setSpace[uint32]
	otherSpace  setSpace[uint64]

	dirtyNumbers []*bucket[uint32] // from Pending until SettleCounts
	dirtyOthers  []*bucket[uint64]
	in           distinctInput
	value        []byte // scratch of each
}

// numbering maps some values one-to-one to 32-bit numbers: integers below 2^32, or the identifiers of one form. The
// zero numbering maps none.
type numbering struct {
	integers bool
	form     batch.Digits
}

// numberingFor guesses the form of a column from one text. Codes that end in a few digits rarely share their prefix.
func numberingFor(text []byte) numbering {
	if form := batch.DigitsOf(text); form.Width >= 4 {
		return numbering{form: form}
	}
	return numbering{}
}

// appendValue appends the value that a number stands for.
func (n *numbering) appendValue(dst []byte, x uint32) []byte {
	if n.integers {
		return binary.LittleEndian.AppendUint64(dst, uint64(x))
	}
	return n.form.Append(dst, x)
}

func newDistinct(s Spec) (State, []schema.Type) {
	d := &distinct{spec: s, in: newDistinctInput()}
	d.numberSpace.format, d.otherSpace.format = records32, textRecords
	class := s.Args[0].Class()
	switch {
	case len(s.Args) > 1 || class == schema.ClassInt128:
		d.fix(numbering{})
	case class != schema.ClassBytes:
		d.words, d.otherSpace.format = true, records64
		d.fix(numbering{integers: class == schema.ClassInt64 && s.Name == "count"})
	}
	return d, []schema.Type{schema.TypeBinary}
}

// fix chooses the numbering unless that has been done, and reports whether it is n.
func (d *distinct) fix(n numbering) bool {
	if !d.fixed {
		d.numbering, d.fixed = n, true
	}
	return d.numbering == n
}

// TakeNoNumbers is part of NumberTaker.
func (d *distinct) TakeNoNumbers() { d.numbering, d.fixed = numbering{}, true }

func (d *distinct) Grow(n int) { d.groups = max(d.groups, n) }

func (d *distinct) Bytes() int64 {
	sets := cap(d.numbers)*int(unsafe.Sizeof(numberSet{})) + cap(d.others)*int(unsafe.Sizeof(hashSet[uint64]{}))
	return int64(sets) + d.numberSpace.held.Load() + d.otherSpace.held.Load() + d.in.bytes()
}

func (d *distinct) numbersOf(g int32) *numberSet {
	if int(g) >= len(d.numbers) {
		d.numbers = grow(d.numbers, d.groups)
	}
	return &d.numbers[g]
}

func (d *distinct) othersOf(g int32) *hashSet[uint64] {
	if int(g) >= len(d.others) {
		d.others = grow(d.others, d.groups)
	}
	return &d.others[g]
}

// add adds a value to a group. Every other way of adding values is a shortcut with the same effect.
func (d *distinct) add(g int32, value []byte) {
	if d.words {
		d.addWord(g, binary.LittleEndian.Uint64(value))
		return
	}
	if !d.fixed {
		d.fix(numberingFor(value))
	}
	if form := &d.numbering.form; form.Width > 0 {
		if x, ok := form.Parse(value); ok {
			d.addNumber(g, x)
			return
		}
	}
	addText(d.othersOf(g), &d.otherSpace, value)
}

func (d *distinct) addWord(g int32, x uint64) {
	if d.numbering.integers && x <= math.MaxUint32 {
		d.addNumber(g, uint32(x))
		return
	}
	if s := d.othersOf(g); !s.tryAppend(x) {
		s.extend(&d.otherSpace, intern.HashNumber(x), 1)[0] = x
	}
}

func (d *distinct) addNumber(g int32, x uint32) {
	if s := d.numbersOf(g); !s.tryAppend(x) {
		s.add(&d.numberSpace, []uint32{x})
	}
}

// compact removes the duplicates of a group and returns how many values it has.
func (d *distinct) compact(g int32) (n int) {
	if int(g) < len(d.numbers) {
		n += d.numbers[g].compact(&d.numberSpace)
	}
	if int(g) < len(d.others) {
		n += d.others[g].compact(&d.otherSpace)
	}
	return n
}

// each calls f for the values of a group in part p of n, with duplicates unless the group is compacted. The part
// depends on the value alone, not on the numbering. Values are built in buf; the state is only read.
func (d *distinct) each(g int32, p, n int, buf *[]byte, f func(value []byte)) {
	if int(g) < len(d.numbers) {
		d.numbers[g].each(&d.numberSpace, func(x uint32) {
			*buf = d.numbering.appendValue((*buf)[:0], x)
			if n == 1 || partOf(intern.KeyOf(*buf).Hash(), n) == p {
				f(*buf)
			}
		})
	}
	d.eachOther(g, p, n, buf, f)
}

// eachOther is each for the values without a number.
func (d *distinct) eachOther(g int32, p, n int, buf *[]byte, f func(value []byte)) {
	if int(g) >= len(d.others) {
		return
	}
	for record, hash := range d.otherSpace.records(d.others[g].bucketsOfPart(p, n)) {
		switch {
		case partOf(hash, n) != p:
		case d.words:
			f(bytesOf(record))
		default:
			*buf = appendRecordText((*buf)[:0], record)
			f(*buf)
		}
	}
}

// Absorb takes over whole sets where both states have the same numbering, and adds value by value otherwise.
func (d *distinct) Absorb(other State, from, to []int32) error {
	o := other.(*distinct)
	if !o.fixed || len(from) == 0 {
		return nil
	}
	if !d.fix(o.numbering) {
		wayOtherNumbered.Hit()
		for i, g := range from {
			o.each(g, 0, 1, &d.value, func(value []byte) { d.add(to[i], value) })
		}
		return nil
	}
	for i, g := range from {
		if int(g) < len(o.numbers) {
			d.numbersOf(to[i]).absorb(&d.numberSpace, &o.numbers[g])
		}
		if int(g) < len(o.others) {
			d.othersOf(to[i]).absorb(&d.otherSpace, &o.others[g])
		}
	}
	return nil
}

// Shrink is part of Shrinker.
func (d *distinct) Shrink() {
	for g := range d.numbers {
		d.numbers[g].sparse.shrink(&d.numberSpace)
	}
	for g := range d.others {
		d.others[g].shrink(&d.otherSpace)
	}
}

// settleParts is the number of tasks that compact a state in parallel. No answer depends on them: whoever reads a
// group compacts it.
const settleParts = 32

// Pending is part of Settler.
func (d *distinct) Pending() int {
	d.dirtyNumbers, d.dirtyOthers = d.dirtyNumbers[:0], d.dirtyOthers[:0]
	for g := range d.numbers {
		d.dirtyNumbers = d.numbers[g].sparse.appendDirty(d.dirtyNumbers)
	}
	for g := range d.others {
		d.dirtyOthers = d.others[g].appendDirty(d.dirtyOthers)
	}
	if len(d.dirtyNumbers)+len(d.dirtyOthers) <= 2 {
		return 0
	}
	return settleParts
}

// SettlePart is part of Settler.
func (d *distinct) SettlePart(p int) {
	compactPart(&d.numberSpace, d.dirtyNumbers, p)
	compactPart(&d.otherSpace, d.dirtyOthers, p)
}

func compactPart[W word](sp *setSpace[W], dirty []*bucket[W], p int) {
	for _, b := range slicePart(dirty, p, settleParts) {
		b.compact(sp)
	}
}

// SettleCounts is part of Settler.
func (d *distinct) SettleCounts() { d.dirtyNumbers, d.dirtyOthers = nil, nil }

// Collapse is part of Splitter.
func (d *distinct) Collapse() (State, error) { return d.collapse(firstGroups(d.groups)) }

func (d *distinct) Result(out *batch.Builder, groups []int32) error {
	st, err := d.collapse(groups)
	if err != nil {
		return err
	}
	return st.Result(out, firstGroups(len(groups)))
}

// collapse returns the same aggregate without DISTINCT, whose group i has seen each value of groups[i] once.
func (d *distinct) collapse(groups []int32) (State, error) {
	wayNumberSets.HitIf(d.numbers != nil)
	wayHashSets.HitIf(d.others != nil)
	wayBothSets.HitIf(d.numbers != nil && d.others != nil)
	counts := make([]int64, len(groups))
	for i, g := range groups {
		counts[i] = int64(d.compact(g))
	}
	if d.spec.Name == "count" {
		return &count{n: counts}, nil
	}

	plain := d.spec
	plain.Distinct = false
	st, err := New(plain)
	if err != nil {
		return nil, err
	}
	st.Grow(len(groups))

	typ := d.spec.Args[0]
	column, of := batch.NewBuilder(typ, 0), []int32{}
	flush := func() {
		if err == nil {
			err = st.Update(&Rows{Len: len(of), Groups: of}, []*batch.Vector{column.Finish()})
		}
		column, of = batch.NewBuilder(typ, 0), of[:0]
	}
	for i, g := range groups {
		d.each(g, 0, 1, &d.value, func(value []byte) {
			appendArgument(column, typ, value)
			if of = append(of, int32(i)); len(of) == batch.MaxRows {
				flush()
			}
		})
	}
	flush()
	return st, err
}

// appendArgument turns a value of a single argument back into a row.
func appendArgument(out *batch.Builder, typ schema.Type, value []byte) {
	switch typ.Class() {
	case schema.ClassFloat64:
		out.Float64(keyFloat(int64(binary.LittleEndian.Uint64(value))))
	case schema.ClassInt64:
		out.Int64(int64(binary.LittleEndian.Uint64(value)))
	case schema.ClassInt128:
		x, _, _ := wideCodec{}.read(value)
		out.Int128(x)
	default:
		out.Bytes(value)
	}
}

func firstGroups(n int) []int32 {
	groups := make([]int32, n)
	for g := range groups {
		groups[g] = int32(g)
	}
	return groups
}
