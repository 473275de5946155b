package source_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/assaydb/assay/ingest/source"
)

func TestSurveyDoesNotDependOnReads(t *testing.T) {
	for text, want := range map[string]bool{
		"plain":                        false,
		"Caf\xe9;\xfcber;\xb5":         true,
		"M\xfcller;Köln":               false,
		"Bia\xb3ko;Krak\xf3w;S\xf3d\n": false, // Windows-1250
	} {
		var survey source.Survey
		longWord := strings.NewReader(strings.Repeat("x", 100_000) + "\n")
		err := survey.ObserveAll(io.MultiReader(longWord, iotest.OneByteReader(strings.NewReader(text))))
		if err != nil || survey.IsWindows1252() != want {
			t.Errorf("%q: got %t, %v", text, survey.IsWindows1252(), err)
		}
	}
}
