package node_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// TestHuntWithIndex is TestHuntWithRollups for a table of many small hospitals, whose nodes each have a covering index
// that is complete, behind or missing. Every fourth seed also has a large hospital, which has rollups instead.
func TestHuntWithIndex(t *testing.T) {
	span := testtier.SoakTime()
	first, seeds := uint64(1), uint64(testtier.Size(t, 1, 3))
	if given, err := strconv.ParseUint(os.Getenv("ASSAY_SEED"), 10, 64); err == nil {
		first, seeds = given, 1
	} else if span > 0 {
		first = rand.Uint64N(1 << 40)
	}
	for seed, began := first, time.Now(); seed < first+seeds || time.Since(began) < span; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			changes, questions := testtier.Size(t, 5, 12), testtier.Size(t, 4, 8)
			if span > 0 || os.Getenv("ASSAY_SEED") != "" {
				changes, questions = 30, 12
			}
			h := &indexHunt{rollupHunt: newRollupHunt(t, seed)}
			h.setUp(seed%4 == 3)
			h.run(changes, questions)
		})
	}
}

type indexHunt struct {
	*rollupHunt
	indexed int // questions whose plan has read an index
}

func (h *indexHunt) setUp(hasLarge bool) {
	h.sortByTest()
	h.loaded = h.sendSmall(indexedHospitals, 1, 30+h.rng.IntN(200))
	if hasLarge {
		h.send("H9", 2, 50_000, 10)
	}
	for range 4 {
		h.load(20)
	}
	h.optOut("'H1'", 0)
	h.catchUp(true)
}

func (h *indexHunt) sortByTest() { h.change("ALTER TABLE labs ORDER BY (test, taken)") }

// catchUp completes the index on all nodes, or on some.
func (h *indexHunt) catchUp(all bool) {
	for _, s := range h.sites {
		if all || h.rng.IntN(3) > 0 {
			s.must(s.node.Catalog().Barrier(s.ctx))
			s.index()
		}
	}
}

// question draws what no rollup can answer: rows, times, patients, windows and joins.
func (h *indexHunt) question() planner.Request {
	from := "labs"
	if len(h.versions) > 0 && h.rng.IntN(6) == 0 {
		from += fmt.Sprint(" FOR VERSION AS OF ", h.versions[h.rng.IntN(len(h.versions))])
	}
	from += " WHERE " + h.oneOf("test = 'K'", "test = 'RARE'", "test IN ('GLU', 'NA')", "test = 'none'", "test <> 'K'",
		"(test = 'TSH' OR test = 'K' AND value > 9)") + " AND " + h.oneOf("TRUE", "TRUE", "taken >= '2025-01-20'",
		"taken BETWEEN '2025-02-03' AND '2025-03-05'", "_period = '2025-01'", "_source > 'H12'", "_source <> 'H1'",
		"_source IN ('H1', 'H2')", "value > 20", "patient = 'P5'", "id % 3 = 0", "value__text IS NOT NULL")

	sql := fmt.Sprintf(h.oneOf(
		"SELECT * FROM %s",
		"SELECT * FROM %s ORDER BY id",
		"SELECT _source, _period, _delivery, _subject, id FROM %s",
		"SELECT id, taken, value FROM %s ORDER BY value DESC, taken LIMIT 7",
		"SELECT COUNT(*) FROM %s",
		"SELECT COUNT(DISTINCT _subject), MEDIAN(value), MIN(taken), MAX(taken) FROM %s",
		"SELECT _source, COUNT(DISTINCT patient), SUM(value) FROM %s GROUP BY 1",
		"SELECT DATE_TRUNC('month', taken), _period, COUNT(*), AVG(value) FROM %s GROUP BY 1, 2",
		"SELECT _subject, COUNT(*), MAX(value) FROM %s GROUP BY 1",
		"SELECT id, value - LAG(value) OVER (PARTITION BY _subject ORDER BY taken, id) FROM %s",
		"SELECT test, COUNT(*) FROM labs WHERE _subject IN (SELECT _subject FROM %s) GROUP BY 1",
		"SELECT COUNT(*), SUM(a.value - b.value) FROM (SELECT _subject s, value, taken FROM %s) a "+
			"JOIN labs b ON a.s = b._subject AND b.test = 'TSH' AND b.taken = a.taken",
	), from)
	debug := planner.Debug{
		LazySegments: int64(h.rng.IntN(4) / 3), Exchange: int64(h.rng.IntN(4) / 3), AnySources: h.rng.IntN(6) == 0,
	}
	if h.rng.IntN(2) == 0 {
		debug = planner.Debug{} // only then are probes and subtotals remembered
	}
	return planner.Request{SQL: sql, Cache: h.oneOf("", "bypass"), Debug: debug}
}

func (h *indexHunt) compare(after string, questions int) {
	h.rollupHunt.compare(after, questions/2)
	for range questions {
		asked := h.sites[h.rng.IntN(len(h.sites))]
		asked.must(asked.node.Catalog().Barrier(asked.ctx))
		if asked.readsIndex(meanOfOneTest) {
			h.indexed++
		}
		reader := h.oneOf("", "ana", "ana", "ana", "h1", "both", "few", "stella")
		if reader != "" {
			asked = asked.as(reader)
		}
		asked.expectAsFromRows(after+", as "+cmp.Or(reader, "the operator"), h.question())
	}
}

func (h *indexHunt) run(changes, questions int) {
	all := h.changes()
	all["a month"] = func() { h.loaded = append(h.loaded, h.sendSmall(indexedHospitals, 1+h.rng.IntN(4), 40)...) }
	all["a new column"] = func() { h.change(fmt.Sprintf("ALTER TABLE labs ADD COLUMN c%d INT", h.rng.Uint32())) }
	all["rollups"] = h.count
	// After these two changes the table has no index, so each is soon taken back.
	sort, lifecycle := all["a sort"], all["a lifecycle"]
	all["a sort"] = func() { sort(); h.compare("a sort", 2); h.sortByTest() }
	all["a lifecycle"] = func() {
		if h.rng.IntN(4) == 0 {
			lifecycle()
		}
	}

	h.compare("the set-up", questions)
	names := slices.Sorted(maps.Keys(all))
	for range changes {
		name := names[h.rng.IntN(len(names))]
		h.t.Log(name)
		all[name]()
		h.compare(name, questions/2)
		if h.rng.IntN(4) > 0 { // otherwise the next change comes on top
			h.catchUp(false)
			h.compare(name+" and an update", questions)
		}
	}
	if h.t.Logf("%d questions had an index", h.indexed); h.indexed == 0 {
		h.t.Error("no question had an index")
	}
}
