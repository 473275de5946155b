package auth

import (
	"hash/crc32"
	"sync/atomic"
)

// credentialCache spares a request the decoding of its credential, which is checked before each write of the response.
// An entry serves only the very record that it was decoded from, so it delays no revocation. The zero value is ready
// for concurrent use.
type credentialCache [1024]atomic.Pointer[Credential]

// decode is decodeCredential. The caller may set the result's fields, but not the elements of its lists.
func (cache *credentialCache) decode(kind Kind, id, body string) *Credential {
	slot := &cache[crc32.ChecksumIEEE([]byte(id))%uint32(len(cache))]
	c := slot.Load()
	known := c != nil && c.kind == kind && c.ID == id && c.stored == body
	if !known {
		if c = decodeCredential(kind, id, body); c == nil {
			return nil
		}
		slot.Store(c)
	}
	return new(*c)
}
