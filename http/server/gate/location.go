package gate

import (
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
}

// CheckAttach checks who may choose the location of an attached table.
func (l Locations) CheckAttach(c permit.Caller) error {
	return checkUnlisted(c, l.AnyAttachment, "--attach-root")
}

// CheckInbox checks who may choose the location of an inbox. Directories always need a root.
func (l Locations) CheckInbox(c permit.Caller, location string) error {
	return checkUnlisted(c, l.AnyInboxBucket && strings.HasPrefix(strings.ToLower(location), "s3:"), "--inbox-roots")
}

func checkUnlisted(c permit.Caller, unlisted bool, flag string) error {
	if !unlisted || c.Can(access.Administer) == nil {
		return nil
	}
	return errs.New(errs.Denied, "location-denied", "only an administrator may name a location that is not listed").
		WithHint("the operator can list locations with %s", flag)
}
