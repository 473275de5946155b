package server_test

import (
	"bytes"
	"testing"

	"github.com/klauspost/compress/gzip"
)

// Every endpoint that accepts JSON or a form also accepts it compressed.
func TestCompressedBodies(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", "n\n1\n")
	upload := r.begin(t, 4, "x.csv")
	if a := r.patch(t, upload, 0, "n\n2\n"); a.status != 204 {
		t.Fatalf("%d %s", a.status, a.body)
	}

	for _, c := range []struct{ method, path, media, body string }{
		{"PUT", "/v1/tables/t/checks", "application/json", `{}`},
		{"PUT", "/v1/tables/t/mappings/H1", "application/json", `{}`},
		{"POST", upload + "/commit", "application/x-www-form-urlencoded", "table=t"},
	} {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		if _, err := z.Write([]byte(c.body)); err != nil || z.Close() != nil {
			t.Fatal(err)
		}
		if a := r.send(t, c.method, c.path, packed.String(), "Content-Encoding", "gzip", "Content-Type",
			c.media); a.status/100 != 2 {
			t.Errorf("%s %s: %d %s", c.method, c.path, a.status, a.body)
		}
	}
}
