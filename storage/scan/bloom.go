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
	if s.opt.NoPruning {
		return units, nil
	}
	for i := 0; i < len(s.lookups) && err == nil; i++ {
		units, err = s.pruneByBloom(ctx, f, s.lookups[i], units, counts)
	}
	mayFail := func(u *workUnit) bool { return !s.hidesNoError(s.unitBounds(u)) }
	for _, k := range s.req.Keys {
		if values := k.values.Load(); values != nil && err == nil && !slices.ContainsFunc(units, mayFail) {
			units, err = s.pruneByBloom(ctx, f, lookup{column: k.Column, values: *values, ofJoin: true}, units, counts)
		}
	}
	return units, err
}

func (s *tableScan) pruneByBloom(
	ctx context.Context, f *segmentFile, l lookup, units []*workUnit, counts *counters,
) ([]*workUnit, error) {
	spec := s.columns[l.column]
	column := f.Column(spec.id)
	if column < 0 || f.Columns()[column].Type != spec.typ || spec.id == schema.VirtualDeliveryID {
		return units, nil
	}

	if f.FiltersSubjects(spec.id) && len(units) > 0 && len(l.values) <= segment.MaxSubjectProbes {
		probes := make([]uint64, len(l.values))
		for i, v := range l.values {
			probes[i] = segment.ProbeOf(v)
		}
		if may, err := f.MayHoldSubjects(ctx, probes); !may || err != nil {
			return nil, err
		}
	}
	if l.ofJoin && len(l.values) > maxBloomKeys {
		return units, nil
	}

	var groups []int
	for _, u := range units {
		if (l.ofJoin || !u.allMatch) && !s.opt.NoReadAhead {
			groups = append(groups, u.group)
		}
	}
	view := f.ReadAhead(ctx)
	defer view.Stop()
	view.StartBloomFilters(groups, column)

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
