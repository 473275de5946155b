package jsonscan_test

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/jsonscan"
)

// randomJSON writes lines from few keys and values, so that keys repeat and paths often match.
type randomJSON struct{ *rand.Rand }

func (r randomJSON) pick(choices ...string) string { return choices[r.IntN(len(choices))] }

func (r randomJSON) space() string { return r.pick("", "", "", "", " ", "\t ") }

func (r randomJSON) object(depth int) string {
	var members []string
	for _, i := range r.Perm(4)[:r.IntN(5)] {
		key := "abkx"[i:][:1]
		if r.IntN(8) == 0 {
			key = r.pick("A", `\u0061`, "a.b", "\u212a", " b", "", "new"+r.pick("1", "2"), strings.Repeat("long", 40))
		}
		members = append(members, r.space()+`"`+key+`"`+r.space()+":"+r.value(depth))
	}
	return "{" + strings.Join(members, ",") + r.space() + "}"
}

func (r randomJSON) value(depth int) (text string) {
	switch kind := r.IntN(7); {
	case kind < 2 && depth < 4:
		text = r.object(depth + 1)
	case kind < 4 && depth < 4:
		elements := make([]string, r.IntN(4))
		for i := range elements {
			elements[i] = r.value(depth + 1)
		}
		text = "[" + strings.Join(elements, ",") + "]"
	case r.IntN(10) == 0: // a special byte at each position of a machine word
		special := r.pick(`\"`, `\\`, "é", "\xa2\xdc\x80", "\x7f", "!#[]", `\ud83d`, `\u0000`, `\n`, "\x1f")
		text = `"` + strings.Repeat("s", r.IntN(18)) + special + strings.Repeat("t", r.IntN(18)) + `"`
	default:
		text = r.pick(`"v"`, `"v"`, `"\u0076"`, `"w"`, `""`, `"[1]"`, "1.5", "-2e3", "true", "null")
	}
	return r.space() + text + r.space()
}

func (r randomJSON) lines() string {
	var out strings.Builder
	for range 12 {
		line := r.object(0)
		if at := r.IntN(len(line)); r.IntN(6) == 0 {
			line = line[:at] + r.pick("", `"`, ",", "]", "}", `\`, line[at+1:])
		}
		out.WriteString(line + "\n")
	}
	return out.String()
}

func (r randomJSON) config() jsonscan.Config {
	salt := r.IntN(4)
	cfg := jsonscan.Config{Point: r.pick(".", ",")[0], Nested: func(key string) jsonscan.Nesting {
		if salt == 0 {
			return jsonscan.Nesting(len(key) % 4)
		}
		return jsonscan.Nesting(salt)
	}}
	for range r.IntN(8) {
		name := r.pick("$.", "") + r.pick("a", "b", `"a.b"`)
		for range r.IntN(4) {
			name += r.pick(".a", ".A", ".b", ".k", "[0]", "[1]", "[k=v]", "[a=v]")
		}
		if path, ok := jsonscan.ParsePath(name); ok {
			cfg.Paths = append(cfg.Paths, path)
		}
	}
	return cfg
}

// The digest comes from a scanner that looked up every key and followed each path on its own. It covers cells, faults
// and their positions, the order of keys, and unmatched paths.
func TestRandomLinesKeepTheirResults(t *testing.T) {
	const want = "ebc74e09dbb2da01"
	r, digest := randomJSON{rand.New(rand.NewPCG(1, 2))}, sha256.New()
	for range 3000 {
		s := jsonscan.New(strings.NewReader(r.lines()), r.config())
		records, err := scan(t, s)
		fmt.Fprintln(digest, records, err, s.Keys(), s.UnmatchedPaths(), s.AcceptedStrays())
	}
	if got := fmt.Sprintf("%x", digest.Sum(nil)[:8]); got != want {
		t.Errorf("the digest is %s, want %s", got, want)
	}
}

// A line that repeats the shape of an earlier one, with other values or with a fault, is read as if it came first.
func TestShapesChangeNoResult(t *testing.T) {
	r := randomJSON{rand.New(rand.NewPCG(3, 4))}
	values := regexp.MustCompile(`"[vw]"|1\.5|true|null`)
	another := func(old string) string {
		return r.pick(old, old, old, `"v"`, `"w"`, `"\u0076"`, `""`, "7", "-", "null", "{}", "[1]", `"\x"`, "01")
	}
	for range 1000 {
		first, cfg := r.lines(), r.config()
		text := first + first + values.ReplaceAllStringFunc(first+first, another)
		var results [2]string
		for i := range results {
			s := jsonscan.New(strings.NewReader(text), cfg)
			if i == 1 {
				s.Plain()
			}
			records, err := scan(t, s)
			results[i] = fmt.Sprintln(records, err, s.Keys(), s.UnmatchedPaths(), s.AcceptedStrays())
		}
		if results[0] != results[1] {
			t.Fatalf("%s\ngives %s\nwant  %s", text, results[0], results[1])
		}
	}
}
