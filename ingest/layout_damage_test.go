package ingest_test

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// Whatever is cut from a file or added to it, reading it neither panics nor invents rows.
func TestDamagedLayouts(t *testing.T) {
	pieces := []string{"", "", `"`, `\"`, "\\\n", "'", "\n", "\r", ",", ";", " ", "\x1a", "\nSum,1\n", "\n,9\n"}
	options := []map[string]string{nil, nil, nil, {"escape": `\`}, {"quote": "none"}, {"header": "0"}, {"skip": "1"}}
	r := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		in := layouts[r.IntN(len(layouts))].in
		in = in[:min(len(in), 1+r.IntN(200))]
		for range 1 + r.IntN(4) {
			at := r.IntN(len(in) + 1)
			in = in[:at] + pieces[r.IntN(len(pieces))] + in[min(len(in), at+r.IntN(4)):]
		}

		got, err := readInMemory(t.Context(), []byte(in), options[r.IntN(len(options))])
		if lines := 1 + strings.Count(in, "\n") + strings.Count(in, "\r"); err == nil && len(got.rows) > lines {
			t.Errorf("%q gives %d rows", in, len(got.rows))
		}
	}
}
