package supersede

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// resultsTable has the key id and the subject patient. The status X withdraws a result.
func resultsTable() *schema.Table {
	t := &schema.Table{ID: 1, Name: "labs"}
	for i, name := range []string{"id", "patient", "value", "status"} {
		t.Columns = append(t.Columns, schema.Column{ID: uint32(i + 1), Name: name, Type: schema.TypeVarchar})
	}
	t.Subject.Column = 2
	t.Key.Reach = schema.DefaultReach
	t.Key.SetColumnIDs([]uint32{1})
	t.Key.SetWithdrawn(4, []string{"X"})
	return t
}

func newRequest(t *testing.T, cause Cause) Request {
	return Request{
		Cause: cause, Table: resultsTable(), Snapshot: catalog.New().Snapshot(),
		Sort: sink.Config{TempDir: t.TempDir(), MemoryBytes: 1 << 20},
	}
}

// shelvesAfter returns the shelf of every row once the comparison's moves are made, in the order of the inputs. A row
// that leaves and is not kept as a tombstone is "gone".
func shelvesAfter(t *testing.T, c *Comparison) string {
	t.Helper()
	var shelves []string
	for position := range c.rows {
		moved, err := c.marks.of([]int64{position})
		must(t, err)
		switch in := c.inputAt(position); {
		case moved[0] != 0:
			shelves = append(shelves, schema.Shelf(moved[0]-1).String())
		case in.role == leaving:
			shelves = append(shelves, "gone")
		default:
			shelves = append(shelves, in.shelf.String())
		}
	}
	return strings.Join(shelves, " ")
}

// rankOneKey decides on the versions of one key, which are separated by semicolons. "2 arrives 48" is a row of
// February with the value 48; month 2.1 is a later file for February. The words after the value are optional: the
// row's present shelf, "X" if its status withdraws the result, and "other" if it names another patient.
func rankOneKey(t *testing.T, cause Cause, updates bool, text string) *Comparison {
	t.Helper()
	req := newRequest(t, cause)
	req.Updates = updates
	c := &Comparison{req: req, footprints: footprints{snap: req.Snapshot, table: req.Table}}
	c.marks = c.newMarks()
	t.Cleanup(c.Close)

	roles := map[string]role{"stays": staying, "arrives": arriving, "leaves": leaving, "foreign": foreign}
	deliveries := map[string]*catalog.Delivery{}
	var versions []version
	for row := range strings.SplitSeq(text, ";") {
		var month float64
		var verb string
		v := version{input: &input{first: c.rows}, position: c.rows, patient: 1}
		_, err := fmt.Sscan(row, &month, &verb, &v.values)
		must(t, err)
		v.role, v.rank = roles[verb], int(month*10)

		file := fmt.Sprint(month, verb)
		if deliveries[file] == nil {
			deliveries[file] = &catalog.Delivery{Period: fmt.Sprintf("2025-%02d", int(month)), LoadedAt: int64(v.rank)}
		}
		v.delivery = deliveries[file]

		words := strings.Fields(row)
		v.withdraws = slices.Contains(words, "X")
		if slices.Contains(words, "other") {
			v.patient = 2
		}
		for shelf := range schema.NumShelves {
			if slices.Contains(words, shelf.String()) {
				v.shelf = shelf
			}
		}
		c.inputs = append(c.inputs, v.input)
		c.rows++
		versions = append(versions, v)
	}

	must(t, c.decide(t.Context(), versions))
	must(t, c.marks.finish(t.Context()))
	return c
}

type rankCase struct {
	name, versions, shelves string
	counts                  Counts
}

func checkRanks(t *testing.T, cause Cause, cases []rankCase) {
	for _, want := range cases {
		t.Run(want.name, func(t *testing.T) {
			c := rankOneKey(t, cause, false, want.versions)
			if got := shelvesAfter(t, c); got != want.shelves || c.Counts != want.counts {
				t.Errorf("got %s, %+v\nwant %s, %+v", got, c.Counts, want.shelves, want.counts)
			}
		})
	}
}

