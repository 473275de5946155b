package doubt

import (
	"slices"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
)

const (
	// maxRemembered bounds a Memory to about a megabyte.
	maxRemembered = 1 << 14
	// maxChangedSources is the number of sources beyond which a probe reads its whole table again.
	maxChangedSources = 256
)

// Memory knows whether earlier probes have found a row. Since a probe has none of its query's aggregates, and no
// condition on the value, all questions about one test share a few. It is safe for concurrent use.
type Memory struct {
	mu    sync.Mutex
	found map[xxh3.Uint128]outcome

	constants logical.ConstantHashes
}

// outcome says whether a probe had a row at a catalog index.
type outcome struct {
	found bool
	index uint64
}

// Versions tells a Memory which rows the scans of a probe read.
type Versions struct {
	Snapshot *catalog.Snapshot // of the statement
	// Rows changes whenever a scan could return other rows.
	Rows func(*logical.Scan) string
	// History is like Rows, but stays the same when deliveries become live or are retired.
	History func(*logical.Scan) string
}

// Clear forgets all probes, and with them the lists of people that they have carried.
func (m *Memory) Clear() {
	m.constants.Clear()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.found = nil
}

// Run returns the outcome of an optimized probe. Unless it knows that, it calls run with the probe, or with a narrower
// one that decides it.
func (m *Memory) Run(probe logical.Node, v Versions, run func(logical.Node) (bool, error)) (bool, error) {
	pruned := logical.PruneColumns(probe)
	key, ok := logical.Fingerprint(pruned, v.Rows, &m.constants)
	if !ok {
		return run(probe)
	}
	if known, ok := m.load(key); ok {
		return known.found, nil
	}

	found, err := m.runOnChanges(probe, pruned, v, run)
	if err == nil {
		m.store(key, outcome{found, v.Snapshot.Index()})
	}
	return found, err
}

// runOnChanges uses the probe's outcome before the latest loads, if it has a driving scan.
func (m *Memory) runOnChanges(
	probe, pruned logical.Node, v Versions, run func(logical.Node) (bool, error),
) (found bool, err error) {
	driving := drivingScan(probe)
	if driving == nil {
		return run(probe)
	}
	key, _ := logical.Fingerprint(pruned, func(scan *logical.Scan) string {
		if scan.Table.ID == driving.Table.ID {
			return "any deliveries " + v.History(scan)
		}
		return v.Rows(scan)
	}, &m.constants)

	earlier, known := m.load(key)
	if known && earlier.index > v.Snapshot.Index() { // the later outcome is kept
		return run(probe)
	}
	isDecided := false
	if known {
		sources, periods := changedSlots(v.Snapshot, driving.Table.ID, earlier.index)
		if len(sources) == 0 {
			found, isDecided = earlier.found, true
		} else if len(sources) <= maxChangedSources {
			found, err = run(withinSlots(probe, driving, sources, periods))
			isDecided = err == nil && (found || !earlier.found) // otherwise its rows may have been retired
		}
	}
	if !isDecided {
		found, err = run(probe)
	}
	if err == nil {
		m.store(key, outcome{found, v.Snapshot.Index()})
	}
	return found, err
}

// changedSlots returns, as sorted sets, the sources and periods with a delivery that has changed after an index.
func changedSlots(snap *catalog.Snapshot, table uint32, after uint64) (sources, periods []string) {
	for slot := range snap.SlotsChanged(table, after) {
		sources, periods = append(sources, slot.Source), append(periods, slot.Period)
	}
	slices.Sort(sources)
	slices.Sort(periods)
	return slices.Compact(sources), slices.Compact(periods)
}

func (m *Memory) load(key xxh3.Uint128) (outcome, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	known, ok := m.found[key]
	return known, ok
}

func (m *Memory) store(key xxh3.Uint128, o outcome) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.found == nil || len(m.found) == maxRemembered {
		m.found = map[xxh3.Uint128]outcome{}
	}
	m.found[key] = o
}
