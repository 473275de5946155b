package node_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

func TestColdCacheOutlivesRestartsButNotErasures(t *testing.T) {
	dir := t.TempDir()
	authority, _, err := certs.NewAuthority(dir)
	site{TB: t}.must(err)
	site{TB: t}.must(authority.Add([]certs.Node{{ID: "n1"}, {ID: "q1"}}))
	mirror := "file://" + t.TempDir()
	flagsOf := func(id string) map[string]string {
		return map[string]string{
			"node-id": id, "certs": filepath.Join(dir, id), "peer": unusedAddress(t), "gossip": unusedAddress(t),
			"mirror": mirror, "data": t.TempDir(), "replicas": "1", "result-cache": "off",
		}
	}
	first, second := flagsOf("n1"), flagsOf("q1")
	second["join"], second["role"] = first["gossip"], "query"

	s := openSite(t, first).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)")
	var cold []schema.Segment
	for _, row := range []string{"P8,K,1\nP7,K,1\n", "P9,K,1\n"} {
		id := s.deliver("labs", "H"+row[1:2], "2025-01", labColumns+row).DeliveryID
		for seg := range s.node.Catalog().Snapshot().SegmentsOf(id) {
			cold = append(cold, *seg)
		}
	}
	s.putDocument("labs", catalog.LifecycleKind, `{"local_periods":1,"unit":"month"}`)

	// Only the home of a segment would read it in a query.
	read := func(q site) (fetched int64) {
		for _, seg := range cold {
			q.eventually("a cold segment", func() bool {
				return q.node.Catalog().Snapshot().IsCold(seg.Delivery, seg.ID)
			})
			_, release, err := q.node.Store().OpenSegment(q.ctx, &seg)
			q.must(err)
			release()
		}
		return q.node.Store().FetchedBytes()
	}
	for _, start := range []string{"first", "second"} {
		t.Run(start, func(t *testing.T) {
			if fetched := read(openSite(t, second)); (fetched > 0) != (start == "first") {
				t.Errorf("%d bytes were fetched", fetched)
			}
		})
	}

	isCached := func(seg schema.Segment) bool {
		names, _ := filepath.Glob(filepath.Join(second["data"], "cache", "*"))
		return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, seg.ID.String()) })
	}
	s.erase("P8")
	openSite(t, second)
	s.eventually("the erased rows to leave the cache", func() bool { return !isCached(cold[0]) })
	if !isCached(cold[1]) {
		t.Error("another delivery has left it too")
	}
}
