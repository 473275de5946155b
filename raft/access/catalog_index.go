package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
)

// SeesIndex reports whether the principal may learn catalog indexes. An index counts everybody's loads and audited
// queries, so it is for those who watch the cluster or may read every row in it.
func (r *Rights) SeesIndex(snap *catalog.Snapshot) bool {
	holds := func(right Right) bool { return r.held(right, nil).isAll() }
	if slices.ContainsFunc([]Right{Operate, Metrics, Audit}, holds) {
		return true
	}
	if !holds(Select) {
		return false
	}

	for name := range r.policy.policiesByTable {
		if t, ok := snap.Table(name); ok {
			if view := r.Table(t); !view.Readable || view.HidesRows() {
				return false
			}
		}
	}
	return true
}

const indexSecret = "index"

// ScrambleIndex encrypts a catalog index that a client has to carry but may not learn. The nonce must be random.
// Calling it again with the same nonce decrypts.
func (p *Policy) ScrambleIndex(index, nonce uint64) uint64 {
	var key []byte
	if secret, ok := p.secrets.get(indexSecret); ok {
		key = []byte(*secret)
	}
	mac := hmac.New(sha256.New, key)
	mac.Write(binary.BigEndian.AppendUint64(nil, nonce))
	return index ^ binary.BigEndian.Uint64(mac.Sum(nil))
}
