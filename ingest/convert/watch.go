package convert

import (
	"bytes"
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Watch infers types during a speculative load without a second pass over most cells.
//
// It publishes a summary of each field, such as "numbers with up to 3 digits before the point and 2 after". Converters
// compare cells with the summary as they parse them. If 12.5 and 7 are all a chunk holds, only their count is added to
// the evidence; 1234.5 or "pending" causes the field to be rescanned. Summaries only widen, so a stale one is safe.
type Watch struct {
	inference *Inference
	published atomic.Pointer[[]summary]
	current   []summary
}

// summary describes the cells that cannot change a field's evidence other than by their count.
type summary struct {
	present      classSet
	whole, scale int
	places       uint64
	precise      bool
	sieve        sieve

	// plain is classNumber, classISODate or classBoolean if the field holds only that class in its usual notation, and
	// otherwise classWord.
	plain             class
	point             byte
	proven, ambiguous bool     // point occurs as in 1.5, and as in 1.234
	tallying          classSet // the traits whose cells are still counted one by one
}

// NewWatch returns a watch that feeds an inference.
func NewWatch(n *Inference) *Watch {
	return &Watch{inference: n, current: make([]summary, len(n.evidence))}
}

// Observe adds the evidence of a converted chunk and reports whether a new kind of cell appeared. Chunks must come in
// file order, from one goroutine.
func (w *Watch) Observe(ch *csvscan.Chunk, r *Result) (changed bool) {
	n := w.inference
	var rows []rowRef
	for field := range n.evidence {
		e, s := &n.evidence[field], &w.current[field]
		if r.plainCells[field] == sieved {
			e.Sieved = true
			continue
		}
		// A converter reports a cached cell only once, so a field that is no longer plain is always rescanned.
		if count := r.plainCells[field]; count == 0 && s.present == 0 || count >= 0 && s.plain != classWord {
			e.Classes[s.plain].Count += count
			continue
		}

		if rows == nil {
			var malformed []Reject // already in r
			rows = n.check.rows(ch, len(n.evidence), &n.rules, &malformed)
		}
		n.observe(ch, rows, field)
		next := n.summarize(field)
		changed = changed || next != *s
		*s = next
	}

	if changed {
		snapshot := slices.Clone(w.current)
		w.published.Store(&snapshot)
	}
	return changed
}

func (n *Inference) summarize(field int) summary {
	e, rules := &n.evidence[field], &n.rules
	s := summary{
		present: e.present(),
		whole:   e.Whole,
		scale:   e.Scale[0],
		places:  e.Places,
		precise: e.Precise,
		sieve:   n.sieveOf(field),
		plain:   classWord,
		point:   rules.point(),
	}
	proven, ambiguous := traitPoint, traitPointOrGroup
	if s.point == ',' {
		proven, ambiguous = traitComma, traitCommaOrGroup
		s.scale = e.Scale[1]
	}
	s.proven, s.ambiguous = e.has(proven), e.has(ambiguous)
	if rules.Point == 0 && e.count(traitPoint) < exactTally {
		for _, c := range [...]class{traitInteger, traitPoint, traitPointOrGroup} {
			s.tallying.addIf(c, e.has(c) && e.count(c) < exactTally)
		}
	}

	const magnitude = 1<<traitInteger | 1<<traitNegative | 1<<traitBeyondInt64 | 1<<traitBeyondDouble |
		1<<traitFraction
	switch date, stamp := rules.formats(field); {
	case date != nil || stamp != nil: // a pattern may match plain digits
	case s.tallying != 0:
	case s.present&^(magnitude|1<<proven|1<<ambiguous) == 1<<classNumber:
		s.plain = classNumber
	case s.present&^(1<<traitTime) == 1<<classISODate:
		s.plain = classISODate
	case s.present == 1<<classBoolean:
		s.plain = classBoolean
	}
	return s
}

// covers reports whether a successfully parsed cell matches the summary.
func (s *summary) covers(cell []byte) bool {
	switch s.plain {
	case classNumber:
		number, digits := shapeOf(cell, s.point)
		return s.coversShape(number) && (s.present.has(traitFraction) || !number.hasFraction(digits))
	case classISODate:
		return len(cell) == dateBytes || s.present.has(traitTime)
	case classBoolean:
		return isBoolWord(cell)
	}
	return false
}

// coversFractions reports false if a field of numbers like 7.0 gets its first one like 7.5, which has the same shape.
func (s *summary) coversFractions(numbers *plainNumbers) bool {
	if s.proven && !s.present.has(traitFraction) {
		for i, number := range numbers.shapes {
			if number.hasFraction(numbers.digits[i]) {
				return false
			}
		}
	}
	return true
}

// coversShape reports whether all numbers of a shape match the summary, apart from coversFractions.
func (s *summary) coversShape(number shape) bool {
	whole, scale, zero := number.whole(), number.scale(), number&shapeZero != 0
	switch {
	case number == 0, number&shapeNegative != 0 && !s.present.has(traitNegative):
		return false
	case zero && whole > 1, !zero && whole > s.whole:
		return false
	case whole > exactDigits && (scale > 0 || !s.present.has(traitBeyondDouble)):
		return false
	case scale == 0:
		return s.present.has(traitInteger) && !s.tallying.has(traitInteger)
	case scale == 3 && whole <= 3 && !zero:
		return s.ambiguous && !s.tallying.has(traitPointOrGroup)
	case s.tallying.has(traitPoint), !zero && scale > maxWidenedScale && whole+scale > doubleDigits && !s.precise:
		return false
	}
	return s.proven && scale <= s.scale && s.places&placeBit(scale) != 0
}

// beginWatch gives each column the latest summary of its field, if the column's parser can vouch for such cells.
func (c *Converter) beginWatch() {
	published := c.watch.published.Load()
	for j, field := range c.plan.Fields {
		r := &c.readers[j]
		r.summary = nil
		if published == nil || field < 0 || r.form.Placeholders {
			continue
		}

		s, t := &(*published)[field], c.plan.Types[j]
		switch {
		case s.present == 0,
			s.plain == classNumber && t.IsNumeric(),
			s.plain == classISODate && t.IsTemporal() && !r.dates.hasPatterns(),
			s.plain == classBoolean && t.Kind == schema.Boolean:
			r.summary = s
		}
	}
}

// endWatch counts the cells of the fields that stayed within their summaries.
func (c *Converter) endWatch(r *Result, dropped bool) {
	r.plainCells = slices.Repeat([]int64{-1}, c.plan.Width)
	for j, v := range r.raw {
		s := c.readers[j].summary
		if s == nil {
			continue
		}
		nulls := r.Nulls[j]
		if dropped {
			nulls = countNulls(v)
		}
		if count := int64(v.Len) - nulls; count == 0 || s.present != 0 {
			r.plainCells[c.plan.Fields[j]] = count
		}
	}
}

// sieved stands in Result.plainCells for a field whose sieve passed the whole chunk.
const sieved = -2

// sieveFields applies the sieves here, where it runs in parallel and a dictionary spares most of the work.
func (c *Converter) sieveFields(ch *csvscan.Chunk, rows []rowRef, r *Result) {
	published := c.watch.published.Load()
	if published == nil {
		return
	}

	for field := range *published {
		s := (*published)[field].sieve
		if s == noSieve {
			continue
		}
		j, k := slices.Index(c.plan.Fields, field), newClassifier(&c.plan.Rules, field)
		known := j >= 0 && c.plan.Types[j] == schema.TypeVarchar && r.raw[j].Enc == batch.Dict && !c.readers[j].sawValue
		if !known {
			data, cells := c.check.column(ch, rows, field)
			known = k.passesAll(s, data, cells)
		}
		if known {
			r.plainCells[field] = sieved
		}
	}
}

func countNulls(v *batch.Vector) int64 {
	if v.Enc == batch.Const { // only NULL is ever constant
		return int64(v.Len)
	}
	return int64(bytes.Count(v.Valid, []byte{0}))
}

// Malformed returns the rejects that do not depend on types, as Inference.Observe does.
func (r *Result) Malformed() (out []Reject) {
	for _, x := range r.Rejects {
		if x.Column < 0 {
			out = append(out, x)
		}
	}
	return out
}
