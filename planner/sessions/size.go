package sessions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// maxListed is how many of the largest entries an error lists.
const maxListed = 3

// tooLarge returns an error that lists the largest entries.
func (s *State) tooLarge(size, limit int) error {
	type part struct {
		what  string
		bytes int
	}
	var parts []part
	for name, p := range s.Prepared {
		parts = append(parts, part{fmt.Sprintf("the prepared statement %q", name), len(p.Text)})
	}

	for name, v := range s.Variables {
		parts = append(parts, part{"@" + name, len(v.String())})
	}

	slices.SortFunc(parts, func(a, b part) int {
		return cmp.Or(cmp.Compare(b.bytes, a.bytes), cmp.Compare(a.what, b.what))
	})
	var named []string
	for _, p := range parts[:min(len(parts), maxListed)] {
		named = append(named, fmt.Sprintf("%s with %d characters", p.what, p.bytes))
	}

	return errs.New(errs.Limit, "session-too-large",
		"the session would take %d bytes, but the limit is %d; the largest entries are %s",
		size, limit, strings.Join(named, ", ")).
		WithHint("free space with DEALLOCATE PREPARE name or SET @x = NULL, or send long statements directly")
}
