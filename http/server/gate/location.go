package gate

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/errs"
)

// Locations records where the operator has named no roots. A node on loopback then reads whatever it is told to, since
// a local caller could do the same. A user may come through a proxy, so this is left to administrators.
type Locations struct {
	AnyAttachment  bool
	AnyInboxBucket bool

	Stores []string // the data directory and the mirror, which hold the files of all tables
}

// CheckAttach checks who may choose the location of an attached table.
func (l Locations) CheckAttach(c permit.Caller, location string) error {
	return cmp.Or(checkUnlisted(c, l.AnyAttachment, "--attach-root"), c.ImportFrom(location, l.Stores))
}

// CheckInbox checks who may choose the location of an inbox. Directories always need a root.
func (l Locations) CheckInbox(c permit.Caller, location string) error {
	unlisted := l.AnyInboxBucket && strings.HasPrefix(strings.ToLower(location), "s3:")
	return cmp.Or(checkUnlisted(c, unlisted, "--inbox-roots"), c.ImportFrom(location, l.Stores))
}

func checkUnlisted(c permit.Caller, unlisted bool, flag string) error {
	if !unlisted || c.Can(access.Administer) == nil {
		return nil
	}
	return errs.New(errs.Denied, "location-denied", "only an administrator may name a location that is not listed").
		WithHint("the operator can list locations with %s", flag)
}
