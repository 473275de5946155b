package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
)

// DraftKey returns the key with which a user's browser encrypts unsent work on something, such as a delivery. It
// outlasts a session. The caller must have checked that the user may read what the work is about.
func (r *Rights) DraftKey(about string) []byte {
	mac := hmac.New(sha256.New, []byte(r.policy.secret(indexSecret)))
	fmt.Fprintf(mac, "draft %q %q", r.principal.Owner(), about)
	return mac.Sum(nil)
}
