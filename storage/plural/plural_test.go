package plural_test

import (
	"testing"

	"github.com/assaydb/assay/storage/plural"
)

func TestCount(t *testing.T) {
	for _, c := range []struct {
		n          int
		noun, want string
	}{
		{1, "segment", "1 segment"},
		{0, "segment", "0 segments"},
		{1, "delivery", "1 delivery"},
		{2, "held delivery", "2 held deliveries"},
		{21, "key", "21 keys"},
		{2, "batch", "2 batches"},
		{2, "inbox", "2 inboxes"},
		{2, "address", "2 addresses"},
	} {
		if got := plural.Count(c.n, c.noun); got != c.want {
			t.Errorf("Count(%d, %q) = %q, want %q", c.n, c.noun, got, c.want)
		}
	}
}
