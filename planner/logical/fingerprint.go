package logical

import (
	"fmt"
	"slices"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/expr"
)

// Fingerprint is equal for plans that return the same rows. version must identify the rows of a scan, and whatever else
// the plan depends on. It reports false for a plan with sorts, windows or constant rows. hashes may be nil.
func Fingerprint(n Node, version func(*Scan) string, hashes *ConstantHashes) (xxh3.Uint128, bool) {
	text, ok := hashes.appendIdentity(make([]byte, 0, 1024), n, version)
	return xxh3.Hash128(text), ok
}

func (h *ConstantHashes) appendIdentity(b []byte, n Node, version func(*Scan) string) (_ []byte, ok bool) {
	b = fmt.Appendf(b, "%T(", n)
	switch n := n.(type) {
	case *Scan:
		b = h.appendExprs(fmt.Appendln(b, n.Table.ID, n.Columns, n.Output, version(n)), n.Filter, n.RowFilter)
	case *Filter:
		b = h.appendExprs(b, n.Cond)
	case *Project:
		b = h.appendExprs(b, n.Exprs...)
	case *Join:
		b = h.appendExprs(fmt.Appendln(b, n.Kind, n.Nearest), n.On)
	case *Aggregate:
		b = h.appendExprs(fmt.Appendln(b, n.Sets), n.Keys...)
		for _, call := range n.Calls {
			b = h.appendExprs(fmt.Appendln(b, call.Spec), call.Args...)
		}
	case *Barrier, *Distinct, *Shared, *Union:
	default:
		return nil, false
	}
	for _, in := range n.Inputs() {
		if b, ok = h.appendIdentity(b, in, version); !ok {
			return nil, false
		}
	}
	return append(b, ')'), true
}

func (h *ConstantHashes) appendExprs(b []byte, list ...expr.Expr) []byte {
	for _, e := range list {
		if b = append(b, ','); e != nil {
			b = expr.Append(b, expr.Rewrite(e, h.abridge))
		}
	}
	return append(b, ';')
}

// abridge spares copying a large constant, such as a cohort.
func (h *ConstantHashes) abridge(e expr.Expr) expr.Expr {
	const large = 1 << 12
	if constant, ok := e.(*expr.Literal); ok && len(constant.Value.S) > large {
		return &expr.Call{Name: h.of(constant.Value.S), Typ: e.Type()}
	}
	return e
}

// maxConstantHashes bounds the constants that a ConstantHashes keeps alive.
const maxConstantHashes = 4

// ConstantHashes remembers the hashes of the latest large constants. Each scan of an analyst carries the opt-out list,
// which may have megabytes. Comparing it is free, because all statements share one copy. The zero value is ready for
// concurrent use.
type ConstantHashes struct {
	mu     sync.Mutex
	latest []hashedConstant
}

type hashedConstant struct{ text, hash string }

// Clear forgets the constants.
func (h *ConstantHashes) Clear() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.latest = nil
}

func (h *ConstantHashes) of(text string) string {
	if h == nil {
		return fmt.Sprint(xxh3.HashString128(text))
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	at := slices.IndexFunc(h.latest, func(known hashedConstant) bool { return known.text == text })
	if at < 0 {
		if len(h.latest) == maxConstantHashes {
			h.latest = slices.Delete(h.latest, 0, 1)
		}
		at = len(h.latest)
		h.latest = append(h.latest, hashedConstant{hash: fmt.Sprint(xxh3.HashString128(text))})
	}
	h.latest[at].text = text // an equal copy would have to be compared byte by byte next time
	return h.latest[at].hash
}
