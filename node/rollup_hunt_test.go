package node_test

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// TestHuntWithRollups compares answers and warnings with and without rollups: right after each kind of change, while
// the rollups are behind, and again once they have followed. Every third seed has three nodes. With ASSAY_SOAK, it
// tries fresh seeds for that long, and ASSAY_SEED repeats one.
func TestHuntWithRollups(t *testing.T) {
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
				changes, questions = 30, 14
			}
			newRollupHunt(t, seed).run(changes, questions)
		})
	}
}

// rollupHunt changes a table through the first of its nodes, and asks any.
type rollupHunt struct {
	*countedLabs
	t      *testing.T
	sites  []site
	flags  []map[string]string
	mirror string

	segmentRows int64
	loaded      []schema.ID
	versions    []uint64 // catalog indexes
}

func newRollupHunt(t *testing.T, seed uint64) *rollupHunt {
	rng := rand.New(rand.NewPCG(seed, 3))
	pick := func(choices ...string) string { return choices[rng.IntN(len(choices))] }
	h := &rollupHunt{t: t, mirror: "file://" + t.TempDir(), segmentRows: []int64{0, 300, 900}[rng.IntN(3)]}

	certsDir, join := t.TempDir(), ""
	authority, _, err := certs.NewAuthority(certsDir)
	site{TB: t}.must(err)
	for i := range []int{3, 1, 1}[seed%3] {
		flags := map[string]string{"data": t.TempDir(), "mirror": h.mirror, "rollups": "always", "compact": "off"}
		if id := fmt.Sprint("n", i+1); seed%3 == 0 {
			site{TB: t}.must(authority.Add([]certs.Node{{ID: id}}))
			maps.Copy(flags, map[string]string{
				"node-id": id, "certs": filepath.Join(certsDir, id), "peer": unusedAddress(t), "gossip": unusedAddress(t),
				"join": join,
			})
			join = cmp.Or(join, flags["gossip"])
		}
		h.flags, h.sites = append(h.flags, flags), append(h.sites, h.open(flags))
	}

	h.countedLabs = newCountedLabs(h.sites[0], seed, labsShape{
		valueType: pick("DECIMAL(18,4)", "DECIMAL(9,1)", "DOUBLE", "DECIMAL(30,6)"), patientType: pick("TEXT", "TEXT", "BIGINT"),
		layout:        pick("ORDER BY (test, taken)", "ORDER BY (test, taken)", "", "PARTITION BY (test)", "ORDER BY (id)"),
		sharesNumbers: rng.IntN(5) == 0,
	})
	return h
}

func (h *rollupHunt) open(flags map[string]string) site {
	return openSite(h.t, flags, node.SegmentRows(h.segmentRows))
}

func (h *rollupHunt) source() string { return fmt.Sprint("H", h.rng.IntN(4)) }

func (h *rollupHunt) load(amended int) {
	h.loaded = append(h.loaded, h.send(h.source(), 1+h.rng.IntN(4), 200+h.rng.IntN(1800), amended))
}

