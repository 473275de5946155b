package fragment

import (
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/timezone"
)

// wireZoneArchive ends a fragment that names a time zone with the version of the sender's archive. Nodes with different
// archives may put one instant on different days, so the receiver declines, and the task is retried on another node.
//
// That also works beside release 0.6, which takes its zones from the machine: it declines because of the trailing
// bytes, and its own fragments lack them. Fragments in UTC or at a fixed offset run on any node.
func (c *codec) wireZoneArchive() {
	if !c.namesZone || c.w.Err() != nil {
		return
	}
	archive := timezone.Version()
	if c.w.Reading() && c.w.Remaining() == 0 {
		archive = "an unknown version"
	} else {
		c.w.String(&archive)
	}
	if archive != timezone.Version() {
		c.w.Fail(errs.New(errs.Unavailable, "other-version", "the task needs the time zones of %s, this node has %s",
			archive, timezone.Version()))
	}
}
