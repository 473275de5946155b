package expr

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"hash"

	"github.com/zeebo/xxh3"
)

// pseudonyms computes KeyedHash under one secret. A patient's rows often lie together, so it keeps recent results in a
// two-way set-associative cache, which grows with the misses.
type pseudonyms struct {
	secret []byte
	mac    hash.Hash
	sum    []byte
	sets   [][2]knownPseudonym // a power of two of them
	misses int
}

// knownPseudonym knows its text by a hash with as many bits as the pseudonym itself has.
type knownPseudonym struct {
	text xxh3.Uint128
	sum  [16]byte
}

const (
	minPseudonymSets = 1 << 4
	maxPseudonymSets = 1 << 11 // 128 KiB; beyond the processor's cache, a lookup costs nearly as much as the hash
)

func keyedHash(*Call, *Env) (rowFunc, error) {
	var p *pseudonyms
	return func(r *row) error {
		if secret := r.text(1); p == nil || !bytes.Equal(p.secret, secret) {
			p = &pseudonyms{
				secret: bytes.Clone(secret), mac: hmac.New(sha256.New, secret),
				sets: make([][2]knownPseudonym, minPseudonymSets),
			}
		}
		sum := p.of(r.text(0))
		r.extend(func(dst []byte) []byte { return hex.AppendEncode(dst, sum[:]) })
		return nil
	}, nil
}

// of returns the pseudonym of a text, which is valid until the next call.
func (p *pseudonyms) of(text []byte) *[16]byte {
	h := xxh3.Hash128(text)
	set := &p.sets[h.Lo&uint64(len(p.sets)-1)]
	for i := range set {
		if set[i].text == h {
			return &set[i].sum
		}
	}

	p.mac.Reset()
	p.mac.Write(text)
	p.sum = p.mac.Sum(p.sum[:0])
	set[1], set[0] = set[0], knownPseudonym{h, [16]byte(p.sum)}
	if p.misses++; p.misses > len(p.sets) && len(p.sets) < maxPseudonymSets {
		p.sets = append(p.sets, p.sets...) // each entry is then in its new set, whichever of the two that is
	}
	return &set[0].sum
}

// isPseudonym reports whether e is a hash, or a key made of stored cells. A query cannot choose the length of either.
func isPseudonym(e *Call) bool {
	if e.Name != SubjectKey {
		return e.Name == KeyedHash
	}
	stored := true
	visit(e, func(x Expr) {
		_, constant := x.(*Literal)
		stored = stored && !constant
	})
	return stored
}