func TestOrderOfDeliveries(t *testing.T) {
	monthOfExport := &catalog.Delivery{Period: "2024-12"}
	monthOfExport.Export = "2025-04"
	ascending := []*catalog.Delivery{
		{Period: "zebra", LoadedAt: 8}, // without a calendar period, only the time of loading counts
		{Period: "", LoadedAt: 9},
		{Period: "2025-01", LoadedAt: 5},
		{Period: "2025-01", LoadedAt: 5, SHA256: schema.Digest{1}},
		{Period: "2025-01", LoadedAt: 6},
		{Period: "2025-02", LoadedAt: 1},
		{Period: "2025-Q1", LoadedAt: 1}, // it ends with March
		{Period: "2025-03", LoadedAt: 2},
		monthOfExport,
		{Period: "2025"},
	}
	for i, a := range ascending {
		for j, b := range ascending {
			if got := Order(a, b); got != cmp.Compare(i, j) {
				t.Errorf("delivery %d against %d: %d", i, j, got)
			}
		}
	}
}

func TestRankOfALoad(t *testing.T) {
	checkRanks(t, Load, []rankCase{
		{"new", "1 arrives 84", "current", Counts{New: 1}},
		{"unchanged", "1 stays 84; 2 arrives 84", "superseded current", Counts{Unchanged: 1}},
		{"amended", "1 stays 84; 2 arrives 48", "superseded current", Counts{Amended: 1}},
		{"amended back", "1 stays 84 superseded; 2 stays 48; 3 arrives 84", "superseded superseded current", Counts{Amended: 1}},
		{"late with other values", "1 arrives 84; 2 stays 48", "superseded current", Counts{Outdated: 1}},
		{"late with the same values", "1 arrives 84; 2 stays 84", "superseded current", Counts{Unchanged: 1}},
		{"withdrawn", "1 stays 84; 2 arrives 85 X", "superseded withdrawn", Counts{Withdrawn: 1}},
		{"withdrawn twice", "1 stays 85 X withdrawn; 2 arrives 85 X", "withdrawn withdrawn", Counts{Unchanged: 1}},
		{"late after its withdrawal", "1 arrives 84; 2 stays 85 X withdrawn", "superseded withdrawn", Counts{Outdated: 1}},
		{"sent again after its withdrawal", "1 stays 85 X withdrawn; 2 arrives 84", "withdrawn current", Counts{Amended: 1}},
		{"the last line counts", "1 arrives 84; 1 arrives 48", "repeated current", Counts{New: 1, Repeated: 1}},
		{"a file replaces another", "1 leaves 84; 1.1 arrives 48", "gone current", Counts{Amended: 1}},
		{"the replacement lacks the amendment", "1 stays 84 superseded; 2 leaves 48", "current gone", Counts{}},
	})
}

func TestStatementsOutlastRepeats(t *testing.T) {
	checkRanks(t, Load, []rankCase{
		{"repeat of a deleted row", "1 stays 84 deleted; 2 arrives 84", "deleted suppressed", Counts{Unchanged: 1, StillDeleted: 1}},
		{"news after a deletion", "1 stays 84 deleted; 2 arrives 48", "deleted current", Counts{New: 1, Undeleted: 1}},
		{"the file is sent again", "1 leaves 84 deleted; 1.1 arrives 84", "gone suppressed", Counts{Unchanged: 1, StillDeleted: 1}},
		{"repeat of an updated row", "1 stays 84 updated; 1 stays 50; 2 arrives 84", "updated current overruled", Counts{Unchanged: 1, StillUpdated: 1}},
		{"news after an update", "1 stays 84 updated; 1 stays 50; 2 arrives 48", "updated superseded current", Counts{Amended: 1, Overwritten: 1}},
		{"the sender follows the update", "1 stays 84 updated; 1 stays 50; 2 arrives 50", "updated superseded current", Counts{Unchanged: 1}},
	})
}

