package jsonscan_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/jsonscan"
)

// Whatever a path selects is a complete JSON value.
func FuzzPath(f *testing.F) {
	for _, path := range []string{"$.a", "a.b[1]", `$.a."c.d"`, "a.b[k=v].n", "a.b[9].x", "a["} {
		f.Add(path, `{"a": {"b" : [ {}, {"k":"\u0076","n":[1]} ], "c.d":" [1]"}, "e":null}`)
	}
	f.Fuzz(func(t *testing.T, name, lines string) {
		path, ok := jsonscan.ParsePath(name)
		if !ok {
			return
		}
		s := jsonscan.New(strings.NewReader(lines), jsonscan.Config{
			Paths: []jsonscan.Path{path}, Nested: func(string) jsonscan.Nesting { return jsonscan.AsJSON },
		})
		for c := new(csvscan.Chunk); s.Next(c) == nil; {
			for _, field := range c.Fields {
				if value := c.Bytes(field); len(value) > 0 && !json.Valid(value) {
					t.Fatalf("%q", value)
				}
			}
		}
	})
}
