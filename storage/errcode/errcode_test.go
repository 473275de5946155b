package errcode

import (
	"errors"
	"fmt"
	"testing"

	"github.com/assaydb/assay/storage/errs"
)

func TestIsLooksAtTheOutermostCode(t *testing.T) {
	changed := errs.New(errs.Conflict, RowsChanged, "the rows have changed")
	for _, c := range []struct {
		err  error
		want bool
	}{
		{nil, false},
		{errors.New(RowsChanged), false},
		{changed, true},
		{fmt.Errorf("commit: %w", changed), true},
		{errs.New(errs.Busy, "other", "gave up: %w", changed), false},
	} {
		if got := Is(c.err, RecordsChanged, RowsChanged); got != c.want {
			t.Errorf("%v: %t", c.err, got)
		}
	}
}
