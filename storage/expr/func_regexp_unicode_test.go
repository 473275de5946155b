package expr

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
)

func TestUnicodeClassesChangeNothingForASCII(t *testing.T) {
	pieces := []string{
		"[", "[", "]", "]", "^", "-", "a", "w", ":", "+", `\`, `\w`, `\W`, `\d`, `\D`, `\s`, `\S`, `\Q`, `\E`,
		"[:alpha:]", "[:^alnum:]", "[:upper:]",
	}
	const text = "aw Z_9-]^[:\\w\t$~"
	r := rand.New(rand.NewPCG(5, 1))
	for range 3000 {
		source := ""
		for range 1 + r.IntN(6) {
			source += pieces[r.IntN(len(pieces))]
		}
		narrow, err := regexp.Compile(source)
		if err != nil {
			continue
		}
		wide, err := regexp.Compile(withUnicodeClasses(source))
		if err != nil || !slices.Equal(wide.FindAllString(text, -1), narrow.FindAllString(text, -1)) {
			t.Errorf("%s matches otherwise as %s: %v", source, withUnicodeClasses(source), err)
		}
	}
}
