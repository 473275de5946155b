package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/plural"
)

// Loss is a query that a rival answered faster, with the smallest query and tables that still show it.
type Loss struct {
	Timed
	ratio float64 // before shrinking, by the clock that judges

	query    query
	tables   []relation
	sameFile bool
	smallest report.Query // the times of query over tables
}

// stillLost times q over the loaded tables and keeps it if most of the loss remains.
func (h *speedHunt) stillLost(ctx context.Context, l *Loss, q query) (bool, error) {
	m, _, err := h.trial(ctx, q)
	if err != nil || m.Ratio == 0 || h.ratio(m) >= min(h.Below, 1.3*l.ratio) {
		return false, err
	}
	l.query, l.smallest = q, m
	return true, nil
}

func (h *speedHunt) shrinkQuery(ctx context.Context, l *Loss) error {
	for kept, began := 0, time.Now(); time.Since(began) < h.Shrink/2; {
		simpler := l.query.simpler()
		if kept >= len(simpler) {
			break
		}
		lost, err := h.stillLost(ctx, l, simpler[len(simpler)-1-kept])
		if err != nil {
			return err
		}
		if !lost {
			kept++
		}
	}
	return nil
}

// shrinkTables drops what the query does not read, and then three quarters of the rows while the loss remains.
func (h *speedHunt) shrinkTables(ctx context.Context, l *Loss) error {
	sql := l.query.sql()
	l.tables = slices.DeleteFunc(slices.Clone(l.tables), func(t relation) bool { return !mentions(sql, t.name) })
	for i, t := range l.tables {
		aliases := strings.Replace(t.name, "t", "[tu]", 1)
		l.tables[i].columns = slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool {
			return c.name != "id" && !mentions(sql, aliases+`\.`+c.name)
		})
	}

	for began := time.Now(); time.Since(began) < h.Shrink/2 && l.tables[0].rows/4 >= MinRows; {
		smaller := slices.Clone(l.tables)
		for i := range smaller {
			smaller[i].rows = min(smaller[i].rows, l.tables[0].rows/4)
		}
		if err := h.bed.load(ctx, smaller, l.sameFile); err != nil {
			return err
		}
		if lost, err := h.stillLost(ctx, l, l.query); !lost {
			return err
		}
		l.tables = smaller
	}
	return nil
}

// profile repeats the query for half a second of CPU time under the profiler.
func (h *speedHunt) profile(ctx context.Context, l *Loss) (err error) {
	if h.Profiles == "" {
		return nil
	}
	if err := os.MkdirAll(h.Profiles, 0o755); err != nil {
		return err
	}
	stop, err := startProfile(filepath.Join(h.Profiles, l.Name+".pprof"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()

	for spentMS := 0.0; spentMS < 500; {
		t, err := timeQuery(ctx, h.bed.planner, l.query, planner.Debug{})
		if err != nil {
			return err
		}
		spentMS += cmp.Or(t.CPUMS, t.WallMS)
	}
	return nil
}

// String describes the loss in a paragraph.
func (l *Loss) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s (%s): ratio %.2f, by CPU time %.2f\n  %s\n", l.Name, l.Kind, l.Ratio, l.CPURatio, l.query.sql())
	for _, name := range slices.Sorted(maps.Keys(l.smallest.Times)) {
		t := l.smallest.Times[name]
		fmt.Fprintf(&b, "  %s %.1f ms (CPU %.1f)", name, t.MinMS, t.CPUMinMS)
	}
	if l.sameFile {
		b.WriteString(", all on one Parquet file")
	}
	for _, t := range l.tables {
		fmt.Fprintf(&b, "\n  %s: %s", t.name, plural.Count(t.rows, "row"))
		for _, c := range t.columns[1:] {
			fmt.Fprintf(&b, "\n    %s", c.describe(t.rows))
		}
	}
	return b.String()
}

// describe gives a column's type, its cardinality and three adjacent values, which hint at its order.
func (c *column) describe(rows int) string {
	s := c.name + " " + c.sql
	if c.nullable {
		s += " with NULLs"
	}
	s += fmt.Sprintf(", up to %s:", plural.Count(min(c.distinct, rows), "value"))
	for row := rows / 2; row < min(rows, rows/2+3); row++ {
		value, _ := c.cell(row)
		s += fmt.Sprintf(" %.40q", value)
	}
	return s
}

// startProfile profiles the process's CPU time into a file until stop is called.
func startProfile(name string) (stop func() error, err error) {
	f, err := os.Create(name)
	if err != nil {
		return nil, err
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return f.Close()
	}, nil
}
