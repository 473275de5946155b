package scan

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// MaxLookupKeys bounds the keys that a join passes to KeyFilter.SetValues.
const MaxLookupKeys = segment.MaxSubjectProbes

// maxBloomKeys bounds those that are looked up in the filters of row groups. With more, few would deny them all.
const maxBloomKeys = 64

// lookup lists the only values of a column that a wanted row can have.
type lookup struct {
	column int
	values []schema.Value // of the column's type, and not NULL
	ofJoin bool           // it also applies where all rows pass the predicate
}

// lookupsIn returns the lookups that a condition implies. For a = 1 AND b = 2 OR a = 3, that is a in (1, 3).
func lookupsIn(cond expr.Expr) (found []lookup) {
	switch x := cond.(type) {
	case *expr.In:
		if c, ok := x.Operand.(*expr.Column); ok && !x.Negate {
			return []lookup{{column: c.Index, values: x.List}}
		}
	case *expr.Call:
		for i := 0; i < 2 && (x.Name == "=" || x.Name == "<=>"); i++ {
			c, isColumn := x.Operands[i].(*expr.Column)
			l, isLiteral := x.Operands[1-i].(*expr.Literal)
			if isColumn && isLiteral && l.Value.Type == c.Typ && !l.Value.Null {
				return []lookup{{column: c.Index, values: []schema.Value{l.Value}}}
			}
		}
	case *expr.Logic:
		if x.Op == expr.Or {
			return commonLookups(x.Operands)
		}
		for i := 0; x.Op == expr.And && i < len(x.Operands); i++ {
			found = append(found, lookupsIn(x.Operands[i])...)
		}
	}
	return found
}

// commonLookups unites the values of each column that all alternatives look up.
func commonLookups(alternatives []expr.Expr) (common []lookup) {
	for _, l := range lookupsIn(alternatives[0]) {
		common = append(common, lookup{column: l.column, values: slices.Clone(l.values)})
	}
	for _, e := range alternatives[1:] {
		others, kept := lookupsIn(e), common[:0]
		for _, l := range common {
			if i := slices.IndexFunc(others, func(o lookup) bool { return o.column == l.column }); i >= 0 {
				kept = append(kept, lookup{column: l.column, values: append(l.values, others[i].values...)})
			}
		}
		common = kept
	}
	return common
}

// pruneByBlooms drops the row groups whose bloom filters rule out a lookup of the predicate or of a join.
func (s *tableScan) pruneByBlooms(
	ctx context.Context, f *segmentFile, units []*workUnit, counts *counters,
) (_ []*workUnit, err error) {
	if s.opt.NoPruning || len(units) == 0 {
		return units, nil
	}
	lookups := s.lookupsFor(f, units)
	for _, l := range lookups {
		if may, err := s.mayHoldSubjects(ctx, f, l); !may || err != nil {
			return nil, err
		}
	}
	lookups = slices.DeleteFunc(lookups, func(l lookup) bool { return l.ofJoin && len(l.values) > maxBloomKeys })
	if len(lookups) == 0 {
		return units, nil
	}

	view := f.ReadAhead(ctx)
	defer view.Stop()
	if f.IsRemote() { // one round trip for all costs less than the bytes that the first may spare the others
		for _, l := range lookups {
			s.startBlooms(view, l, units)
		}
	}
	for i := 0; i < len(lookups) && err == nil; i++ {
		s.startBlooms(view, lookups[i], units)
		units, err = s.pruneByBloom(view, lookups[i], units, counts)
	}
	return units, err
}

// lookupsFor returns the lookups that the filters of some row groups of a segment can answer.
func (s *tableScan) lookupsFor(f *segmentFile, units []*workUnit) []lookup {
	lookups := slices.Clone(s.lookups)
	mayFail := func(u *workUnit) bool { return !s.hidesNoError(s.unitBounds(u)) }
	for _, k := range s.req.Keys {
		if values := k.values.Load(); values != nil && !slices.ContainsFunc(units, mayFail) {
			lookups = append(lookups, lookup{column: k.Column, values: *values, ofJoin: true})
		}
	}
	return slices.DeleteFunc(lookups, func(l lookup) bool {
		spec := s.columns[l.column]
		column := f.Column(spec.id)
		return column < 0 || f.Columns()[column].Type != spec.typ || spec.id == schema.VirtualDeliveryID
	})
}

func (s *tableScan) mayHoldSubjects(ctx context.Context, f *segmentFile, l lookup) (bool, error) {
	if !f.FiltersSubjects(s.columns[l.column].id) || len(l.values) > segment.MaxSubjectProbes {
		return true, nil
	}
	probes := make([]uint64, len(l.values))
	for i, v := range l.values {
		probes[i] = segment.ProbeOf(v)
	}
	return f.MayHoldSubjects(ctx, probes)
}

func (s *tableScan) startBlooms(view *segment.ReadAhead, l lookup, units []*workUnit) {
	var groups []int
	for _, u := range units {
		if (l.ofJoin || !u.allMatch) && !s.opt.NoReadAhead {
			groups = append(groups, u.group)
		}
	}
	view.StartBloomFilters(groups, view.Column(s.columns[l.column].id))
}

func (s *tableScan) pruneByBloom(
	view *segment.ReadAhead, l lookup, units []*workUnit, counts *counters,
) ([]*workUnit, error) {
	column := view.Column(s.columns[l.column].id)
	var r segment.ChunkReader
	kept := units[:0]
	for _, u := range units {
		may := !l.ofJoin && u.allMatch
		if !may {
			var err error
			r.Reset(&view.File, u.group, column)
			if may, err = r.MayContain(l.values); err != nil {
				return nil, err
			}
			counts.bytes.Add(r.TakeBytesRead())
		}
		if wayBloom.HitIf(!may); may {
			kept = append(kept, u)
		}
	}
	return kept, nil
}
