package repair

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

func sample() *report {
	return &report{
		cursor:  cursor{incarnation: 0x0102030405060708, version: 300, fingerprint: 0x1112131415161718, index: 70000},
		free:    -1,
		missing: amount{1, 1000}, surplus: amount{1, 2000}, full: true,
		changes: []change{{schema.ID{1, 2, 3}, missing}, {schema.ID{4, 5, 6}, surplus}, {schema.ID{7}, inSync}},
	}
}

var rewrite = flag.Bool("rewrite", false, "regenerate the golden files")

// golden compares bytes with those that earlier releases wrote.
func golden(t *testing.T, name string, got []byte) []byte {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *rewrite {
		if err := os.WriteFile(path, []byte(hex.EncodeToString(got)+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	want, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s: %x, want %x, %v", name, got, want, err)
	}
	return want
}

func TestReportFormat(t *testing.T) {
	raw := golden(t, "report-v1.hex", sample().append(nil))
	got, err := readReport(bytes.NewReader(raw))
	if err != nil || !reflect.DeepEqual(got, sample()) {
		t.Fatalf("%+v, %v", got, err)
	}
}

// TestConfirmFormat also pins a side file's key, which appears in reports.
func TestConfirmFormat(t *testing.T) {
	c := storage.Replica{Delivery: schema.ID{9}, File: "receipt.json"}
	key := c.Key()
	golden(t, "key.hex", key[:])
	text, err := json.Marshal([]confirmItem{
		{Table: 7, Delivery: schema.ID{9}, Segment: schema.ID{8}, Bytes: 5},
		{Table: 7, Delivery: schema.ID{9}, File: "receipt.json", Bytes: 6},
	})
	if err != nil {
		t.Fatal(err)
	}

	const want = `[{"table":7,"delivery":"09000000-0000-0000-0000-000000000000",` +
		`"segment":"08000000-0000-0000-0000-000000000000","bytes":5},` +
		`{"table":7,"delivery":"09000000-0000-0000-0000-000000000000","file":"receipt.json","bytes":6}]`
	if string(text) != want {
		t.Errorf("%s", text)
	}
}

func FuzzReport(f *testing.F) {
	f.Add(sample().append(nil))
	f.Add([]byte{reportFormat})
	f.Fuzz(func(t *testing.T, raw []byte) {
		r, err := readReport(bytes.NewReader(raw))
		if err != nil {
			return
		}
		seen, err := readReport(bytes.NewReader(r.append(nil)))
		if err != nil || !reflect.DeepEqual(r, seen) {
			t.Fatalf("%+v, then %+v, %v", r, seen, err)
		}
	})
}

// TestIncrementalReports lets one listener hear every change and another only now and then: both end up with the same.
func TestIncrementalReports(t *testing.T) {
	b := newReplicaIndex("n1", &storage.Inventory{})
	often, seldom := newPeerReports(""), newPeerReports("")
	hear := func(o *peerReports) bool {
		r := b.report(o.cursor("n1"))
		if b.nextChange(o.cursor("n1"), false) == nil {
			o.apply("n1", &r)
		}
		return r.full
	}
	file := func(i int) *storage.Replica {
		return &storage.Replica{Segment: schema.ID{byte(i), byte(i >> 8), 1}, Bytes: 1}
	}
	hear(often)
	for i := range 3 * maxChanges {
		c, s := file(i%5000), state(i%7%3)
		b.mu.Lock()
		b.set(c.Key(), c, s)
		b.mu.Unlock()
		if i%1000 == 0 && hear(often) {
			t.Fatal("a frequent poller got a full report")
		}
	}

	hear(often)
	if !hear(seldom) {
		t.Fatal("a lagging poller got only a delta")
	}
	if x, y := often.byNode["n1"], seldom.byNode["n1"]; !reflect.DeepEqual(x.states, y.states) ||
		len(x.states) != len(b.entries) || x.missing != b.totals[missing] {
		t.Fatalf("%d, %d and %d files are not settled", len(x.states), len(y.states), len(b.entries))
	}
	if b.nextChange(often.cursor("n1"), true) == nil {
		t.Fatal("there is always something new")
	}
}

func TestOvertakenReportIsIgnored(t *testing.T) {
	o, key := newPeerReports(""), schema.ID{1}
	o.apply("n1", &report{cursor: cursor{incarnation: 1, version: 2}, full: true})
	o.apply("n1", &report{cursor: cursor{incarnation: 1, version: 1}, changes: []change{{key, missing}}})
	if peer := o.byNode["n1"]; peer.version != 2 || len(peer.states) > 0 {
		t.Errorf("got %+v", peer)
	}
}
