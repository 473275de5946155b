package unpack

import (
	"bufio"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"
)

func FuzzCopyLines(f *testing.F) {
	f.Add("a\r\nb\rc\n\nd", uint8(1), uint8(9))
	f.Add(strings.Repeat("x", 2*maxPiece-1)+"\r\ny\nz", uint8(0), uint8(2))
	line := regexp.MustCompile(`[^\r\n]*(\r\n|\r|\n)`)
	f.Fuzz(func(t *testing.T, text string, skip, count uint8) {
		lines := line.FindAllString(text+".\n", -1)
		lines = lines[min(int(skip), len(lines)):]
		lines = lines[:min(int(count), len(lines))]

		var got strings.Builder
		w := lineWriter{to: bufio.NewWriter(&got), check: func(int64) error { return nil }}
		from := 1 + int64(skip)
		err := w.copyLines(iotest.HalfReader(strings.NewReader(text+".\x1a")), from, from+int64(count))
		if err != nil || w.to.Flush() != nil || got.String() != strings.Join(lines, "") || int(w.lines) != len(lines) {
			t.Fatalf("%.100q, %v", got.String(), err)
		}
	})
}
