package catalog

import (
	"slices"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
	"github.com/assaydb/assay/storage/wire"
)

// The kinds of the records of jobs; see package pieces.
const (
	JobKind      = "job"
	JobPieceKind = "job-piece"
	JobClaimKind = "job-claim"
)

// Claim keeps the files that a running job has written from being removed as orphans, however long it takes.
type Claim struct {
	Since time.Time `json:"since"`
	Table uint32    `json:"table,omitempty"` // whose segments it reads, and which is not compacted meanwhile
	// Patches says that it writes into the directories of committed entries.
	Patches bool `json:"patches,omitempty"`
	// HoldsLoads asks the table's loads to wait with their commits, while the job catches up with the last ones.
	HoldsLoads bool `json:"holds_loads,omitempty"`
}

// Claims returns the claims of the running jobs.
func (s *Snapshot) Claims() (all []Claim) {
	for _, body := range s.Records(JobClaimKind).Prefix("") {
		var c Claim
		if storedjson.Decode(body, &c, "a claim") != nil {
			c = Claim{} // the zero time keeps every file until the job ends
		}
		all = append(all, c)
	}
	return all
}

// IsPatching reports whether a file that a committed entry does not list may yet become one of its own.
func (s *Snapshot) IsPatching() bool {
	return slices.ContainsFunc(s.Claims(), func(c Claim) bool { return c.Patches })
}

// OrphanClock returns the time by which orphans age: now, or the start of the oldest claim.
func (s *Snapshot) OrphanClock(now time.Time) time.Time {
	for _, c := range s.Claims() {
		if c.Since.Before(now) {
			now = c.Since
		}
	}
	return now
}

// Assemble applies a command that is too large for one entry of the log. Its encoding is the bodies of the records of
// JobPieceKind whose names have a prefix.
type Assemble struct{ Prefix string }

func (*Assemble) kind() commandKind { return kindAssemble }

func (c *Assemble) wire(w *wire.Codec) { w.String(&c.Prefix) }

func (c *Assemble) apply(s *state) (Result, error) {
	var encoded []byte
	for _, body := range s.head().Records(JobPieceKind).Prefix(c.Prefix) {
		encoded = append(encoded, body...)
	}
	whole, err := Decode(encoded)
	if err != nil || whole.kind() == kindAssemble {
		return Result{}, errs.New(errs.Invalid, "bad-change", "the records %q are no command", c.Prefix)
	}
	return whole.apply(s)
}
