package doubt

import (
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/logical"
)

// maxRemembered bounds a Memory to about half a megabyte.
const maxRemembered = 1 << 14

// Memory knows whether earlier probes have found a row. Since a probe has none of its query's aggregates, and no
// condition on the value, all questions about one test share a few. It is safe for concurrent use.
type Memory struct {
	mu    sync.Mutex
	found map[xxh3.Uint128]bool

	constants logical.ConstantHashes
}

// Clear forgets all probes, and with them the lists of people that they have carried.
func (m *Memory) Clear() {
	m.constants.Clear()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.found = nil
}

// Run returns the outcome of an optimized probe, and calls run unless it knows that. version must identify the rows of
// a scan and whatever else the probe depends on.
func (m *Memory) Run(probe logical.Node, version func(*logical.Scan) string, run func() (bool, error)) (bool, error) {
	key, ok := logical.Fingerprint(probe, version, &m.constants)
	if !ok {
		return run()
	}
	m.mu.Lock()
	found, known := m.found[key]
	m.mu.Unlock()
	if known {
		return found, nil
	}

	found, err := run()
	if err != nil {
		return false, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.found == nil || len(m.found) == maxRemembered {
		m.found = map[xxh3.Uint128]bool{}
	}
	m.found[key] = found
	return found, nil
}