func TestKeyOfAnotherPatient(t *testing.T) {
	checkRanks(t, Load, []rankCase{
		{"in a later file", "1 stays 84; 2 arrives 48 other", "superseded current", Counts{Amended: 1, Reused: 1}},
		{"in one file", "1 arrives 84; 1 arrives 48 other", "repeated current", Counts{New: 1, Repeated: 1, Reused: 1}},
		{"in a replacement", "1 leaves 84; 1.1 arrives 48 other", "gone current", Counts{Amended: 1, Reused: 1}},
		{"approved before", "1 stays 84 superseded; 2 stays 48 other; 3 arrives 48 other", "superseded superseded current", Counts{Unchanged: 1}},
		{"a deleted key is free", "1 stays 84 deleted; 2 arrives 48 other", "deleted current", Counts{New: 1, Undeleted: 1}},
		{"inserted for this patient", "1 arrives 84; 1 foreign 84", "current current", Counts{New: 1, AlsoInserted: 1}},
		{"inserted for another", "1 arrives 84; 1 foreign 84 other", "current current", Counts{New: 1}},
	})
}

func TestRankOfARevert(t *testing.T) {
	checkRanks(t, Exchange, []rankCase{
		{name: "only the highest returns", versions: "1 stays 1 superseded; 2 stays 2 superseded; 3 leaves 3", shelves: "superseded current gone"},
		{name: "a middle version leaves", versions: "1 stays 1 superseded; 2 leaves 2 superseded; 3 stays 3", shelves: "superseded gone current"},
		{name: "a withdrawal leaves", versions: "1 stays 1 superseded; 2 leaves 2 X withdrawn", shelves: "current gone"},
		{name: "the successor was erased", versions: "1 stays 1 superseded; 2 leaves 2 superseded", shelves: "superseded gone"},
		{name: "a deletion leaves with its file", versions: "1 stays 1 superseded; 2 leaves 2 deleted", shelves: "suppressed gone"},
	})
}

func TestUndoneDeletionFreesItsRepeats(t *testing.T) {
	c := rankOneKey(t, Exchange, false, "1 leaves 1 deleted; 1 arrives 1; 2 stays 1 suppressed")
	if got := shelvesAfter(t, c); got != "gone superseded current" {
		t.Error(got)
	}
}

func TestRankUnderANewDefinition(t *testing.T) {
	checkRanks(t, NewKey, []rankCase{
		{name: "within reach", versions: "1 arrives 1; 2 arrives 2", shelves: "superseded current"},
		{name: "beyond reach", versions: "1 arrives 1; 12 arrives 2", shelves: "current current"},
		{name: "a new key frees a row", versions: "1 arrives 1 superseded", shelves: "current"},
		{"a new key deletes nothing", "1 arrives 1 deleted; 2 arrives 1", "deleted current", Counts{Undeleted: 1}},
	})
	checkRanks(t, NewRules, []rankCase{
		{name: "new rules free no row", versions: "1 arrives 1 superseded", shelves: "superseded"},
		{name: "the status withdraws now", versions: "1 arrives 1 X", shelves: "withdrawn"},
		{name: "the status withdraws no more", versions: "1 arrives 1 withdrawn", shelves: "current"},
	})
}

func TestTombstonesOfAStatement(t *testing.T) {
	for _, want := range []struct {
		name              string
		updates           bool
		versions, shelves string
	}{
		{"DELETE takes earlier versions", false, "1 stays 1 superseded; 2 leaves 2", "deleted deleted"},
		{"DELETE takes overruled repeats", false, "1 leaves 2; 2 stays 1 overruled", "deleted deleted"},
		{"DELETE spares a row", false, "1 stays 1 superseded; 2 leaves 2; 2 arrives 2", "superseded gone current"},
		{"INSERT of a deleted key", false, "1 stays 1 deleted; 2 arrives 1", "deleted current"},
		{"the first UPDATE keeps the original", true, "1 leaves 1; 1 arrives 2", "updated current"},
		{"the second keeps nothing", true, "1 stays 1 updated; 1 leaves 2; 1 arrives 3", "updated gone current"},
		{"UPDATE spares a row", true, "1 leaves 1; 1 arrives 1", "gone current"},
		{"UPDATE changes the key", true, "1 leaves 1", "updated"},
	} {
		if got := shelvesAfter(t, rankOneKey(t, Statement, want.updates, want.versions)); got != want.shelves {
			t.Errorf("%s: got %s, want %s", want.name, got, want.shelves)
		}
	}
}
