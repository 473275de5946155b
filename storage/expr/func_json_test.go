package expr_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// FuzzJSON compares every member of a document with encoding/json. No document or path may cause a panic.
func FuzzJSON(f *testing.F) {
	for _, s := range [][2]string{
		{`{"a": 1, "b": {"c": [1, 2, {"d": "x"}]}}`, "$.b.c[2].d"},
		{`[10, "a,b", [30]]`, "$[last]"},
		{`{"a":"\"}","b":[]}`, "$**.b"},
		{"3.5", "$"},
		{` [ ] `, "$[0 to 2]"},
		{`{"a":{"a":{"a":1}}}`, "$**.a**.a"},
		{"\"\\u00e9\"", `$."a b"`},
		{`{"":0,"\"":1}`, `$['x']`},
		{"[[[[1]]]]", "$[*][0]"},
		{`{"a":1,"a":2}`, "$.*"},
		{"{", "$."},
	} {
		f.Add(s[0], s[1])
	}
	f.Fuzz(func(t *testing.T, doc, path string) {
		anyJSON(doc, path)
		if !utf8.ValidString(doc) || call(t, "json_depth", str(doc)).Null {
			return
		}

		var members map[string]json.RawMessage
		var elements []json.RawMessage
		n := int64(1)
		if strings.HasPrefix(strings.TrimSpace(doc), "{") && json.Unmarshal([]byte(doc), &members) == nil {
			for k, v := range members {
				quoted, _ := json.Marshal(k)
				demand(t, doc, "$."+string(quoted), v)
			}
			return // duplicate keys change the length
		}

		if strings.HasPrefix(strings.TrimSpace(doc), "[") && json.Unmarshal([]byte(doc), &elements) == nil {
			for i, v := range elements[:min(len(elements), 50)] {
				demand(t, doc, fmt.Sprintf("$[%d]", i), v)
			}
			n = int64(len(elements))
		}
		if got := call(t, "json_length", str(doc)); got.I != n {
			t.Fatalf("%q has %v members, want %d", doc, got, n)
		}
	})
}

func demand(t *testing.T, doc, path string, want json.RawMessage) {
	t.Helper()
	if got := call(t, "json_extract", str(doc), str(path)); got.Null || got.S != string(want) {
		t.Fatalf("%q at %s is %q, want %q", doc, path, got.S, want)
	}
}

// anyJSON runs every function of documents and paths; errors are fine.
func anyJSON(doc, path string) {
	one := str("all")
	for _, c := range []struct {
		name string
		args []expr.Expr
	}{
		{"json_extract", []expr.Expr{str(doc), str(path), str("$")}},
		{"json_value", []expr.Expr{str(doc), str(path)}},
		{"json_keys", []expr.Expr{str(doc), str(path)}},
		{"json_contains", []expr.Expr{str(doc), str(doc), str(path)}},
		{"json_overlaps", []expr.Expr{str(doc), str(path)}},
		{"json_contains_path", []expr.Expr{str(doc), one, str(path)}},
		{"json_search", []expr.Expr{str(doc), one, str("%"), lit(schema.NullValue(schema.TypeVarchar)), str(path)}},
		{"json_pretty", []expr.Expr{str(doc)}},
		{"member of", []expr.Expr{str(path), str(doc)}},
	} {
		evaluate(c.name, c.args...)
	}
}

// evaluate runs a call that may fail, and gives its value when it does not.
func evaluate(name string, args ...expr.Expr) (schema.Value, bool) {
	e, err := expr.NewCall(name, args...)
	if err != nil {
		return schema.Value{}, false
	}

	p, err := expr.Compile(e, nil)
	if err != nil {
		return schema.Value{}, false
	}

	v, err := p.Eval(&batch.Batch{Len: 1})
	if err != nil {
		return schema.Value{}, false
	}
	return v.Value(0), true
}

// FuzzTimePatterns writes a moment by another engine's pattern and reads it again by the same.
func FuzzTimePatterns(f *testing.F) {
	for _, s := range [][2]string{
		{"YYYY-MM-DD HH24:MI:SS", "%Y-%m-%d %H:%M:%S"},
		{`FMDD. "of" FMMonth YYYY`, "%-d %B %y %%"},
		{"Dy HH12 AM", "%F %T"},
		{"15 minutes", "3 months"},
		{"1 day 2h", "%"},
		{"YYD", "%y%a"},
	} {
		f.Add(s[0], s[1], int64(1_740_823_200_123_456))
	}
	f.Fuzz(func(t *testing.T, template, format string, at int64) {
		when := lit(schema.IntValue(schema.TypeTimestamp, at%(1<<55)))
		for _, length := range []string{template, format} {
			if v, ok := evaluate("date_bin", str(length), when); ok && !v.Null && v.I > at%(1<<55) {
				t.Fatalf("the bin of %q begins at %v, after %v", length, v, when)
			}
		}

		// A pattern that names only some fields may give another day. A weekday, for one, is read and then ignored.
		day, _ := evaluate("date", when)
		for _, c := range [][4]string{
			{"to_char", "to_date", template, "Dy DDD YYYY"}, {"strftime", "strptime", format, "%a %-d %B %Y"},
		} {
			roundTrip := func(pattern string) (back schema.Value) {
				if text, ok := evaluate(c[0], when, str(pattern)); ok {
					back, _ = evaluate(c[1], lit(text), str(pattern))
				}
				return back
			}
			roundTrip(c[2])
			if back := roundTrip(c[3]); back != day {
				t.Fatalf("%s %q of %v is read as %v", c[0], c[3], day, back)
			}
		}
	})
}
