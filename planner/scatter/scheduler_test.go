package scatter

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/schema"
)

// disklessCluster stores no segment.
type disklessCluster struct{ *Loopback }

func (c disklessCluster) View() View { return c }

func (disklessCluster) Holders(_ *schema.Segment, to []int) []int { return to }

func TestColdSegmentsHaveOneHome(t *testing.T) {
	query := func(names ...string) *queryRun {
		c := disklessCluster{NewLoopback(operator.Env{}, nil, names...)}
		return New(Config{Local: c.Local(), Cluster: c}).newQuery(&fragment.Plan{})
	}
	all, busy := query("a", "b", "c", "d", "e"), query("d", "e", "a", "c", "b")
	absent, unreachable := query("b", "a", "c", "d"), query("a", "b", "c", "d", "e")
	busy.sched.charge(1, 1<<40)
	unreachable.sched.avoid(4)

	shares, inherited := map[string]int{}, map[string]int{}
	for i := range uint64(5000) {
		seg := &schema.Segment{}
		binary.BigEndian.PutUint64(seg.ID[8:], i)
		nodeIn := func(q *queryRun) string { return q.nodes[q.sched.assignSegment(seg, 1<<20)].Node() }

		home, heir := nodeIn(all), nodeIn(absent)
		retried, _ := all.bestHolder([]*schema.Segment{seg}, []int{3, 2, 1, 0})
		got := []string{nodeIn(busy), nodeIn(unreachable), all.nodes[retried].Node()}
		if !slices.Equal(got, []string{home, heir, heir}) || home != "e" && heir != home {
			t.Fatalf("segment %d belongs to %s, and without e to %s, but went to %v", i, home, heir, got)
		}
		if shares[home]++; home == "e" {
			inherited[heir]++
		}
	}
	for _, node := range []string{"a", "b", "c", "d"} {
		if shares[node] < 900 || shares[node] > 1100 || inherited[node] < 200 {
			t.Errorf("uneven shares %v, or heirs of e %v", shares, inherited)
		}
	}
}
