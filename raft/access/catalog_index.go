package access

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
)

// SeesIndex reports whether the principal may learn catalog indexes. An index counts everybody's loads and audited
// queries, so it is for those who watch the cluster or may read every row of the database assay.
func (r *Rights) SeesIndex(snap *catalog.Snapshot) bool {
	holds := func(right Right) bool { return r.held(right, nil).isAll() }
	if slices.ContainsFunc([]Right{Operate, Metrics, Audit}, holds) {
		return true
	}
	if !holds(Select) {
		return false
	}

	for name := range r.policy.policiesByTable {
		if t, ok := snap.Table(name); ok && t.Database == "" {
			if view := r.Table(t); !view.Readable || view.HidesRows() {
				return false
			}
		}
	}
	return true
}

const indexSecret = "index"

// SealIndex encrypts a catalog index that a client has to carry but may not learn. Index and salt are one AES block, so
// equal indexes look different, and an altered value opens to a random index.
func (p *Policy) SealIndex(index uint64) (sealed [2]uint64) {
	return cryptBlock(p.indexCipher().Encrypt, [2]uint64{index, rand.Uint64()})
}

// OpenIndex reverses SealIndex.
func (p *Policy) OpenIndex(sealed [2]uint64) uint64 {
	return cryptBlock(p.indexCipher().Decrypt, sealed)[0]
}

func (p *Policy) indexCipher() cipher.Block {
	var key [sha256.Size]byte
	if secret, ok := p.secrets.get(indexSecret); ok {
		key = sha256.Sum256([]byte(*secret))
	}
	block, _ := aes.NewCipher(key[:]) // fails only for other key sizes
	return block
}

func cryptBlock(crypt func(dst, src []byte), in [2]uint64) [2]uint64 {
	b := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, in[0]), in[1])
	crypt(b, b)
	return [2]uint64{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}
}
