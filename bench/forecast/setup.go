package forecast

import (
	"fmt"
	"math"

	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/storage/plural"
)

// These follow the defaults and limits of a node.
const (
	defaultCacheBytes = 4 << 30
	usableDisk        = 0.9      // beyond it a node reports a problem
	openRequests      = 1        // for a segment's footer and index
	uploadPartBytes   = 16 << 20 // of a multipart upload
	multipartBytes    = 64 << 20 // above which an upload has parts
)

// tieredCacheBytes is the --cache-size of the set-ups that have cold periods.
const tieredCacheBytes = 500e9

// tierSetup is a way to configure the surveyed deployment.
type tierSetup struct {
	name         string
	localPeriods int
	cacheBytes   float64
}

func setups(e scale.Deployment) []tierSetup {
	recent := e.Months / 10
	all := []tierSetup{{"all on disk", e.Months, defaultCacheBytes}}
	if recent > 0 {
		all = append(all, tierSetup{fmt.Sprintf("`local_periods` %d", recent), recent, tieredCacheBytes})
	}
	return append(all, tierSetup{"`local_periods` 0", 0, tieredCacheBytes})
}

// footprint is what a set-up needs.
type footprint struct {
	segmentBytes, diskBytes float64 // per node
	monthPuts, monthGets    float64 // to mirror one month's segments

	// GETs to read one column with an empty cache: of a hospital's oldest month, of the oldest month, of all months.
	hospitalGets, periodGets, tableGets float64
}

func (u tierSetup) footprint(s *scale.Survey) (f footprint) {
	e := s.Deployment
	months := float64(e.Months)
	cold := 1 - float64(u.localPeriods)/months

	// One month more stays on disk while it waits for the mirror. A cache takes at most half of the free space.
	onDisk := min(float64(u.localPeriods+1), months) / months
	f.segmentBytes = float64(s.Bytes) * onDisk * float64(min(e.Replicas, e.Nodes)) / float64(e.Nodes)
	f.diskBytes = max((f.segmentBytes+u.cacheBytes)/usableDisk, f.segmentBytes+2*u.cacheBytes)

	segments := segmentsFor(float64(s.Segments), float64(s.Rows))
	monthly := segments / months
	f.monthPuts = monthly * uploadRequests(float64(s.Bytes)/segments)
	f.monthGets = monthly // each upload is read back
	if cold == 0 {
		return f
	}
	f.monthGets += monthly // and again before it goes cold

	perSegment := columnReads(1, float64(s.Bytes)/segments/labColumns, 0).requests
	f.hospitalGets = perSegment * float64(s.Planned(scale.OneMonth).Segments) * segments / float64(s.Segments)
	f.periodGets = perSegment * monthly
	f.tableGets = perSegment * segments * cold
	return f
}

func uploadRequests(bytes float64) float64 {
	if bytes <= multipartBytes {
		return 1
	}
	return 2 + math.Ceil(bytes/uploadPartBytes) // two begin and complete it
}

func (r *Result) setupSection() section {
	s, e := r.Survey, r.Survey.Deployment
	rows := [][]string{
		{"set-up"},
		{"`--cache-size`"},
		{"segments per node"},
		{"disk per node"},
		{"all disks"},
		{"bucket"},
		{"bucket with `--mirror-iceberg off`"},
		{"PUTs to mirror a month"},
		{"GETs to verify it"},
		{"GETs for a column of one hospital's old month"},
		{"GETs for a column of an old month"},
		{"GETs for a column of all months"},
	}
	gets := func(n float64) string {
		if n == 0 {
			return "0"
		}
		return count(n) + " (" + dollars(n/1000*r.Model.Store.GetPrice) + ")"
	}

	for _, u := range setups(e) {
		f := u.footprint(s)
		for i, cell := range []string{
			u.name, decimalBytes(u.cacheBytes), decimalBytes(f.segmentBytes), decimalBytes(f.diskBytes),
			decimalBytes(f.diskBytes * float64(e.Nodes)), decimalBytes(2 * float64(s.Bytes)),
			decimalBytes(float64(s.Bytes)), count(f.monthPuts), count(f.monthGets),
			gets(f.hospitalGets), gets(f.periodGets), gets(f.tableGets),
		} {
			rows[i] = append(rows[i], cell)
		}
	}

	return section{name: "setups", rows: rows, notes: []string{fmt.Sprintf("%g TB in %s on %s, with %s.",
		e.TB, plural.Count(e.Months, "month"), plural.Count(e.Nodes, "node"), plural.Count(e.Replicas, "replica"))}}
}

// decimalBytes uses the units in which disks and buckets are sold.
func decimalBytes(bytes float64) string {
	if bytes < 1e12 {
		return number(bytes/1e9) + " GB"
	}
	return number(bytes/1e12) + " TB"
}

func count(n float64) string {
	if n < 1e6 {
		return fmt.Sprintf("%.0f", n)
	}
	return number(n/1e6) + " million"
}
