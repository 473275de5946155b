package covering

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// minSources is the number of small hospitals from which a table gets an index. Compaction leaves fewer of them
	// with few segments.
	minSources = 16

	// These bound a file, and so the work that an erasure causes in it.
	maxFileRows, maxFileParts = 1 << 23, 1 << 12
	// A job takes in each file with at most mergeFactor times the rows that it has so far. The files below the bounds
	// therefore double in size, and a row is rewritten once for each doubling at most.
	mergeFactor = 2
	// A file is rewritten without its retired and cold rows once they are one in maxUnwantedShare, or after a while.
	maxUnwantedShare = 8
	maxUnwantedTime  = time.Hour
)

// isIndexed reports whether a table should have an index. The index has the table's own order, so a table that is
// sorted by its patients gets none: it would rank their numbers across hospitals.
func isIndexed(snap *catalog.Snapshot, t *schema.Table) bool {
	namesPatients := func(id uint32) bool { return t.Identifies(id) || slices.Contains(t.PatientColumns(), id) }
	if len(t.SortBy) == 0 || slices.ContainsFunc(t.SortBy, namesPatients) {
		return false
	}
	counted, isOfResults := measure.RollupLayout(snap, t)
	return isOfResults && counted.Columns[0] == t.SortBy[0] && len(snap.SourceNames(t.ID)) >= minSources
}

// layoutOf describes all that a file takes from its table's definition.
func layoutOf(t *schema.Table) string {
	text := fmt.Append(nil, t.SortBy, t.Subject.Column)
	for _, c := range t.Columns {
		text = fmt.Append(text, " ", c.ID, c.Type)
	}
	return string(text)
}

// job writes one file in place of some others.
type job struct {
	parts  []schema.Part // of the new file
	rows   int64
	merged []*file
	isFull bool // more deliveries wait
}

func (j *job) fits(rows int64, parts int) bool {
	return j.rows+rows <= maxFileRows && len(j.parts)+parts <= maxFileParts
}

// content is what one file should keep.
type content struct {
	*file
	wanted    []schema.Part
	rows      int64
	hasPurged bool
}

// nextJob returns nil if the index is complete. isOld says whether a file has had unwanted rows for maxUnwantedTime.
func nextJob(v *view, isOld func(*file) bool) *job {
	j := &job{}
	waiting := v.waiting()
	for _, p := range waiting {
		if j.isFull = !j.fits(p.Rows, 1); j.isFull {
			break
		}
		j.parts, j.rows = append(j.parts, p), j.rows+p.Rows
	}
	if len(v.files) == 0 && countSources(waiting) < minSources {
		return nil
	}

	for _, c := range v.contents() {
		unwanted := c.Rows - c.rows
		isDue := unwanted > 0 && (isOld(c.file) || c.hasPurged || unwanted > c.Rows/maxUnwantedShare)
		if (isDue || c.rows <= mergeFactor*j.rows) && j.fits(c.rows, len(c.wanted)) {
			j.parts, j.rows, j.merged = append(j.parts, c.wanted...), j.rows+c.rows, append(j.merged, c.file)
		}
	}
	if len(j.parts) == 0 && len(j.merged) == 0 {
		return nil
	}
	return j
}

// waiting lists the deliveries that should be in the index and are not, by period and the newest first. A file thus
// spans few periods, and its bounds on the time exclude it from questions about the others.
func (v *view) waiting() (parts []schema.Part) {
	isCold := v.coldTest()
	for id, rows := range v.Others {
		if rows >= rollup.MinRows || isCold(id) {
			continue
		}
		if d, known := v.snap.Delivery(id); known {
			parts = append(parts, schema.Part{Delivery: id, Source: d.Source, Period: d.Period, Rows: rows, Live: true})
		}
	}
	slices.SortFunc(parts, func(a, b schema.Part) int {
		return cmp.Or(cmp.Compare(b.Period, a.Period), compareIDs(b.Delivery, a.Delivery))
	})
	return parts
}

// contents describes the files, the smallest first.
func (v *view) contents() (all []content) {
	isCold := v.coldTest()
	for i, f := range v.files {
		c := content{file: f}
		for _, p := range v.Files[i].Parts {
			if !p.Live {
				d, known := v.snap.Delivery(p.Delivery)
				c.hasPurged = c.hasPurged || !known || d.Purged
			} else if !isCold(p.Delivery) {
				c.wanted, c.rows = append(c.wanted, p), c.rows+p.Rows
			}
		}
		all = append(all, c)
	}
	slices.SortStableFunc(all, func(a, b content) int { return cmp.Compare(a.rows, b.rows) })
	return all
}

// coldTest returns a test for the deliveries with rows in the mirror alone. The operator wants those off the disks.
func (v *view) coldTest() func(delivery schema.ID) bool {
	isMarked := func(entry schema.ID) bool {
		_, marked := v.snap.ColdMark(entry)
		return marked
	}
	anyCold := v.snap.HasCold()
	return func(id schema.ID) bool {
		return anyCold && (isMarked(id) ||
			slices.ContainsFunc(v.snap.HostsOf(id), func(host *catalog.Delivery) bool { return isMarked(host.ID) }))
	}
}

func countSources(parts []schema.Part) int {
	sources := map[string]bool{}
	for _, p := range parts {
		sources[p.Source] = true
	}
	return len(sources)
}
