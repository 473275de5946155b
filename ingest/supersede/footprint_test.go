package supersede

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

func TestSpans(t *testing.T) {
	have := spans{{10, 20}, {30, 40}}
	for _, c := range []struct {
		added         span
		meets, covers bool
		want          spans
	}{
		{span{0, 5}, false, false, spans{{0, 5}, {10, 20}, {30, 40}}},
		{span{10, 20}, true, true, have},
		{span{19, 25}, true, false, spans{{10, 25}, {30, 40}}},
		{span{20, 30}, false, false, spans{{10, 40}}},
		{span{0, 50}, true, false, spans{{0, 50}}},
	} {
		got, meets, covers := have.with(c.added), have.meets(spans{c.added}), have.covers(c.added)
		if !slices.Equal(got, c.want) || meets != c.meets || covers != c.covers {
			t.Errorf("%v: %v, meets %t, covers %t", c.added, got, meets, covers)
		}
	}
}

func TestTooManySpansFillTheEarliestGaps(t *testing.T) {
	var all spans
	for i := range int64(maxSpans + 2) {
		all = all.with(span{10 * i, 10*i + 1})
	}
	if len(all) != maxSpans || all[0] != (span{0, 21}) {
		t.Error(all)
	}
}

func TestReach(t *testing.T) {
	for _, c := range []struct {
		reach    int
		from, to string
		want     bool
	}{
		{3, "2025-01", "2025-04", true},
		{3, "2025-01", "2025-05", false},
		{3, "2025-04", "2025-01", true},
		{3, "2025-05", "2025-01", false},
		{3, "2025-01", "backlog", true},
		{3, "", "2025-01", true},
		{schema.ReachAll, "2025-01", "1999-01", true},
	} {
		all := footprints{snap: catalog.New().Snapshot(), table: resultsTable()}
		all.table.Key.Reach = c.reach
		if all.of(&catalog.Delivery{Period: c.from}).reaches(all.of(&catalog.Delivery{Period: c.to})) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestAmendmentStoresItsFootprint(t *testing.T) {
	got := rankOneKey(t, Load, false, "1 stays 84; 12 arrives 48").Footprints()
	want := []catalog.Document{{Name: "\n2025-12", Body: `{"spans":[[20089,20120],[20423,20454]]}`}} // January, December
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
