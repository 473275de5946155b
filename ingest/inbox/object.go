package inbox

import (
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// The states of an object.
const (
	Retry  = "retry"  // waiting for an attempt
	Loaded = "loaded" // committed, or held for approval
	Dead   = "dead"   // abandoned until revived

	Withdrawn = "withdrawn" // its rows were taken back before a restore, so it is loaded again only on request
	Waiting   = "waiting"   // it will be loaded once the inbox is resumed or its checksum comes; never stored
	Unmatched = "unmatched" // its key misses the pattern; never stored
)

// Object is the record of an object's latest version.
type Object struct {
	Key      string      `json:"key"`
	Bytes    int64       `json:"bytes"`
	Modified time.Time   `json:"modified"`
	ETag     string      `json:"etag,omitempty"`
	State    string      `json:"state"`
	Tries    int         `json:"tries"`
	Next     time.Time   `json:"next_try"`
	Error    string      `json:"error,omitempty"`
	Code     string      `json:"code,omitempty"`
	Tried    []schema.ID `json:"tried,omitempty"` // deliveries of this version that were about to be committed
	Delivery schema.ID   `json:"delivery_id"`

	Source string `json:"-"` // set by Inboxes.Objects

	wanted bool        // to be loaded even if its content was withdrawn
	damage *errs.Error // why its record cannot be read
}

func newObject(i object.Info, state string) Object {
	return Object{Key: i.Key, Bytes: i.Bytes, Modified: i.Modified, ETag: i.ETag, State: state}
}

func (o *Object) matches(i object.Info) bool {
	return sameVersion(object.Info{Bytes: o.Bytes, Modified: o.Modified, ETag: o.ETag}, i)
}

// sameVersion compares two observations of a key. Files and old records have no ETag. Some S3 servers list times with
// milliseconds, whereas HEAD has whole seconds, and not all of them quote the ETag in both.
func sameVersion(a, b object.Info) bool {
	if a.ETag == "" && b.ETag == "" {
		return a.Bytes == b.Bytes && a.Modified.Equal(b.Modified)
	}
	return a.Bytes == b.Bytes && a.Modified.Sub(b.Modified).Abs() < time.Second &&
		(bareETag(a.ETag) == bareETag(b.ETag) || a.ETag == "" || b.ETag == "")
}

func bareETag(tag string) string { return strings.Trim(strings.TrimPrefix(tag, "W/"), `"`) }

const (
	minBackoff = 10 * time.Second
	maxBackoff = time.Hour
)

// fail records an error. A permanent error marks the object dead immediately.
func (o *Object) fail(err error, now time.Time) {
	o.Error, o.Code = "internal error; see the server log", "internal"
	if e := errs.As(err); e != nil {
		o.Error, o.Code = e.Error(), e.Code
	}

	for backoff := (loop.Backoff{Min: minBackoff, Max: maxBackoff}); backoff.Failures() < o.Tries; {
		o.Next = now.Add(backoff.Next())
	}
	switch errs.KindOf(err) {
	case errs.Invalid, errs.Meaning, errs.TooLarge, errs.MediaType, errs.Limit, errs.Denied, errs.Gone:
		o.State = Dead
	case errs.Conflict:
		if o.Code != codeChanged {
			o.State = Dead
		}
	}

	if o.Tries >= MaxTries {
		o.State = Dead
	}
	if o.Code == codeWithdrawn {
		o.State = Withdrawn
	}
}

const codeChanged = "object-changed"

// requeue makes the object due at the next scan, as if it had never been loaded.
func (o *Object) requeue() {
	*o = Object{Key: o.Key, Bytes: o.Bytes, Modified: o.Modified, ETag: o.ETag, State: Retry, wanted: true}
}

func byKey(a, b Object) int { return strings.Compare(a.Key, b.Key) }
