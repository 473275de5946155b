package sqlparse_test

import (
	"testing"

	"github.com/assaydb/assay/planner/sqlparse"
)

// An attribute comes from an identity provider or a form, and must stay one value whatever it contains.
func FuzzAttributeStaysText(f *testing.F) {
	for _, seed := range []string{"H1", "') OR ('1'='1", `\`, `\' --`, "a\x00b", "/*! x */", `50\%`, "\n#", `"?" :p @v`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		text, err := sqlparse.WithAttributes("USER_ATTRIBUTE('Site')", map[string][]string{"site": {value}})
		if err != nil {
			t.Fatal(err)
		}
		e, _, err := sqlparse.ParseCondition(text)
		if l, ok := e.(*sqlparse.Literal); err == nil && (!ok || l.Text != value) {
			t.Fatalf("%q became %#v", value, e)
		}
	})
}

func FuzzNormalizeCondition(f *testing.F) {
	for _, seed := range []string{"p IN TABLE l", "p NOT IN TABLE d.`a b` (c) OR x", "IN TABLE", "a) OR (b", "'IN TABLE x'"} {
		f.Add(seed)
	}
	column := func(sqlparse.TableName, string) (string, error) { return "c", nil }
	f.Fuzz(func(t *testing.T, text string) {
		once, err := sqlparse.NormalizeCondition(text, column)
		if _, _, unparsed := sqlparse.ParseCondition(once); err != nil || unparsed != nil {
			return
		}
		if twice, err := sqlparse.NormalizeCondition(once, column); err != nil || twice != once {
			t.Fatalf("%q became %q and then %q: %v", text, once, twice, err)
		}
	})
}
