package hunt

import (
	"reflect"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/scan"
)

// Variant is a configuration of the engine. It must not affect results.
type Variant struct {
	Threads     int   `json:"threads"`
	Nodes       int   `json:"nodes"`
	MemoryBytes int64 `json:"memory_bytes,omitempty"` // of the query on each node; 0 is plenty
	// Debug sets fields of switches by name, as in "Operator.NoTopN": 1.
	Debug map[string]int64 `json:"debug,omitempty"`
}

// switches holds every option that disables an optimization or moves its threshold.
type switches struct {
	Planner  planner.Debug
	Operator operator.Debug
	Scan     scan.Options
}

// fields finds the switches by reflection, so that a new one is tested without being listed here.
func (s *switches) fields(yield func(name string, field reflect.Value) bool) {
	for part, value := range reflect.ValueOf(s).Elem().Fields() {
		for field, value := range value.Fields() {
			if !yield(part.Name+"."+field.Name, value) {
				return
			}
		}
	}
}

func (v Variant) switches() (s switches) {
	for name, field := range s.fields {
		if field.Kind() == reflect.Bool {
			field.SetBool(v.Debug[name] != 0)
		} else {
			field.SetInt(v.Debug[name])
		}
	}
	return s
}

// optimizations names the switches that turn something off.
func optimizations() (names []string) {
	for name := range new(switches).fields {
		if strings.Contains(name, ".No") {
			names = append(names, name)
		}
	}
	return names
}

func defaultVariant() Variant { return Variant{Threads: 2, Nodes: 1} }

// newVariant disables one optimization and randomizes the other settings. Lowered thresholds send small tables down the
// code paths of large ones.
func newVariant(r random, off string, rows int) Variant {
	v := Variant{Threads: oneOf(r, 1, 1, 2, 3, 4), Nodes: oneOf(r, 1, 1, 3), Debug: map[string]int64{off: 1}}
	if r.percent(15) {
		v.MemoryBytes = int64(r.magnitude(1<<20, 6<<20) + r.magnitude(1, 256)*rows)
	}

	sometimes := func(percent int, name string, value int) {
		if r.percent(percent) {
			v.Debug[name] = int64(value)
		}
	}
	sometimes(25, "Operator.LogGroups", r.magnitude(1, 8000))
	sometimes(25, "Operator.KeyBits", r.between(1, 32))
	sometimes(10, "Operator.BatchRows", r.magnitude(200, 8000))
	sometimes(4, "Operator.SpillAlways", 1)
	sometimes(10, "Planner.LazySegments", 1)
	if v.Nodes > 1 {
		v.Debug["Operator.NoFusion"] = 1
		sometimes(40, "Planner.Exchange", 1)
	}
	return v
}
