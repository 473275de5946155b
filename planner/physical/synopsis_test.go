package physical_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// The ordinals of a platform's scans.
const (
	testOrdinal = iota
	dayOrdinal
	sourceOrdinal
	periodOrdinal
)

// platform is a catalog with one table, sorted by test and day.
type platform struct {
	t       *testing.T
	machine *catalog.Machine
	table   *schema.Table
	cache   physical.SynopsisCache
	files   map[schema.ID]schema.Segment // what each delivery was loaded as
}

func newPlatform(t *testing.T) *platform {
	p := &platform{t: t, machine: catalog.New(), files: map[schema.ID]schema.Segment{}}
	p.table = p.apply(&catalog.PutTable{Table: schema.Table{
		Name: "labs", Codec: "zstd", SortBy: []uint32{1, 2},
		Columns: []schema.Column{
			{ID: 1, Name: "test", Type: schema.TypeInt64}, {ID: 2, Name: "day", Type: schema.TypeInt64},
		},
	}}).Table
	return p
}

func (p *platform) apply(c catalog.Command) catalog.Result {
	p.t.Helper()
	res, err := p.machine.Apply(catalog.Encode(c))
	if err != nil {
		p.t.Fatal(err)
	}
	return res
}

func integer(n int) schema.Value { return schema.IntValue(schema.TypeInt64, int64(n)) }
func hospital(n int) string      { return fmt.Sprintf("H%04d", n) }
func period(month int) string    { return fmt.Sprintf("%d-%02d", 2021+month/12, 1+month%12) }

// load replaces a hospital's month with a file that has a range of tests.
func (p *platform) load(source, month, firstTest, lastTest int) {
	d := catalog.Delivery{
		ID: schema.NewID(), Table: p.table.ID, Source: hospital(source), Period: period(month), Named: true,
		RecordsIn: 10, Accepted: 10,
	}
	copy(d.SHA256[:], d.ID[:])
	seg := schema.Segment{ID: schema.NewID(), Rows: 10, Bytes: 100, Bounds: []schema.Bound{
		{Column: 1, Min: integer(firstTest), Max: integer(lastTest), Nulls: int64(firstTest % 2)},
		{Column: 2, Min: integer(30 * month), Max: integer(30*month + 29)},
	}}
	p.apply(&catalog.CommitDelivery{
		Delivery: d, Segments: []schema.Segment{seg}, Replace: true, Expect: p.table.Version, StartedAt: 1,
	})
	seg.Parts = []schema.Part{{Delivery: d.ID, Source: d.Source, Period: d.Period, Rows: 10, Live: true}}
	p.files[d.ID] = seg
}

// compact merges some deliveries that still have their own segments.
func (p *platform) compact(random *rand.Rand) {
	c := &catalog.Compact{ID: schema.NewID(), Table: p.table.ID, StartedAt: 1}
	merged := schema.Segment{ID: schema.NewID(), Bytes: 100}
	for seg := range p.machine.Snapshot().Segments(p.table.ID) {
		if _, isOwn := p.files[seg.Delivery]; !isOwn || random.IntN(20) > 0 {
			continue
		}
		if len(c.Inputs) == 0 {
			merged.Bounds = slices.Clone(seg.Bounds)
		} else {
			merged.Bounds = packed.WidenBounds(merged.Bounds, seg)
		}
		c.Inputs = append(c.Inputs, seg.Delivery)
		merged.Rows += seg.Rows
		merged.Parts = append(merged.Parts, seg.Parts...)
	}
	if c.Segments = []schema.Segment{merged}; len(c.Inputs) > 1 {
		p.apply(c)
	}
}

func (p *platform) live() (ids []schema.ID) {
	for d := range p.machine.Snapshot().Deliveries(p.table.ID) {
		if d.Removed == 0 {
			ids = append(ids, d.ID)
		}
	}
	return ids
}

