package source

import (
	"bufio"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/batch"
)

// Survey finds out piece by piece whether a text is Windows-1252. It judges the words of all pieces together, so the
// answer does not depend on where the text was cut. The zero value is ready for use.
type Survey struct {
	refuted bool
	words   []string // distinct and not ASCII; at most maxWords
}

// Observe examines a piece that does not split a word.
func (s *Survey) Observe(b []byte) {
	if s.refuted || batch.IsASCII(b) {
		return
	}
	s.refuted = refutesWindows1252(b)
	if !s.refuted && len(s.words) < maxWords {
		words, _ := legacyWords(b)
		s.Merge(Survey{words: words})
	}
}

// ObserveAll reads r until it ends or refutes Windows-1252.
func (s *Survey) ObserveAll(r io.Reader) error {
	pieces := bufio.NewScanner(r)
	pieces.Buffer(make([]byte, bufio.MaxScanTokenSize), bufio.MaxScanTokenSize)
	pieces.Split(splitBetweenWords)
	for !s.refuted && pieces.Scan() {
		s.Observe(pieces.Bytes())
	}
	return pieces.Err()
}

// splitBetweenWords is the bufio.SplitFunc of ObserveAll. It splits only a word that fills the buffer.
func splitBetweenWords(data []byte, atEOF bool) (int, []byte, error) {
	n := len(data)
	for !atEOF && n > 0 && (data[n-1] >= utf8.RuneSelf || isLetter(data[n-1])) {
		n--
	}
	switch {
	case n > 0:
		return n, data[:n], nil
	case len(data) == bufio.MaxScanTokenSize:
		return len(data), data, nil
	}
	return 0, nil, nil
}

// Merge adds the survey of other pieces.
func (s *Survey) Merge(other Survey) {
	s.refuted = s.refuted || other.refuted
	for _, word := range other.words {
		if len(s.words) < maxWords && !slices.Contains(s.words, word) {
			s.words = append(slices.Clip(s.words), word) // copies of s share the array
		}
	}
}

// IsWindows1252 reports whether the pieces would pass for Windows-1252 as one small file.
func (s *Survey) IsWindows1252() bool {
	sample := []byte(strings.Join(s.words, "\n"))
	return !s.refuted && LooksWindows1252(sample) && CheckCodePage(sample) == nil
}
