package jsondoc_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/expr/jsondoc"
)

func drawDocument(r *rand.Rand, depth int) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	space := func() string { return one("", "", " ", "\r\n\t") }
	kind := r.IntN(3)
	if depth == 0 || kind == 0 {
		return one("0", "-0.5", "12e+3", "1E9", "true", "false", "null", `""`, `"a, }"`,
			`"Hämoglobin [g/dl] #!"`, `"\"\\\/\n\u00fC"`, "\"\xffü\"")
	}

	var members []string
	for range r.IntN(4) {
		key := ""
		if kind == 1 {
			key = space() + one(`"a"`, `"b"`, `"\u0061"`, `""`) + space() + ":"
		}
		members = append(members, key+space()+drawDocument(r, depth-1)+space())
	}
	return []string{1: "{", "["}[kind] + strings.Join(members, ",") + []string{1: "}", "]"}[kind]
}

// checkDocument compares the verdict on a text, and its member "a", with those of encoding/json.
func checkDocument(t *testing.T, text []byte) bool {
	t.Helper()
	_, ok := jsondoc.Validate(text)
	mayBeTooDeep := bytes.Count(text, []byte("["))+bytes.Count(text, []byte("{")) > 100
	if ok != json.Valid(text) && (ok || !mayBeTooDeep) {
		t.Fatalf("%q is valid: %v", text, ok)
	}

	var members map[string]json.RawMessage
	if ok {
		_ = json.Unmarshal(text, &members) // other values than objects have none
	}
	path, _ := jsondoc.ParsePath("$.a")
	if got := bytes.Join(path.Append(nil, text), nil); !bytes.Equal(got, members["a"]) {
		t.Fatalf("%q has the member %q, want %q", text, got, members["a"])
	}
	return ok
}

func TestValidateAsEncodingJSON(t *testing.T) {
	const strays = "{}[],:\"\\-+.0 1eEuxtn\x00\x1f\v"
	r, valid := rand.New(rand.NewPCG(12, 29)), 0
	for range 60_000 {
		text := []byte(" " + drawDocument(r, r.IntN(4)) + "\n")
		switch at, stray := r.IntN(len(text)), strays[r.IntN(len(strays))]; r.IntN(5) {
		case 0:
			text = text[:at]
		case 1:
			text[at] = stray
		case 2:
			text = append(text[:at], text[at+1:]...)
		case 3:
			text = append(append(text[:at:at], stray), text[at:]...)
		}
		if checkDocument(t, text) {
			valid++
		}
	}
	if valid < 15_000 || valid > 45_000 {
		t.Errorf("%d texts are valid", valid)
	}
}

func TestValidateLimitsDepth(t *testing.T) {
	for depth, want := range map[int]bool{100: true, 101: false, 1 << 20: false} {
		if _, ok := jsondoc.Validate([]byte(strings.Repeat("[", depth) + strings.Repeat("]", depth))); ok != want {
			t.Errorf("%d levels are valid: %v", depth, ok)
		}
	}
}

func FuzzValidate(f *testing.F) {
	f.Add([]byte(`{"a": [1.5e-3, "\u00e4\n", null], "b": {"a": true}}`))
	f.Fuzz(func(t *testing.T, text []byte) { checkDocument(t, text) })
}
