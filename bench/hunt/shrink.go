package hunt

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"
)

// shrinker makes a case smaller as long as it shows the same kind of difference.
type shrinker struct {
	checker  *checker
	best     Case
	fault    string
	deadline time.Time
}

// shrink simplifies the query, variant, layout, columns and rows. If a bug needs a threshold, enough rows remain to
// reach it.
func (c *checker) shrink(ctx context.Context, k Case, found verdict, limit time.Duration) Case {
	k.Difference = found.fault + ": " + found.detail
	s := &shrinker{checker: c, best: k, fault: found.fault, deadline: time.Now().Add(limit)}
	for range 2 { // dropping rows may allow a simpler query, and vice versa
		s.dropUnread(ctx)
		s.simplifyQuery(ctx)
		s.simplifyVariant(ctx)
		for i := range s.best.Tables {
			s.simplifyLayout(ctx, i)
			s.dropRows(ctx, i)
		}
	}

	s.dropUnread(ctx)
	s.best.SQL = query(s.best.SQL).sql()
	return s.best
}

func (s *shrinker) expired(ctx context.Context) bool {
	return ctx.Err() != nil || !time.Now().Before(s.deadline)
}

// try keeps a change if the difference survives it.
func (s *shrinker) try(ctx context.Context, change func(*Case)) bool {
	if s.expired(ctx) {
		return false
	}

	k := s.best
	k.Tables, k.Variant.Debug = slices.Clone(k.Tables), maps.Clone(k.Variant.Debug)
	change(&k)
	v, err := s.checker.replay(ctx, k)
	if err != nil || v.fault != s.fault {
		return false
	}

	k.Difference = v.fault + ": " + v.detail
	s.best = k
	return true
}

func (s *shrinker) simplifyQuery(ctx context.Context) {
	// Go backwards: outer parts follow inner ones, and clauses follow the columns they reference.
	for kept := 0; ; {
		simpler := query(s.best.SQL).simpler()
		if kept >= len(simpler) {
			return
		}
		if !s.try(ctx, func(k *Case) { k.SQL = string(simpler[len(simpler)-1-kept]) }) {
			kept++
		}
	}
}

func (s *shrinker) simplifyVariant(ctx context.Context) {
	if s.try(ctx, func(k *Case) { k.Variant = defaultVariant() }) {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(s.best.Variant.Debug)) {
		s.try(ctx, func(k *Case) { delete(k.Variant.Debug, name) })
	}
	s.try(ctx, func(k *Case) { k.Variant.MemoryBytes = 0 })
	s.try(ctx, func(k *Case) { k.Variant.Nodes = 1 })
	s.try(ctx, func(k *Case) { k.Variant.Threads = 1 })
}

func (s *shrinker) simplifyLayout(ctx context.Context, i int) {
	if !s.try(ctx, func(k *Case) { k.Tables[i].Layout = Layout{} }) {
		s.try(ctx, func(k *Case) { k.Tables[i].Layout.PartitionBy = "" })
		s.try(ctx, func(k *Case) { k.Tables[i].Layout.OrderBy = "" })
		s.try(ctx, func(k *Case) { k.Tables[i].Layout.Compact, k.Tables[i].Layout.Replace = false, false })
	}
	s.try(ctx, func(k *Case) { k.Tables[i].Deliveries = [][]string{slices.Concat(k.Tables[i].Deliveries...)} })
}

// dropUnread drops unreferenced tables and columns. It keeps id, so that no line is empty.
func (s *shrinker) dropUnread(ctx context.Context) {
	s.try(ctx, func(k *Case) {
		k.Tables = slices.DeleteFunc(k.Tables, func(t Table) bool { return !mentions(k.SQL, t.Name) })
		for i, t := range k.Tables {
			k.Tables[i] = project(t, strings.Join([]string{"id", k.SQL, t.Layout.PartitionBy, t.Layout.OrderBy}, " "))
		}
	})
}

// project keeps the columns mentioned in a text.
func project(t Table, names string) Table {
	out := Table{Name: t.Name, Layout: t.Layout}
	keep := make([]bool, len(t.Columns))
	for i, c := range t.Columns {
		if keep[i] = mentions(names, c.Name); keep[i] {
			out.Columns = append(out.Columns, c)
		}
	}

	for _, rows := range t.Deliveries {
		rows = slices.Clone(rows)
		for i, row := range rows {
			column, quoted := 0, false
			rows[i] = strings.Map(func(r rune) rune {
				if quoted = quoted != (r == '"'); r == ',' && !quoted {
					column++
				}
				if !keep[column] {
					return -1
				}
				return r
			}, row)
		}
		out.Deliveries = append(out.Deliveries, rows)
	}
	return out
}

// dropRows is delta debugging (Zeller and Hildebrandt 2002): it drops halves, then quarters, and so on. It gives up
// where so many ranges are needed that the number of rows itself must be the cause.
func (s *shrinker) dropRows(ctx context.Context, i int) {
	const mostRanges = 32
	rows := func() int { return s.best.Tables[i].rows() }
	for size := rows() / 2; size > 0 && rows() <= mostRanges*size; size /= 2 {
		for from := 0; from < rows() && size < rows(); {
			if !s.try(ctx, func(k *Case) {
				k.Tables[i].Deliveries = without(k.Tables[i].Deliveries, from, from+size)
			}) {
				from += size
			}
		}
	}
}

// without removes rows [from, to), numbered across all deliveries.
func without(deliveries [][]string, from, to int) (out [][]string) {
	for _, rows := range deliveries {
		clamp := func(i int) int { return min(max(i, 0), len(rows)) }
		if kept := slices.Concat(rows[:clamp(from)], rows[clamp(to):]); len(kept) > 0 {
			out = append(out, kept)
		}
		from, to = from-len(rows), to-len(rows)
	}
	return out
}
