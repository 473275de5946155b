package check

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/zeebo/xxh3"
)

// Approvals keeps a file from being held for what a steward has approved for its source before.
//
// A held file lists its findings in its source's record. That record counts only once the file is approved, and a
// revert takes it back.
type Approvals struct {
	Given []string // receipt.StoredRecord.Usual, as of the source's latest file
	Asked []string // what approving this file would add to that
}

// Cover reports whether all of some findings have been approved, and asks for those that have not. A finding must name
// no patient, since its hash is stored.
func (a *Approvals) Cover(findings ...string) bool {
	covered := true
	for _, finding := range findings {
		if key := approvalKey(finding); !slices.Contains(a.Given, key) {
			covered = false
			a.ask(key)
		}
	}
	return covered
}

func approvalKey(finding string) string {
	return strconv.FormatUint(xxh3.HashString("approved "+finding)>>24, 36)
}

func (a *Approvals) ask(entry string) {
	if !slices.Contains(a.Asked, entry) {
		a.Asked = append(a.Asked, entry)
	}
}

// IsNews reports whether some faulty rows call for a warning. A rolling export repeats its faults, and they need no
// second approval while their number in a month stays the same.
func (f *File) IsNews(fault string, rows int64) bool {
	return rows > 0 && (!f.Rolling || !f.Approvals.Cover(fmt.Sprintln(fault, f.Period, rows)))
}
