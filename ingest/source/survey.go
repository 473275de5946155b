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
	isUTF8  bool     // a piece that is not ASCII was valid UTF-8
	words   []string // distinct and not ASCII; at most maxWords
}

// Observe examines a piece that does not split a word.
func (s *Survey) Observe(b []byte) {
	if s.isUTF8 || s.refuted && len(s.words) == maxWords || batch.IsASCII(b) {
		return
	}
	s.refuted = s.refuted || refutesWindows1252(b)
	if s.isUTF8 = utf8.Valid(b); !s.isUTF8 && len(s.words) < maxWords {
		words, valid := legacyWords(b)
		s.Merge(Survey{words: words, isUTF8: s.refuted && 4*valid > len(words)})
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
	s.refuted, s.isUTF8 = s.refuted || other.refuted, s.isUTF8 || other.isUTF8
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

// CheckCodePage refuses the pieces if they would be refused as one small file, for being in another code page.
func (s *Survey) CheckCodePage() error {
	if s.isUTF8 {
		return nil
	}
	return checkCodePage([]byte(strings.Join(s.words, "\n")), func(string) string { return "a word" })
}
