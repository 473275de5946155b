package subject_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/subject"
)

func TestCanonical(t *testing.T) {
	for cell, want := range map[string]string{
		"P4": "P4", " P4\t": "P4", "P4\u00a0": "P4", "p4": "p4", "007": "007", "'007": "007", `="007"`: "007",
		"'P4": "'P4", "Zoe\u0308": "Zo\u00eb", "  ": "",
		"P0000004": "P0000004", "P0000004 ": "P0000004", `="0000007"`: "0000007", "'0000007": "0000007",
		"Chloe\u0308-17": "Chlo\u00eb-17",
	} {
		if got := string(subject.Canonical([]byte(cell))); got != want {
			t.Errorf("Canonical(%q) = %q, want %q", cell, got, want)
		}
	}
}

// The pattern defines the form under which lists of erased people are stored.
func TestPlainNumberKeepsTheStoredForm(t *testing.T) {
	numeral := regexp.MustCompile(`^(?:\+|(-))?0*(\d+)(?:(\.\d*?)0*)?$`)
	rapid.Check(t, func(t *rapid.T) {
		for _, text := range rapid.SliceOfN(rapid.StringMatching(`[-+]?[007.x]{0,6}`), 50, 50).Draw(t, "texts") {
			want, m := text, numeral.FindStringSubmatch(text)
			if m != nil {
				want = m[1] + m[2] + strings.TrimSuffix(m[3], ".")
			}
			got := string(subject.PlainNumber([]byte(text)))
			if got != want || subject.IsNumeral([]byte(text)) != (m != nil) {
				t.Fatalf("PlainNumber(%q) = %q, want %q", text, got, want)
			}
		}
	})
}

func TestKeysOfDifferentPeopleDiffer(t *testing.T) {
	seen := map[string][2]string{}
	texts := []string{"", "a", "/", `\`, "a/", "/a", `a\`, `\/`, "a/a"}
	for _, source := range texts {
		for _, identifier := range texts {
			key := string(subject.AppendKey(nil, []byte(source), []byte(identifier)))
			if other, ok := seen[key]; ok {
				t.Errorf("%q at %q has the key of %q", identifier, source, other)
			}
			seen[key] = [2]string{identifier, source}
		}
	}
}

func TestSetHoldsInDoubt(t *testing.T) {
	var b subject.SetBuilder
	for i := range 1000 {
		b.Add("H1", fmt.Sprint("P", i))
	}
	b.Add("", "all")
	set := b.Set()

	for who, want := range map[[2]string]bool{
		{"H1", "P7"}: true, {"H2", "P7"}: false, {"", "P7"}: true, {subject.SeveralSources, "P7"}: true,
		{"H2", "all"}: true, {"H1", "P1000"}: false, {"", ""}: false,
	} {
		if set.Has([]byte(who[0]), []byte(who[1])) != want || subject.Set(nil).Has(nil, []byte(who[1])) {
			t.Errorf("%q is a member: want %t", who, want)
		}
	}
}
