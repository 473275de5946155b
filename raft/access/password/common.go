package password

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/ccojocar/zxcvbn-go/data"
)

// localWords are obvious choices at a hospital or for a new account.
const localWords = "admin administrator assay changeme clinic hospital laboratory passwort patient"

// sequences holds runs of the alphabet and of common keyboards.
const sequences = "abcdefghijklmnopqrstuvwxyz qwertyuiopasdfghjklzxcvbnm qwertzuiop azertyuiop " +
	"1q2w3e4r5t6y7u8i9o0p 1qaz2wsx3edc4rfv"

// commonWords reads only zxcvbn's list of passwords. Its estimator would build all its dictionaries at every start of
// the program.
var commonWords = sync.OnceValue(func() map[string]bool {
	var asset struct{ List []string }
	if err := json.Unmarshal(data.MustAsset("data/Passwords.json"), &asset); err != nil {
		panic("BUG: the embedded list of passwords does not decode: " + err.Error())
	}
	words := map[string]bool{}
	for _, word := range append(asset.List, strings.Fields(localWords)...) {
		words[word] = true
	}
	return words
})

// IsCommon reports whether a password is a well-known one or its user's name, or a usual disguise of either, such as
// "P@ssw0rd2027!". Passwords without a letter count as common, because most are dates or phone numbers.
func IsCommon(plain, userName string) bool {
	mailbox, _, _ := strings.Cut(userName, "@") // a name can be a mail address
	names := []string{lettersOf(userName), lettersOf(mailbox)}

	whole := repeatedUnit(strings.ToLower(plain))
	stem := repeatedUnit(strings.TrimFunc(whole, func(r rune) bool { return !unicode.IsLetter(r) }))
	spelled := strings.NewReplacer("@", "a", "4", "a", "3", "e", "1", "i", "0", "o", "$", "s", "5", "s").Replace(stem)
	return slices.ContainsFunc([]string{whole, stem, spelled}, func(form string) bool {
		return commonWords()[form] || strings.Contains(sequences, form) || slices.Contains(names, lettersOf(form))
	})
}

// lettersOf turns "Lab.Clerk2" into "labclerk".
func lettersOf(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
}

// repeatedUnit turns "abcabc" into "abc". A text first recurs in its own double after the length of its unit.
func repeatedUnit(text string) string {
	if text == "" {
		return ""
	}
	return text[:strings.Index(text[1:]+text, text)+1]
}