func (p *platform) scan(filter expr.Expr) *logical.Scan {
	columns := []uint32{1, 2, schema.VirtualSourceID, schema.VirtualPeriodID}
	return &logical.Scan{Table: p.table, Columns: columns, Filter: filter}
}

func (p *platform) synopsis(filter expr.Expr) *physical.ScanSynopsis {
	return p.cache.For(p.scan(filter), p.machine.Snapshot(), time.UTC)
}

func comparison(ordinal int, op string, v schema.Value) expr.Expr {
	operands := []expr.Expr{&expr.Column{Index: ordinal, Typ: v.Type}, &expr.Literal{Value: v}}
	return &expr.Call{Name: op, Operands: operands, Typ: schema.TypeBoolean}
}

func randomFilter(random *rand.Rand, hospitals, depth int) expr.Expr {
	op := []string{"=", "<", ">=", "<>"}[random.IntN(4)]
	switch random.IntN(5 + 2*depth) {
	case 0:
		return comparison(testOrdinal, op, integer(random.IntN(22)))
	case 1:
		return comparison(dayOrdinal, op, integer(random.IntN(200)))
	case 2:
		return comparison(sourceOrdinal, op, schema.TextValue(hospital(random.IntN(hospitals))))
	case 3:
		return comparison(periodOrdinal, op, schema.TextValue(period(random.IntN(7))))
	case 4:
		test := &expr.Column{Index: testOrdinal, Typ: schema.TypeInt64}
		return &expr.Call{Name: "is null", Operands: []expr.Expr{test}, Typ: schema.TypeBoolean}
	}
	both := &expr.Logic{Op: expr.And}
	if random.IntN(2) == 0 {
		both.Op = expr.Or
	}
	both.Operands = []expr.Expr{randomFilter(random, hospitals, depth-1), randomFilter(random, hospitals, depth-1)}
	return both
}

// mayMatch judges a delivery as it was loaded.
func (p *platform) mayMatch(id schema.ID, filter expr.Expr) bool {
	file, columns := p.files[id], p.scan(nil).Columns
	bound := func(ordinal int) (schema.Bound, bool) {
		if ordinal >= sourceOrdinal {
			return file.VirtualBound(columns[ordinal])
		}
		return file.Bound(columns[ordinal])
	}
	return expr.Prune(filter, time.UTC, bound, file.Rows) != expr.None
}

func (p *platform) checkSynopsis(filter expr.Expr) {
	p.t.Helper()
	synopsis := p.synopsis(filter)
	if synopsis == nil {
		return
	}
	listed, deliveries := synopsis.Sources(), map[schema.ID]bool{}
	isComplete := synopsis.Deliveries(func(id schema.ID) bool {
		deliveries[id] = true
		return true
	})

	hasRows := map[string]bool{}
	for _, id := range p.live() {
		source := p.files[id].Parts[0].Source
		hasRows[source] = true
		if p.mayMatch(id, filter) && (!slices.Contains(listed, source) || isComplete && !deliveries[id]) {
			p.t.Fatalf("%v: %s or its delivery is missing", filter, source)
		}
		delete(deliveries, id)
	}
	if len(deliveries) > 0 {
		p.t.Fatalf("%v: retired deliveries are listed: %v", filter, slices.Collect(maps.Keys(deliveries)))
	}
	if !slices.IsSorted(listed) || slices.ContainsFunc(listed, func(source string) bool { return !hasRows[source] }) {
		p.t.Fatalf("%v: %q is not in order, or has a hospital without rows", filter, listed)
	}
}

