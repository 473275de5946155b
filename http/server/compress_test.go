package server_test

import (
	"bytes"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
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

// Compressors are reused, so each answer must hold its own rows and nothing of an earlier one.
func TestCompressedAnswersStayApart(t *testing.T) {
	r := start(t, setup{})
	readers := map[string]func(io.Reader) (io.Reader, error){
		"gzip": func(in io.Reader) (io.Reader, error) { return gzip.NewReader(in) },
		"zstd": func(in io.Reader) (io.Reader, error) { return zstd.NewReader(in, zstd.WithDecoderConcurrency(1)) },
	}
	for encoding, decode := range readers {
		for i := range 5 {
			text := strings.Repeat(strconv.Itoa(i), 5000/(i+1))
			a := r.send(t, "POST", "/v1/sql?format=csv", "SELECT '"+text+"' AS x", "Accept-Encoding", encoding)
			plain, err := decode(strings.NewReader(a.body))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := io.ReadAll(plain); err != nil || !slices.Equal(strings.Fields(string(got)), []string{"x", text}) {
				t.Errorf("%s, answer %d: %.40q, %v", encoding, i, got, err)
			}
		}
	}
}