// question draws an aggregation. Most can be answered from rollups, and some must not be.
func (h *rollupHunt) question() planner.Request {
	from, value, test, unit := "labs", "value", "test", "unit"
	if h.rng.IntN(2) == 0 {
		from, value, test, unit = "labs_standard", h.oneOf("value_best", "value_std"), "code_best", "unit_best"
	}
	call := func() string {
		return strings.ReplaceAll(h.oneOf("COUNT(*)", "COUNT(*)", "COUNT(v)", "COUNT(value__text)", "SUM(v)", "AVG(v)",
			"MIN(v)", "MAX(v)", "STDDEV(v)", "VAR_SAMP(v)", "MEDIAN(v)", "PERCENTILE_CONT(v, 0.9)", "PERCENTILE_DISC(v, 0.3)",
			"PERCENTILE_SIGN(v, 0.1)", "COUNT(DISTINCT v)", "COUNT(DISTINCT _source)", "COUNT(DISTINCT unit)", "MODE(v)",
			"COUNT_IF(CERTAINLY_ABOVE(value, high))", "COUNT_IF(CERTAINLY_BELOW(value, low) OR value__text IS NOT NULL)",
			"SUM(1 / (v - 7))", "AVG(v * 1e0)", "CORR(v, high)", "MAD(v)", "MIN(_period)", "SUM(v) FILTER (WHERE high > 16)",
			"GROUP_CONCAT(DISTINCT unit ORDER BY unit)", "ANY_VALUE(test_name)", "APPROX_COUNT_DISTINCT(v)",
			"MAX(value__text)", "COUNT(DISTINCT value__text)", "COUNT(DISTINCT _subject)", "MAX(taken)", "BIT_XOR(high)",
			"COUNT(taken)", "MAX(MONTH(taken))", "SUM(v) FILTER (WHERE taken >= '2025-03-01')",
		), "(v", "("+value)
	}
	key := h.oneOf(test, test, unit, "_source", "_period", "_delivery", "test_name", "value__comparator", "value",
		"WIDTH_BUCKET(value, 0, 25, 5)", "value__text IS NULL", "value > high", "value__text", test+", "+unit,
		"_source, _period", "COALESCE(value__text, 'none') = 'word'")
	where := h.oneOf("TRUE", "TRUE", "test = 'K'", "test = 'RARE'", test+" = 'glucose'", "value__text IS NULL",
		"test IN ('K', 'TSH') AND _period > '2025-01'", "_source = 'H1'", "_source <> 'H2' AND value BETWEEN 3 AND 9",
		"value > (SELECT MEDIAN(value) FROM labs WHERE test = 'K')", "test IN (SELECT test FROM labs_mapping)",
		"value__text = 'word'", "value__text <> ''", "taken < '2025-02-10'", "value__comparator IS NULL AND unit = 'mmol/L'")
	if h.rng.IntN(3) == 0 {
		key = h.oneOf(timeGroups...)
	}
	if h.rng.IntN(3) == 0 {
		where = "(" + where + h.oneOf(") AND ", ") AND ", ") OR ") + h.oneOf(timeConditions...)
	}
	if from == "labs" && len(h.versions) > 0 && h.rng.IntN(6) == 0 {
		from += fmt.Sprint(" FOR VERSION AS OF ", h.versions[h.rng.IntN(len(h.versions))])
	}

	sql := fmt.Sprintf("SELECT %s, %s, %s FROM %s WHERE %s GROUP BY %[1]s", key, call(), call(), from, where)
	switch h.rng.IntN(12) {
	case 0:
		sql = fmt.Sprintf("SELECT %s, %s FROM %s WHERE %s", call(), call(), from, where)
	case 5: // which may need no column at all
		sql = fmt.Sprintf("SELECT %s FROM %s WHERE %s", h.oneOf("COUNT(*)", "SUM(1)", "MAX(1)"), from,
			h.oneOf("TRUE", "_source = 'H1'", "_period = '2025-02'", where))
	case 1:
		sql = fmt.Sprintf("SELECT DISTINCT %s FROM %s WHERE %s", key, from, where)
	case 2:
		sql = fmt.Sprintf("SELECT %s, %s FROM %s WHERE %s GROUP BY ROLLUP (%[1]s)", key, call(), from, where)
	case 3:
		sql = "SELECT m.code, COUNT(*), COUNT(l.test), SUM(l.value * m.factor) FROM " + h.oneOf(
			"labs l JOIN labs_mapping m", "labs l LEFT JOIN labs_mapping m", "labs_mapping m LEFT JOIN labs l",
			"labs_mapping m JOIN labs l") + " ON l.test = m.test GROUP BY 1"
	case 4:
		sql = "SELECT test, COUNT(*), AVG(n) FROM (SELECT test, value AS n FROM labs WHERE " + h.oneOf("TRUE", "high > 16") +
			" UNION ALL SELECT test, " + h.oneOf("low FROM labs", "id FROM labs", "factor FROM labs_mapping") + ") u GROUP BY 1"
	}
	debug := planner.Debug{LazySegments: int64(h.rng.IntN(4) / 3)}
	return planner.Request{SQL: sql, Cache: h.oneOf("", "bypass"), Zone: h.oneOf(timeZones...), Debug: debug}
}

