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
		cursor: cursor{run: 0x0102030405060708, version: 300, mark: 0x1112131415161718, index: 70000}, free: -1,
		lacking: amount{1, 1000}, extra: amount{1, 2000}, whole: true,
		changes: []change{{schema.ID{1, 2, 3}, lacking}, {schema.ID{4, 5, 6}, extra}, {schema.ID{7}, settled}},
	}
}

var rewrite = flag.Bool("rewrite", false, "write the golden files anew")

// golden holds bytes against those that earlier releases wrote.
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

// TestQuestionFormat also holds the key of a side file, which nodes tell each other.
func TestQuestionFormat(t *testing.T) {
	c := storage.Replica{Delivery: schema.ID{9}, File: "receipt.json"}
	key := c.Key()
	golden(t, "key.hex", key[:])
	text, err := json.Marshal([]question{{Table: 7, Delivery: schema.ID{9}, Segment: schema.ID{8}, Bytes: 5}, {Table: 7, Delivery: schema.ID{9}, File: "receipt.json", Bytes: 6}})
	if err != nil {
		t.Fatal(err)
	}
	const want = `[{"table":7,"delivery":"09000000-0000-0000-0000-000000000000","segment":"08000000-0000-0000-0000-000000000000","bytes":5},` +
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
		again, err := readReport(bytes.NewReader(r.append(nil)))
		if err != nil || !reflect.DeepEqual(r, again) {
			t.Fatalf("%+v, then %+v, %v", r, again, err)
		}
	})
}

// TestNews lets one listener hear every change and another only now and then: both end up with the same.
func TestNews(t *testing.T) {
	b := newBook("n1", &storage.Inventory{})
	often, seldom := newOthers(""), newOthers("")
	hear := func(o *others) bool {
		r, fresh := b.report(o.heard("n1"))
		if fresh == nil {
			o.take("n1", &r)
		}
		return r.whole
	}
	file := func(i int) *storage.Replica {
		return &storage.Replica{Segment: schema.ID{byte(i), byte(i >> 8), 1}, Bytes: 1}
	}
	hear(often)
	for i := range 3 * keptChanges {
		c, s := file(i%5000), state(i%7%3)
		b.mu.Lock()
		b.set(c.Key(), c, s)
		b.mu.Unlock()
		if i%1000 == 0 && hear(often) {
			t.Fatal("who hears often was told everything")
		}
	}
	hear(often)
	if !hear(seldom) {
		t.Fatal("who missed too much was told the last changes alone")
	}
	if x, y := often.all["n1"], seldom.all["n1"]; !reflect.DeepEqual(x.states, y.states) || len(x.states) != len(b.entries) || x.lacking != b.totals[lacking] {
		t.Fatalf("%d, %d and %d files are not settled", len(x.states), len(y.states), len(b.entries))
	}
	if _, fresh := b.report(often.heard("n1")); fresh == nil {
		t.Fatal("there is always something new")
	}
}
