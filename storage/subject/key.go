package subject

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// AppendKey appends the key of the person who has a canonical identifier at a source, such as H1/P7. Slashes and
// backslashes in the source are escaped, so that no two people have one key.
func AppendKey(dst, source, identifier []byte) []byte {
	for _, b := range bytes.TrimSpace(source) {
		if b == '/' || b == '\\' {
			dst = append(dst, '\\')
		}
		dst = append(dst, b)
	}
	return append(append(dst, '/'), identifier...)
}

// Pseudonym is what a HASH mask with a secret shows for a key.
func Pseudonym(secret, key string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(key))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}