func (h *rollupHunt) compare(after string, questions int) {
	h.versions = append(h.versions, h.node.Catalog().Snapshot().Index())
	page := h.page()
	for i := range questions {
		req := page[h.rng.IntN(len(page))]
		if i%4 != 0 {
			req = h.question()
		}
		asked := h.sites[h.rng.IntN(len(h.sites))]
		asked.eventually("the catalog", func() bool {
			return asked.node.Catalog().Snapshot().Index() >= h.versions[len(h.versions)-1]
		})
		reader := h.oneOf("", "ana", "ana", "ana", "h1", "both", "few", "stella")
		if reader != "" {
			asked = asked.as(reader)
		}
		asked.expectAsFromRows(after+", as "+cmp.Or(reader, "the operator"), req)
	}
}

// mayRefuse lets a random change fail for a reason that it explains.
func (h *rollupHunt) mayRefuse(err error) {
	h.Helper()
	if kind := errs.KindOf(err); kind != errs.Conflict && kind != errs.Meaning && kind != errs.Gone {
		h.must(err)
	}
}

func (h *rollupHunt) change(sql string) {
	h.Helper()
	_, err := h.try(planner.Request{SQL: sql})
	h.mayRefuse(err)
}

func (h *rollupHunt) changes() map[string]func() {
	patient := func() int { return h.rng.IntN(countedPatients) * h.rng.IntN(2) } // half have the rare test
	return map[string]func(){
		"a load":         func() { h.load(0) },
		"amendments":     func() { h.load(1 + h.rng.IntN(2)*h.rng.IntN(100)) },
		"an opt-out":     func() { h.optOut("'"+h.source()+"'", patient()) },
		"opt-outs":       func() { h.optOut("'H1'", patient()); h.optOut("'H2'", patient()) },
		"a wish for all": func() { h.optOut("NULL", patient()) },
		"a withdrawn opt-out": func() {
			h.change("DELETE FROM opt_outs WHERE " + h.oneOf("source = 'H1'", "source IS NULL", "source <> 'H1'"))
		},
		"a revert": func() {
			_, err := h.node.Loader().Revert(h.ctx, h.loaded[len(h.loaded)-1-h.rng.IntN(2)], txn.Choices{})
			if !errs.Is(err, errs.NotFound) {
				h.mayRefuse(err)
			}
		},
		"a correction": func() {
			h.change(fmt.Sprintf(h.oneOf("UPDATE labs SET value = 99 WHERE id = %d", "DELETE FROM labs WHERE id %% 400 = %d %% 400",
				"UPDATE labs SET value__text = '' WHERE id %% 99 = %d %% 99", "UPDATE labs SET patient = '1000' WHERE id = %d"), 1+h.rng.IntN(h.nextID)))
		},
		"other times": func() {
			h.change(fmt.Sprintf("UPDATE labs SET taken = %s WHERE _source = '%s' AND %s",
				h.oneOf("NULL", "taken + INTERVAL 3 DAY", "'2025-03-01 00:00:00'"), h.source(),
				h.oneOf("_period = '2025-02'", "id % 500 = 0")))
		},
		"an erasure": func() {
			report, err := h.node.Erasures().Start(h.ctx, people(h.patient(1+h.rng.IntN(countedPatients-1))+"@"+h.source()))
			if h.mayRefuse(err); err == nil {
				h.awaitErasure(report.ID)
			}
		},
		"a compaction": func() {
			_, err := h.node.Compact(h.ctx, h.table("labs").ID, nil)
			h.mayRefuse(err)
		},
		"a retype": func() {
			to := []schema.Type{schema.DecimalType(12, 2), schema.DecimalType(25, 3), schema.TypeDouble}[h.rng.IntN(3)]
			request := &rewrite.RetypeRequest{Table: "labs", Column: h.oneOf("value", "high"), Type: to}
			_, err := h.node.Rewriter().Retype(h.ctx, request)
			h.mayRefuse(err)
		},
		"a wider column": func() {
			_, _ = h.try(planner.Request{SQL: "ALTER TABLE labs MODIFY COLUMN " + h.oneOf("value", "low") + " DECIMAL(38,8)"})
			h.optOut("NULL", patient())
		},
		"a mapping": func() {
			h.sql(fmt.Sprintf("UPDATE labs_mapping SET factor = 0.05%d WHERE unit = 'mg/dL'", h.rng.IntN(99)))
		},
		"another measure": func() {
			c := countedColumns
			c.RefLow = h.oneOf("", "low")
			h.must(measure.Declare(h.ctx, h.node.Catalog(), h.table("labs"), c))
		},
		"a policy": func() {
			h.sql("DROP ROW POLICY IF EXISTS part ON labs", "CREATE ROW POLICY part ON labs AS RESTRICTIVE TO few USING ("+
				h.oneOf("unit = 'mg/dL' OR test = 'K'", "_source IN ('H0', 'H1')", "_period >= '2025-02'", "id % 2 = 0",
					"taken >= '2025-02-01'", "taken < '2025-03-15' OR test = 'K'")+")")
		},
		"a lifecycle": func() {
			h.putDocument("labs", catalog.LifecycleKind, fmt.Sprintf(`{"local_periods":%d,"unit":"month"}`, h.rng.IntN(2)))
		},
		"another subject": func() { h.change("ALTER TABLE labs SET SUBJECT (patient)" + h.oneOf("", " PER SOURCE")) },
		"a sort":          func() { h.change("ALTER TABLE labs ORDER BY (" + h.oneOf("test, taken", "taken") + ")") },
		"a purge":         h.purge,
		"a restart":       h.restart,
		"a restore":       h.restore,
	}
}

