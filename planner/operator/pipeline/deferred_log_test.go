package pipeline_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/ways"
)

// withUUIDs returns a table whose long texts are nearly unique UUIDs. Some batches mix in NULLs and other texts.
func withUUIDs(rows int) *memory {
	m := newMemory(9, rows, 5000, true)
	for i, b := range m.batches {
		texts := batch.NewBuilder(schema.TypeVarchar, b.Len)
		for row := range b.Len {
			x := uint64(i*5000+row) % uint64(rows-rows/50) * 0x9e3779b97f4a7c15
			switch {
			case i%3 == 1 && row%9 == 0:
				texts.Null()
			case i%5 == 2 && row%7 == 0:
				texts.Text(fmt.Sprint("not-a-uuid-", x%1000))
			default:
				texts.Bytes(batch.AppendUUID(nil, x, x>>7))
			}
		}
		b.Cols[colLong] = texts.Finish()
	}
	return m
}

// TestDeferredLogs compares deferred row logs with direct aggregation, on nearly unique keys that include UUIDs.
func TestDeferredLogs(t *testing.T) {
	rows := 120_000
	if testing.Short() {
		rows = 60_000
	}

	m := withUUIDs(rows)
	all := []int{colHospital, colTest, colPatient, colKey, colHour, colValue, colRatio, colLong}
	calls := []fragment.AggregateCall{
		call(t, "count", false, nil, nil),
		call(t, "max", false, nil, []schema.Type{schema.DecimalType(12, 3)}, colValue),
		call(t, "min", false, nil, []schema.Type{schema.TypeVarchar}, colPatient),
	}
	for _, key := range [][]int{{colLong}, {colKey, colLong}} {
		scan := scanOf(all...)
		scan.Segments = []schema.Segment{{Rows: int64(rows)}}
		plan := &fragment.Aggregate{Input: scan, Keys: key, Calls: calls, Mode: fragment.Complete}
		want, _ := run(t, operator.Env{Storage: m, Parallelism: 1, Debug: operator.Debug{NoRowLogs: true}}, plan)
		sorted(want)
		for name, env := range map[string]operator.Env{
			"deferred": {Parallelism: 2}, "flushing": {Parallelism: 2, Debug: operator.Debug{NoLogWaits: true}},
			"spilling": {Parallelism: 2, Debug: operator.Debug{SpillAlways: true}},
		} {
			env.Storage, env.TempDir, env.Memory = m, t.TempDir(), operator.NewGrant(int64(320*rows))
			env.Debug.LogGroups = 1
			if got, _ := run(t, env, plan); !slices.Equal(sorted(got), want) {
				t.Errorf("keys %d, %s: %d rows differ from %d", key, name, len(got), len(want))
			}
		}
	}
}

// With ever less memory, the rows of a log stay in it, wait on disk, and at last go through spilled tables.
func TestSpilledLogs(t *testing.T) {
	const rows = 200_000
	m := newMemory(4, rows, 5000, true)
	calls := []fragment.AggregateCall{
		call(t, "count", false, nil, nil),
		call(t, "sum", false, nil, []schema.Type{schema.DecimalType(12, 3)}, colValue),
	}
	hits := func(event string) (n int64) {
		for _, c := range ways.All() {
			if c.Way == "row log: rows spilled" && c.Event == event {
				n += c.Hits()
			}
		}
		return n
	}
	taken, left, waited := hits("taken"), hits("left early"), false
	for _, key := range [][]int{{colPatient, colTest, colHour}, {colKey, colLong}} {
		input := scanOf(colHospital, colTest, colPatient, colKey, colHour, colValue, colRatio, colLong)
		plan := &fragment.Aggregate{Input: input, Keys: key, Calls: calls, Mode: fragment.Complete}
		want, _ := run(t, operator.Env{Storage: m, Parallelism: 1, Debug: operator.Debug{NoRowLogs: true}}, plan)
		sorted(want)
		for _, megabytes := range []int64{20, 3} {
			env := operator.Env{Storage: m, Parallelism: 1, TempDir: t.TempDir()}
			env.Memory = operator.NewGrant(megabytes << 20)
			takenBefore, leftBefore := hits("taken"), hits("left early")
			if got, _ := run(t, env, plan); !slices.Equal(sorted(got), want) {
				t.Errorf("keys %d in %d MiB: %d rows differ from %d", key, megabytes, len(got), len(want))
			}
			waited = waited || hits("taken") > takenBefore && hits("left early") == leftBefore
		}
	}
	if !waited || hits("left early") == left {
		t.Errorf("%d spills of rows, %d early ends", hits("taken")-taken, hits("left early")-left)
	}
}

// TestCountUUIDs counts distinct UUIDs in their numeric encoding, with and without groups.
func TestCountUUIDs(t *testing.T) {
	m := withUUIDs(30_000)
	count := call(t, "count", true, nil, []schema.Type{schema.TypeVarchar}, 0)
	for _, keys := range [][]int{nil, {1}} {
		plan := &fragment.Aggregate{
			Input: scanOf(colLong, colHour), Keys: keys, Calls: []fragment.AggregateCall{count},
			Mode: fragment.Complete,
		}
		want, _ := run(t, operator.Env{Storage: m, Parallelism: 1, Debug: operator.Debug{NoNumbers: true}}, plan)
		if got, _ := run(t, operator.Env{Storage: m, Parallelism: 2}, plan); !slices.Equal(sorted(got), sorted(want)) {
			t.Errorf("keys %d: %.200q, want %.200q", keys, got, want)
		}
	}
}