func TestSynopsisOmitsNoSource(t *testing.T) {
	for _, hospitals := range []int{5, 150} {
		random := rand.New(rand.NewPCG(1, uint64(hospitals)))
		p := newPlatform(t)
		for range testtier.Size(t, 250, 600) {
			switch live := p.live(); {
			case random.IntN(30) == 0:
				p.compact(random)
			case random.IntN(6) == 0 && len(live) > 0:
				p.apply(&catalog.RevertDelivery{Delivery: live[random.IntN(len(live))]})
			default:
				p.load(random.IntN(hospitals), random.IntN(6), random.IntN(10), 10+random.IntN(10))
			}
			for range random.IntN(3) {
				p.checkSynopsis(randomFilter(random, hospitals, 2))
			}
		}
	}
}

func TestSynopsisRulesOutSources(t *testing.T) {
	for _, hospitals := range []int{10, 200} {
		p := newPlatform(t)
		last := hospitals - 1
		for source := range last {
			p.load(source, 0, 10, 20)
			p.load(source, 2, 10, 20)
		}
		p.load(last, 1, 10, 30)
		p.load(last, 5, 10, 20)
		expect := func(filter expr.Expr, want int) {
			t.Helper()
			if got := p.synopsis(filter).Sources(); len(got) != want || want == 1 && got[0] != hospital(last) {
				t.Errorf("%d hospitals, %v: %q, want %d", hospitals, filter, got, want)
			}
		}

		expect(nil, hospitals)
		expect(comparison(testOrdinal, "=", integer(15)), hospitals)
		expect(comparison(testOrdinal, "=", integer(25)), 1)
		expect(comparison(testOrdinal, "=", integer(35)), 0)
		expect(comparison(dayOrdinal, ">=", integer(100)), 1)
		expect(comparison(dayOrdinal, "<", integer(10)), last)
		expect(comparison(periodOrdinal, "=", schema.TextValue(period(1))), 1)
		expect(comparison(periodOrdinal, "=", schema.TextValue(period(3))), 0)
		expect(comparison(sourceOrdinal, "<>", schema.TextValue(hospital(3))), last)

		p.load(last, 1, 10, 20)
		expect(comparison(testOrdinal, "=", integer(25)), 0)

		recent, old := comparison(dayOrdinal, ">=", integer(40)), comparison(dayOrdinal, "<", integer(40))
		if p.synopsis(recent).FollowsLoads() != (hospitals == 200) || p.synopsis(old).FollowsLoads() {
			t.Errorf("%d hospitals: only a question about the latest month of many follows the loads", hospitals)
		}
	}
}

// costOfQuestions counts the work for the audit entries of questions that differ in their test.
type costOfQuestions struct{ decoded, decodedAfterLoad, allocations int64 }

func measureQuestions(t *testing.T, hospitals int) (cost costOfQuestions) {
	const months = 6
	p := newPlatform(t)
	for i := range hospitals * months {
		p.load(i%hospitals, i/hospitals, 0, 600)
	}

	test := 0
	ask := func() {
		test++
		synopsis, wanted := p.synopsis(comparison(testOrdinal, "=", integer(test))), 33
		done := synopsis.Deliveries(func(schema.ID) bool {
			wanted--
			return wanted > 0
		})
		if got := len(synopsis.Sources()); got != hospitals || !done {
			t.Fatalf("%d of %d hospitals are listed; the deliveries are complete: %t", got, hospitals, done)
		}
	}
	decodedBy := func(run func()) int64 {
		before := p.machine.Snapshot().Decoded()
		run()
		return p.machine.Snapshot().Decoded() - before
	}

	ask()
	p.load(70, months, 0, 600)
	cost.decodedAfterLoad = decodedBy(ask)
	p.compact(rand.New(rand.NewPCG(1, 1)))
	cost.decoded = decodedBy(func() { cost.allocations = int64(testing.AllocsPerRun(20, ask)) })
	return cost
}

func TestSynopsisCostsTheSameForManyHospitals(t *testing.T) {
	few, many := measureQuestions(t, 100), measureQuestions(t, testtier.Size(t, 500, 2000))
	if few != many || many.decoded != 0 {
		t.Errorf("questions cost %+v with few hospitals, and %+v with many", few, many)
	}
}
