package spreadsheet

import (
	"strings"
	"testing"
)

func TestOverlongPartNameIsRefused(t *testing.T) {
	_, err := relationships(nil, strings.Repeat("x", 60_000)+"/workbook.xml")
	if err == nil || !strings.Contains(err.Error(), "longer than 255 bytes") {
		t.Errorf("got %v", err)
	}
}
