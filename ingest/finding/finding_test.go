package finding_test

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/assaydb/assay/ingest/finding"
)

func TestManualHasTheList(t *testing.T) {
	page, err := os.ReadFile("../../docs/quality.md")
	if err != nil {
		t.Fatal(err)
	}
	table := regexp.MustCompile(`(?m)^\| finding \|.*\n(\|.*\n)+`).Find(page)

	var listed []finding.Kind
	for _, row := range regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\|").FindAllSubmatch(table, -1) {
		listed = append(listed, finding.Kind(row[1]))
	}
	if !slices.Equal(listed, finding.Kinds()) {
		t.Errorf("docs/quality.md lists %q, want %q", listed, finding.Kinds())
	}
}
