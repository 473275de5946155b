package doubt

import (
	"fmt"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// maxRemembered bounds a Memory to about half a megabyte.
const maxRemembered = 1 << 14

// Memory knows whether earlier probes have found a row. Since a probe has none of its query's aggregates, and no
// condition on the value, all questions about one test share a few. It is safe for concurrent use.
type Memory struct {
	mu    sync.Mutex
	found map[xxh3.Uint128]bool
}

// Run returns the outcome of an optimized probe, and calls run unless it knows that. version must identify the rows of
// a scan and whatever else the probe depends on.
func (m *Memory) Run(probe logical.Node, version func(*logical.Scan) string, run func() (bool, error)) (bool, error) {
	text, ok := appendIdentity(nil, probe, version)
	if !ok {
		return run()
	}
	key := xxh3.Hash128(text)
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

// appendIdentity reports false for a plan with operators that few probes have.
func appendIdentity(b []byte, n logical.Node, version func(*logical.Scan) string) (_ []byte, ok bool) {
	b = fmt.Appendf(b, "%T(", n)
	switch n := n.(type) {
	case *logical.Scan:
		b = appendExprs(fmt.Appendln(b, n.Table.ID, n.Columns, n.Output, version(n)), n.Filter, n.RowFilter)
	case *logical.Filter:
		b = appendExprs(b, n.Cond)
	case *logical.Project:
		b = appendExprs(b, n.Exprs...)
	case *logical.Join:
		b = appendExprs(fmt.Appendln(b, n.Kind, n.Nearest), n.On)
	case *logical.Aggregate:
		b = appendExprs(fmt.Appendln(b, n.Sets), n.Keys...)
		for _, call := range n.Calls {
			b = appendExprs(fmt.Appendln(b, call.Spec), call.Args...)
		}
	case *logical.Barrier, *logical.Distinct, *logical.Shared, *logical.Union:
	default:
		return nil, false
	}
	for _, in := range n.Inputs() {
		if b, ok = appendIdentity(b, in, version); !ok {
			return nil, false
		}
	}
	return append(b, ')'), true
}

func appendExprs(b []byte, list ...expr.Expr) []byte {
	for _, e := range list {
		if b = append(b, ','); e != nil {
			b = expr.Append(b, e)
		}
	}
	return append(b, ';')
}
