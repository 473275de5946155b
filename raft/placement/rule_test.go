package placement_test

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

func members(n int, change func(i int, m *catalog.Member)) []catalog.Member {
	list := make([]catalog.Member, n)
	for i := range list {
		list[i] = catalog.Member{ID: fmt.Sprintf("n%d", i+1), Role: "all"}
		if change != nil {
			change(i, &list[i])
		}
	}
	return list
}

// segment returns ids that differ as those of one upload do: in a few bits.
func segment(i int) (id schema.ID) {
	copy(id[:], "\x01\x9b\x2d\x10\xaa\x11\x70\x00\x80\x00")
	binary.BigEndian.PutUint32(id[12:], uint32(i))
	return id
}

const many = 60_000

func TestSharesFollowWeights(t *testing.T) {
	for name, c := range map[string]func(i int, m *catalog.Member){
		"equal":    nil,
		"weighted": func(i int, m *catalog.Member) { m.Weight = uint32(1 + i%3) },
	} {
		list := members(9, c)
		rule := placement.New(list, 1)
		count, sum := map[string]float64{}, 0.0
		for i := range many {
			count[rule.Holders(segment(i), nil)[0]]++
		}

		for _, m := range list {
			sum += float64(max(m.Weight, 1))
		}

		for _, m := range list {
			want := many * float64(max(m.Weight, 1)) / sum
			if got := count[m.ID]; math.Abs(got-want) > 5*math.Sqrt(want) {
				t.Errorf("%s: %s holds %v segments, want about %.0f", name, m.ID, got, want)
			}
		}
	}
}

// Adding or removing a member moves only that member's replicas.
func TestMinimalMovement(t *testing.T) {
	all := members(8, func(i int, m *catalog.Member) { m.Weight = uint32(1 + i%2) })
	before, after := placement.New(all[:7], 3), placement.New(all, 3)
	moved := 0
	for i := range many {
		a, b := before.Holders(segment(i), nil), after.Holders(segment(i), nil)
		if !slices.Contains(b, "n8") {
			if !slices.Equal(a, b) {
				t.Fatalf("segment %d moved from %v to %v, though the new member does not hold it", i, a, b)
			}
			continue
		}
		moved++
		left := slices.DeleteFunc(b, func(id string) bool { return id == "n8" })
		if !slices.Equal(left, a[:2]) {
			t.Fatalf("segment %d moved from %v to %v and n8", i, a, left)
		}
	}

	if want := 3 * many * 2 / 11; moved > want { // less than proportional, since no member stores a segment twice
		t.Errorf("%d segments moved, want at most %d", moved, want)
	}
}

func TestReplicasSpanZones(t *testing.T) {
	for _, c := range []struct{ zones, replicas int }{{3, 2}, {3, 3}, {2, 3}, {1, 2}, {2, 5}} {
		list := members(9, func(i int, m *catalog.Member) { m.Zone = fmt.Sprint("z", i%c.zones) })
		zone := map[string]string{}
		for _, m := range list {
			zone[m.ID] = m.Zone
		}

		rule := placement.New(list, c.replicas)
		for i := range 2000 {
			got, in := rule.Holders(segment(i), nil), map[string]int{}
			for _, id := range got {
				in[zone[id]]++
			}

			even := (c.replicas + c.zones - 1) / c.zones
			for z, n := range in {
				if n > even {
					t.Fatalf("%d replicas in %d zones: %v has %d in %s", c.replicas, c.zones, got, n, z)
				}
			}

			if slices.Sort(got); len(slices.Compact(got)) != c.replicas {
				t.Fatalf("%d replicas in %d zones: holders %v", c.replicas, c.zones, got)
			}
		}
	}
}

func TestIneligibleMembers(t *testing.T) {
	list := members(5, func(i int, m *catalog.Member) {
		m.Role = []string{"all", "query", "all", "", "all"}[i]
		m.State = []string{"", "", "draining", "", "drained"}[i]
	})
	rule := placement.New(list, 3)
	if got := rule.IDs(); !slices.Equal(got, []string{"n1", "n4"}) {
		t.Fatalf("%v hold segments", got)
	}
	if got := rule.Holders(segment(1), nil); len(got) != 2 || rule.Replicas() != 2 {
		t.Fatalf("three replicas on two members: %v", got)
	}

	if rule.Holds("n2", segment(1)) || !rule.Holds("n1", segment(1)) {
		t.Fatal("Holds and Holders disagree")
	}
	if got := placement.New(nil, 2).Holders(segment(1), nil); got != nil {
		t.Fatalf("no members, but %v", got)
	}
}

// The test also covers fingerprints.
func TestMemberOrderIsIrrelevant(t *testing.T) {
	list := members(6, func(i int, m *catalog.Member) { m.Zone = fmt.Sprint(i % 4) })
	a := placement.New(list, 2)
	slices.Reverse(list)
	b := placement.New(list, 2)
	for i := range 100 {
		if x, y := a.Holders(segment(i), nil), b.Holders(segment(i), nil); !slices.Equal(x, y) {
			t.Fatalf("%v and %v", x, y)
		}
	}

	if a.Fingerprint() != b.Fingerprint() || a.Fingerprint() == placement.New(list, 3).Fingerprint() ||
		a.Fingerprint() == placement.New(list[1:], 2).Fingerprint() {
		t.Fatal("fingerprints")
	}
}

// TestGolden fails when placement changes, which would move every segment of every cluster at the next upgrade.
func TestGolden(t *testing.T) {
	for name, c := range map[string]struct {
		rule *placement.Rule
		want uint64
	}{
		"equal": {placement.New(members(5, nil), 2), 0x23ab5f83968147d3},
		"weights": {
			placement.New(members(7, func(i int, m *catalog.Member) { m.Weight = uint32(i) }), 3), 0xe4c125b6d2c43c85,
		},
		"zones": {
			placement.New(members(7, func(i int, m *catalog.Member) { m.Zone = fmt.Sprint("z", i%3) }), 2),
			0x11f7f0f9a20b2d3e,
		},
	} {
		h := xxh3.New()
		for i := range 10_000 {
			fmt.Fprintln(h, c.rule.Holders(segment(i), nil))
		}
		if got := h.Sum64(); got != c.want {
			t.Errorf("%s: placement changed: 0x%016x, want 0x%016x; segment 0 is on %v",
				name, got, c.want, c.rule.Holders(segment(0), nil))
		}
	}
}

func BenchmarkOrdinals(b *testing.B) {
	for name, change := range map[string]func(i int, m *catalog.Member){
		"plain":   nil,
		"weights": func(i int, m *catalog.Member) { m.Weight = uint32(i) },
		"zones":   func(i int, m *catalog.Member) { m.Zone = fmt.Sprint(i % 3) },
		"crowded": func(i int, m *catalog.Member) { m.Zone = fmt.Sprint(i % 2); m.Weight = uint32(i) },
	} {
		b.Run(name, func(b *testing.B) {
			rule := placement.New(members(50, change), 3)
			b.ReportAllocs()
			var to [8]int
			for i := range b.N {
				rule.Ordinals(segment(i), to[:0])
			}
		})
	}
}
