package throttle

import (
	"fmt"
	"hash/crc32"
	"strings"
)

// Allowance names a group of clients whose wrong guesses for one account are counted together.
type Allowance string

// strangerSlots bounds the memory that made-up names can take. Evicting entries instead would let a flood of names
// erase the count of a real account.
const strangerSlots = 1 << 18

// Strangers is the allowance of all clients that have never signed in under a name. It does not depend on whether the
// account exists.
func Strangers(name string) Allowance {
	return Allowance(fmt.Sprint("strangers ", crc32.ChecksumIEEE([]byte(strings.ToLower(name)))%strangerSlots))
}

// KnownBrowsers is the allowance of a user's browsers. They share one, so that collecting cookies gains no guesses.
func KnownBrowsers(userID string) Allowance { return Allowance("browsers " + userID) }

// KnownAddress is the allowance of an address from which a user has signed in.
func KnownAddress(userID, address string) Allowance {
	return Allowance("address " + address + " " + userID)
}

// SignedIn is the allowance of a user who is signed in, and confirms a change with the password.
func SignedIn(userID string) Allowance { return Allowance("signed in " + userID) }

// belongsTo is false for Strangers, which several names may share.
func (a Allowance) belongsTo(userID string) bool { return strings.HasSuffix(string(a), " "+userID) }
