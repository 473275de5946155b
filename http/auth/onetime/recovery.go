package onetime

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strings"
)

const recoveryCodes = 10

// NewRecoveryCodes returns codes to show once, and their hashes to store. Each has 80 random bits, so it needs no slow
// hash.
func NewRecoveryCodes() (codes, hashes []string) {
	for range recoveryCodes {
		text := rand.Text()
		code := strings.Join([]string{text[:4], text[4:8], text[8:12], text[12:16]}, "-")
		codes = append(codes, code)
		hashes = append(hashes, HashRecoveryCode(code))
	}
	return codes, hashes
}

// HashRecoveryCode returns the stored form of a recovery code.
func HashRecoveryCode(code string) string {
	sum := sha256.Sum256([]byte("recovery " + normalize(code)))
	return fmt.Sprintf("%x", sum[:16])
}
