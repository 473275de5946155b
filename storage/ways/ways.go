// Package ways counts how often the engine takes each data-dependent path: fast paths, specialized containers and
// spills. Each can have its own bugs, and line coverage does not show whether a verified result ever depended on it.
// The differential tester (bench/hunt) fails if a counter stays at zero.
//
// Counters are declared as package variables next to the code they count. Like coverage counters, they are process-wide
// and never affect results. They are safe for concurrent use. Count once per batch or decision, never per row.
//
// Switches and Disable give names to the options that turn such paths off.
//
// Test it with: make test PKG=./bench/hunt
package ways

import (
	"cmp"
	"slices"
	"sync/atomic"
)

// Counter counts one event of one path.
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

// Taken declares the counter for uses of a path.
func Taken(way string) *Counter { return declare(way, "taken") }

// EnteredLate declares the counter for a path that takes over after another has already processed rows.
func EnteredLate(way string) *Counter { return declare(way, "entered late") }

// LeftEarly declares the counter for a path that is abandoned before the input ends.
func LeftEarly(way string) *Counter { return declare(way, "left early") }

// Merged declares the counter for a path whose state is merged with that of another.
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

// All returns all counters, sorted by path and then in declaration order.
func All() []*Counter {
	all := slices.Clone(declared)
	slices.SortStableFunc(all, func(a, b *Counter) int { return cmp.Compare(a.Way, b.Way) })
	return all
}
