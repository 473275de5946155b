package pollute

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"unicode/utf16"
)

// ObjectCases is the number of files in Objects.
const ObjectCases = 100

// objectKinds lists the kinds of JSON Lines pollution. They combine freely.
func objectKinds() []string {
	return []string{
		"keys in any order", "missing keys", "null in place of nothing", "numbers as text", "escapes", "spaces",
		"a late key", "case of keys",
		"crlf", "no last end", "blank lines", "mark", "utf-16le", "broken lines", "duplicate keys", "nested values",
		"half surrogates",
	}
}

// Objects is the JSON Lines counterpart of Corpus.
func Objects() []Case {
	kinds := objectKinds()
	out := []Case{objects(nil, 0)}
	for i, k := range kinds {
		out = append(out, objects([]string{k}, uint64(i)))
	}

	r := rand.New(rand.NewPCG(4, 2026))
	for len(out) < ObjectCases {
		var picked []string
		for _, k := range kinds {
			if r.IntN(4) == 0 {
				picked = append(picked, k)
			}
		}
		out = append(out, objects(picked, uint64(len(out))))
	}
	return out
}

// objectFile is a JSON Lines file being built.
type objectFile struct {
	r    *rand.Rand
	has  map[string]bool
	cols []column
	out  strings.Builder
	line int64
	c    Case
}

func objects(kinds []string, seed uint64) Case {
	r := rand.New(rand.NewPCG(seed, 78))
	f := &objectFile{r: r, has: map[string]bool{}, cols: baseColumns(r, rowsPerFile), line: 1}
	for _, k := range kinds {
		f.has[k] = true
	}

	f.c.Name = "objects: " + strings.Join(kinds, " + ")
	if len(kinds) == 0 {
		f.c.Name = "objects"
	}
	if f.has["a late key"] {
		f.cols = append(f.cols, column{name: "late", typ: "BIGINT"})
	}

	for i := range rowsPerFile {
		f.row(i)
	}

	f.c.Table, f.c.Data = (&file{cols: f.cols, header: true}).table(), f.encode()
	if f.has["utf-16le"] || f.has["blank lines"] { // format detection may fail
		f.c.Options = map[string]string{"format": "jsonl"}
	}
	return f.c
}

func (f *objectFile) encode() []byte {
	if f.has["utf-16le"] {
		return (&file{charset: "utf-16le", bom: true}).encode(f.out.String())
	}
	return (&file{bom: f.has["mark"]}).encode(f.out.String())
}

// row writes one line, possibly a corrupt one.
func (f *objectFile) row(i int) {
	if f.has["blank lines"] && i%9 == 3 {
		f.c.Blank++
		f.end(false)
	}

	var members, wants []string
	for k := range f.cols {
		member, want := f.member(k, i)
		if member != "" {
			members = append(members, member)
		}
		wants = append(wants, want)
	}

	if f.has["keys in any order"] && i > 0 {
		f.r.Shuffle(len(members), func(a, b int) { members[a], members[b] = members[b], members[a] })
	}

	sep := ","
	if f.has["spaces"] {
		sep = " ,\t"
	}

	text := "{" + strings.Join(members, sep) + "}"
	if spoilt := f.maybeCorrupt(i, text); spoilt != text {
		f.c.Bad = append(f.c.Bad, f.line)
		text = spoilt
	} else {
		f.c.Rows = append(f.c.Rows, strings.Join(wants, "|"))
	}
	f.out.WriteString(text)
	f.end(i == rowsPerFile-1)
}

func (f *objectFile) end(last bool) {
	switch {
	case last && f.has["no last end"]:
	case f.has["crlf"]:
		f.out.WriteString("\r\n")
	default:
		f.out.WriteString("\n")
	}
	f.line++
}

// member writes a key and its value, or nothing for a NULL.
func (f *objectFile) member(k, i int) (text, want string) {
	c := f.cols[k]
	if c.name == "late" {
		if i < rowsPerFile/2 {
			return "", "NULL"
		}
		return fmt.Sprintf(`"late":%d`, i), fmt.Sprint(i)
	}

	x := c.cells[i]
	if f.has["missing keys"] && k > 0 && i > 0 && f.r.IntN(6) == 0 {
		return "", "NULL"
	}

	key := c.name
	if f.has["case of keys"] && i > 0 && f.r.IntN(3) == 0 {
		key = strings.ToUpper(key)
	}
	if x.want == "NULL" {
		if f.has["null in place of nothing"] || i == 0 {
			return f.quoted(key) + ":null", "NULL"
		}
		return "", "NULL"
	}

	bare := c.typ == "BIGINT" || strings.HasPrefix(c.typ, "DECIMAL") || c.typ == "BOOLEAN"
	value := x.text
	if !bare || f.has["numbers as text"] {
		value = f.quoted(x.text)
	}
	if f.has["spaces"] {
		return f.quoted(key) + " : " + value + " ", x.want
	}
	return f.quoted(key) + ":" + value, x.want
}

// quoted returns a JSON string, with redundant escapes if the file calls for them.
func (f *objectFile) quoted(s string) string {
	if f.has["escapes"] {
		var b strings.Builder
		for _, u := range utf16.Encode([]rune(s)) {
			fmt.Fprintf(&b, `\u%04x`, u)
		}
		return `"` + b.String() + `"`
	}
	text, err := json.Marshal(s)
	if err != nil {
		panic("BUG: pollute: a text does not marshal: " + err.Error())
	}
	return string(text)
}

// maybeCorrupt occasionally corrupts a line so that it is rejected.
func (f *objectFile) maybeCorrupt(i int, text string) string {
	switch {
	case i == 0 || f.r.IntN(12) > 0:
	case f.has["broken lines"]:
		return []string{
			text[:len(text)-1], text + text, "nonsense", `["a"]`, text[1:], strings.Replace(text, ":", " ", 1),
		}[i%6]
	case f.has["duplicate keys"]:
		return `{"id":1,` + text[1:]
	case f.has["nested values"]:
		return []string{`{"note":{"x":1}}`, `{"id":[1,2]}`}[i%2]
	case f.has["half surrogates"]:
		return `{"name":"\ud83d"}`
	}
	return text
}