// purge ends the history, which drops the segments and rollups that only it has needed.
func (h *rollupHunt) purge() {
	ahead := time.Now().Add(30 * 24 * time.Hour).UnixMicro()
	_, err := h.node.Catalog().Propose(h.ctx, &catalog.PurgeExpired{Now: ahead})
	h.must(err)
	h.versions = nil
}

func (h *rollupHunt) restart() {
	i := h.rng.IntN(len(h.sites))
	h.optOut("'H0'", h.rng.IntN(countedPatients)) // which the rollups have had no time to follow
	h.must(h.sites[i].close())
	h.sites[i] = h.open(h.flags[i])
	h.site = h.sites[0]
	for _, s := range h.sites {
		s.eventually("a leader", func() bool { return s.node.Ready() == nil && s.node.Catalog().Barrier(s.ctx) == nil })
	}
}

// restore gives a single node a new disk.
func (h *rollupHunt) restore() {
	if len(h.sites) > 1 {
		h.restart()
		return
	}
	h.must(h.node.Close())
	h.flags[0]["data"] = filepath.Join(h.t.TempDir(), "data")
	_, err := node.Restore(h.ctx, node.RestoreOptions{
		From: h.mirror, Data: h.flags[0]["data"], Lazy: h.rng.IntN(2) == 0, Logger: slog.New(slog.DiscardHandler),
		Progress: func(int64, int64) {},
	})
	h.must(err)
	h.sites[0] = h.open(h.flags[0])
	h.site, h.versions = h.sites[0], nil
}

func (h *rollupHunt) run(changes, questions int) {
	for range 6 {
		h.load(20)
	}
	h.optOut("'H1'", 0)
	h.count()
	for _, req := range h.page() {
		h.as("ana").expectAsFromRows("the set-up", req)
	}

	all := h.changes()
	names := slices.Sorted(maps.Keys(all))
	for range changes {
		name := names[h.rng.IntN(len(names))]
		h.t.Log(name)
		all[name]()
		h.compare(name, questions/2)
		if h.rng.IntN(4) > 0 { // otherwise the next change comes on top
			h.count()
			h.compare(name+" and a count", questions)
			h.eventually("an analyst's rollups after "+name, func() bool { // the job of a sort may still replace segments
				return strings.Contains(h.as("ana").rollupLines("SELECT test, COUNT(*) FROM labs GROUP BY 1"), ": used")
			})
		}
	}
}
