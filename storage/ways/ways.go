// Package ways counts how often the engine takes each of its special ways: the fast paths, containers and spills that
// the shape and size of the data choose. Each of them can be wrong alone, and line coverage does not tell whether a
// checked answer ever depended on one. The differential tester (bench/hunt) reads the counters and fails when one of
// them stays at zero.
//
// A way declares its counters in package variables beside its code. Like coverage counters they belong to the process,
// and no answer depends on them. They are safe for concurrent use. Count once per batch or decision, never per row.
package ways

import (
	"cmp"
	"slices"
	"sync/atomic"
)

// Counter counts one event of one way.
type Counter struct {
	Way   string // "group keys: packed"
	Event string // "taken", "entered late", "left early" or "merged with ..."
	hits  atomic.Int64
}

// declared is written only while package variables are initialised.
var declared []*Counter

func declare(way, event string) *Counter {
	c := &Counter{Way: way, Event: event}
	declared = append(declared, c)
	return c
}

// Taken declares the counter for uses of a way.
func Taken(way string) *Counter { return declare(way, "taken") }

// EnteredLate declares the counter for a way that takes over after another has already processed rows.
func EnteredLate(way string) *Counter { return declare(way, "entered late") }

// LeftEarly declares the counter for a way that gives up before the input ends.
func LeftEarly(way string) *Counter { return declare(way, "left early") }

// Merged declares the counter for a way whose state is combined with the state of another.
func Merged(way, other string) *Counter { return declare(way, "merged with "+other) }

// Hit counts the event once.
func (c *Counter) Hit() { c.hits.Add(1) }

// HitIf counts the event when it happened.
func (c *Counter) HitIf(happened bool) {
	if happened {
		c.Hit()
	}
}

// Hits returns the number of events since the process started.
func (c *Counter) Hits() int64 { return c.hits.Load() }

// All returns every declared counter, sorted by way. The events of a way keep the order of their declaration.
func All() []*Counter {
	all := slices.Clone(declared)
	slices.SortStableFunc(all, func(a, b *Counter) int { return cmp.Compare(a.Way, b.Way) })
	return all
}
