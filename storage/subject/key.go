package subject

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"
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

// FoldSource returns what the codes have in common that differ only in case or blanks.
func FoldSource(code string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) { // Cf has the blanks without width
			return -1
		}
		return unicode.ToLower(unicode.ToUpper(r))
	}, code)
}

// IdentifierOf returns the part of a key that follows its source.
func IdentifierOf(key []byte) []byte {
	for i := 0; i < len(key); i++ {
		switch key[i] {
		case '\\':
			i++
		case '/':
			return key[i+1:]
		}
	}
	return nil
}

// Pseudonym is what a HASH mask with a secret shows for a key.
func Pseudonym(secret, key string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(key))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// Key is AppendKey for strings.
func Key(source, identifier string) string {
	return string(AppendKey(nil, []byte(source), []byte(identifier)))
}

// The labels of the forms that no mask declares. They are stored among the hash labels of a copy's subject.
const (
	ProtectedLabel = "_protected" // the pseudonyms of protected tables
	ConcealedLabel = "_concealed" // _subject for a reader who sees the identifier, but not its source
	CarriedLabel   = "_carried"   // what a copy keeps of an identifier that its query did not select
	KeyLabel       = "_key"       // no pseudonym, but the key in clear
)

// OwnLabels returns those labels.
func OwnLabels() []string { return []string{ProtectedLabel, ConcealedLabel, CarriedLabel, KeyLabel} }

// Under returns what stands for a key or an identifier under a label that has this secret.
func Under(label, secret, key string) string {
	if label == KeyLabel {
		return key
	}
	return Pseudonym(secret, key)
}
