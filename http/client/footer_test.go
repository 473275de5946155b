package client

import (
	"bytes"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestFooterIsSplitOffAnywhere(t *testing.T) {
	const mark = "\x1eabc"
	rapid.Check(t, func(t *rapid.T) {
		result := rapid.StringOf(rapid.SampledFrom([]rune("\x1eab\n"))).Draw(t, "result")
		body, rows := result, ""
		if rapid.Bool().Draw(t, "has a footer") {
			body, rows = result+mark+`{"Assay-Rows":["7"]}`, "7"
		}

		var got bytes.Buffer
		s := &footerSplitter{result: &got, mark: []byte(mark)}
		for chunk := range slices.Chunk([]byte(body), rapid.IntRange(1, 40).Draw(t, "chunk")) {
			if n, err := s.Write(chunk); n != len(chunk) || err != nil {
				t.Fatal(n, err)
			}
		}
		if footer, err := s.finish(); err != nil || footer.Get("Assay-Rows") != rows || got.String() != result {
			t.Fatalf("%q, %v, %v", &got, footer, err)
		}
	})
}
