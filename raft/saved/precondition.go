package saved

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// ETag identifies this version, also among earlier definitions of the same name.
func (h Header) ETag() string { return fmt.Sprintf(`"%s-%d"`, h.ID, h.Version) }

// Precondition makes a change depend on what is stored. The zero value always holds.
type Precondition struct {
	// The HTTP headers of these names (RFC 9110, 13.1): ETags with commas between them, or "*".
	IfMatch, IfNoneMatch string

	Version uint64 // unless 0, the version that is replaced if there is any
}

// CheckHeader takes the zero Header if nothing is stored.
func (p Precondition) CheckHeader(stored Header, what string) error {
	exists := stored.ID != ""
	if exists && p.Version != 0 && p.Version != stored.Version {
		return catalog.ErrDefinitionChanged(what)
	}
	return p.Check(stored.ETag(), exists, what)
}

// Check compares the headers with what is stored. A setting that was never made has an ETag too.
func (p Precondition) Check(etag string, exists bool, what string) error {
	matches := func(tags string) bool { return tags == "*" && exists || strings.Contains(tags, etag) }
	switch {
	case p.IfMatch != "" && !matches(p.IfMatch):
		return catalog.ErrDefinitionChanged(what)
	case matches(p.IfNoneMatch):
		return errs.New(errs.Conflict, errcode.DefinitionExists, "%s already exists", what).
			WithHint("choose another name")
	}
	return nil
}

// PreconditionFailed reports whether err says that a Precondition did not hold.
func PreconditionFailed(err error) bool {
	e := errs.As(err)
	return e != nil && (e.Code == errcode.DefinitionChanged || e.Code == errcode.DefinitionExists)
}
