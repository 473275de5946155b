package catalog_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden files")

// samples holds one command of each kind, with every field set somewhere.
func samples() map[string]catalog.Command {
	full := commit(3, 40, "H0042", "2025-01", 20*day)
	full.Force, full.Delivery.Append = true, true
	full.Delivery.Replaced = []schema.ID{id(38), id(39)}
	full.Delivery.Superseded, full.Delivery.Added, full.Delivery.Removed = id(41), 5, 6
	full.Delivery.Rejected, full.Delivery.Blank, full.Delivery.Header = 1, 2, 1
	screened := commit(3, 40, "H0042", "2025-01", 20*day)
	screened.Delivery.Screened, screened.Delivery.Excluded = 17, 2
	def := labs("labs")
	full.Table = &def
	wide := schema.DecimalType(30, 2)
	other := schema.Segment{
		ID: id(77), Table: 4, Delivery: id(78), Added: 1, Removed: 2, Location: "file:///data/x.parquet",
		Partition: []schema.Value{schema.NullValue(schema.TypeVarchar)},
		Bounds: []schema.Bound{
			{Column: 9, Min: schema.FloatValue(-1.5), Max: schema.FloatValue(2)},
			{
				Column: 10, Min: schema.WideValue(wide, decimal.FromInt64(-5)),
				Max: schema.WideValue(wide, decimal.Max), Nulls: 1,
			},
			{
				Column: 11, Min: schema.NullValue(schema.TypeDate), Max: schema.NullValue(schema.TypeDate),
				Nulls: 12, Exact: true,
			},
		},
		Parts: []schema.Part{
			{Delivery: id(70), Source: "a", Period: "b", Rows: 3, Live: true}, {Delivery: id(71), Rows: 9},
		},
	}
	full.Segments = append(full.Segments, other)
	attached := labs("outside")
	attached.Attached = schema.Attachment{Location: "file:///data/labs/", Format: schema.FormatParquet}
	attach := commit(7, 42, "", "", 21*day)
	attach.Table, attach.Replace, attach.Force = &attached, true, true
	for i := range attach.Segments {
		attach.Segments[i].Location = "file:///data/labs/part-0.parquet"
	}

	return map[string]catalog.Command{
		"put-table":       &catalog.PutTable{Table: labs("labs"), Expect: 2, At: day},
		"drop-table":      &catalog.DropTable{Name: "labs", Expect: 3, At: 2 * day},
		"commit-delivery": full,
		"commit-attached": attach,
		"revert-delivery": &catalog.RevertDelivery{Delivery: id(5), At: 3 * day},
		"put-member":      &catalog.PutMember{Member: catalog.Member{ID: "n1", Address: "127.0.0.1:7950", Role: "all"}},
		"remove-member":   &catalog.RemoveMember{ID: "n1"},
		"put-member-v5":   &catalog.PutMember{Member: drainingMember()},
		"set-replicas":    &catalog.SetReplicas{N: 3},
		"set-identity":    &catalog.SetIdentity{Catalog: id(9), Mirror: "s3://bucket/assay"},
		"purge-expired":   &catalog.PurgeExpired{Now: 9 * day, Limit: 100},
		"set-retention":   &catalog.SetRetention{Micros: 30 * day},
		"put-document": &catalog.PutDocument{
			Document: catalog.Document{Kind: "mapping", Table: 3, Name: "H0042", Body: `{"columns":{}}`}, At: 4 * day,
		},

		"put-document-if": &catalog.PutDocument{
			Document: catalog.Document{Kind: "checks", Table: 3, Body: `{}`}, At: 4 * day, Expect: new(""),
		},

		"compact": compaction(3, 90, 660, map[int]int64{40: 10, 41: 5}),

		"hold-delivery": &catalog.HoldDelivery{
			Commit: *amending(1, 50, 40), Reason: "rows: 10, 40 in the period before", At: 5 * day,
		},
		"decide-delivery": &catalog.DecideDelivery{
			Delivery: id(50), Approve: true, Reason: "checked by phone", By: "ann", At: 6 * day,
		},

		"put-view": &catalog.PutTable{
			Table: view("sick", "SELECT COUNT(*) FROM labs WHERE value > 9"), Expect: 3, At: 7 * day,
		},
		"change-rows":   changing(3, 70, 40, 4),
		"retype-column": retyping(3, 70, 40),
		"drop-database": &catalog.DropDatabase{
			Records: catalog.WriteRecords{Put: []catalog.Record{{Kind: catalog.DatabaseKind, Name: "study"}}}, At: day,
		},
		"raise-level":        catalog.RaiseLevel(catalog.LevelFailClosed),
		"put-table-v2":       putPolicy(),
		"commit-delivery-v2": amending(1, 50, 40),
		"refresh-summary":    sampleRefresh(),
		"retire-periods": &catalog.RetirePeriods{
			Table: 3, Deliveries: []schema.ID{id(40), id(41)}, Expect: `{"since":1}`, Rule: `{"since":2}`, At: day,
		},
		"rename-tables": &catalog.RenameTables{
			Renames: []catalog.Rename{{Table: 3, Expect: 1, Name: "results"}}, At: day,
			Records: catalog.WriteRecords{Versions: []catalog.KindVersion{{Kind: "access", Version: 7}}},
		},
		"truncate-table":        &catalog.TruncateTable{Table: 3, Expect: 1, At: day},
		"replace-with-settings": &catalog.ReplaceTable{Table: 2, Expect: 1, Commit: *full, Settings: sampleSettings()},
		"put-with-settings":     &catalog.PutTable{Table: *full.Table, Expect: 1, Settings: sampleSettings()},

		"replace-table": &catalog.ReplaceTable{Table: 2, Expect: 1, Commit: *full},
		"purge-erased": &catalog.PurgeErased{
			Table: 3, Entries: []schema.ID{id(40)}, Texts: []catalog.Redaction{{Of: id(41), Text: "[erased]"}},
			Held: []catalog.Rewrite{{Original: id(42), ID: id(43), Deleted: 2}}, At: day,
		},
		"undoable":       &catalog.Undoable{Command: &catalog.DropTable{Name: "labs", At: day}},
		"undo":           &catalog.Undo{Table: 3, Step: 9, Periods: []string{"2025-01"}, At: day},
		"erase-retained": &catalog.EraseRetained{Table: 3, Entries: []schema.ID{id(40)}, At: day},
		"change-segments": &catalog.ChangeSegments{
			Rows:   catalog.ChangeRows{Rewrites: []catalog.Rewrite{{Original: id(42), ID: id(43)}}},
			Bases:  []catalog.Basis{{Patched: 7, Segments: []schema.ID{id(44)}, Cold: []schema.ID{id(45)}}},
			Retype: full.Table,
		},
		"supersede": &catalog.Supersede{
			Commands: []catalog.Command{&catalog.RevertDelivery{Delivery: id(40), At: day}},
			Read:     map[string]uint64{"H1": 7, "H2": 9},
			Moves: catalog.ChangeSegments{
				Rows:  catalog.ChangeRows{Rewrites: []catalog.Rewrite{{Original: id(42), ID: id(43)}}},
				Bases: []catalog.Basis{{Partitions: [][]schema.Value{schema.Superseded.Partition()}}},
			},
			Footprints: []catalog.Document{{Name: "H1\n2025-02", Body: "[[20089,20148]]"}},
		},
		"replace-files": &catalog.ReplaceFiles{
			Job: id(40), Change: catalog.Change{ID: id(41), Table: 3, Kind: catalog.EraseKind},
			Patches: []catalog.Patch{{
				Entry: id(42),
				Segments: []catalog.SegmentSwap{{
					Old: id(43), New: []schema.Segment{{ID: id(44), Table: 3, Delivery: id(42), Rows: 2, Revision: 9}},
				}},
				Files: []catalog.FileSwap{{Old: "receipt.json", New: catalog.File{Name: "r9-receipt.json", Bytes: 5}}},
			}},
		},
		"assemble": &catalog.Assemble{Prefix: "job/command/"},
		"reload-delivery": &catalog.ReloadDelivery{
			Rows:   catalog.ChangeRows{Rewrites: []catalog.Rewrite{{Original: id(42), ID: id(43)}}},
			Counts: screened.Delivery,
		},
		"commit-screened": screened,
		"write-records": &catalog.WriteRecords{
			Put:      []catalog.Record{{Kind: "token", Name: "a", Body: "1"}, {Kind: "token", Name: "b"}},
			Expect:   []catalog.Record{{Kind: "token", Name: "a"}},
			Versions: []catalog.KindVersion{{Kind: "access", Version: 7}},
		},
	}
}

func drainingMember() catalog.Member {
	return catalog.Member{
		ID: "n2", Address: "10.0.0.2:7950", Role: catalog.RoleAll, HTTP: "https://10.0.0.2:7900", Zone: "rack 4",
		Weight: 3, State: catalog.MemberDraining,
	}
}

func putPolicy() catalog.Command {
	t := labs("labs")
	t.Policy = schema.Policy{Columns: schema.ColumnsIgnore, Widen: schema.WidenNo}
	return &catalog.PutTable{Table: t, Expect: 2, At: day}
}

// amending returns a ten-row load with a ledger that amends another delivery.
func amending(table uint32, n, amends int) *catalog.CommitDelivery {
	c := commit(table, n, "H1", "2025-01", 9*day)
	c.Replace, c.Delivery.Append, c.Delivery.Amends = false, true, id(amends)
	c.Delivery.RecordsIn, c.Delivery.Rejected, c.Delivery.Header = 11, 1, 1
	c.Delivery.Ledger = catalog.Ledger{
		Text: 1<<20 + 3, Accepted: 1 << 20, Rejected: 1, Skipped: 2, Preamble: 2, Trailer: 1,
	}
	return c
}

func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name+".hex")
	if *rewrite {
		if err := os.WriteFile(path, fmt.Appendf(nil, "%x\n", got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	want, err := hex.DecodeString(string(bytes.TrimSpace(text)))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s: the format changed: nodes of the last release could not read this\n got %x\nwant %x",
			name, got, want)
	}
}

func TestCommandsGolden(t *testing.T) {
	for name, c := range samples() {
		b := catalog.Encode(c)
		golden(t, "command-"+name, b)
		restored, err := catalog.Decode(b)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if !reflect.DeepEqual(restored, c) {
			t.Errorf("%s: decoded to %+v, want %+v", name, restored, c)
		}
	}
}

func TestEveryFlippedBitOfACommandIsFound(t *testing.T) {
	b := catalog.Encode(samples()["commit-delivery"])
	for i := range len(b) * 8 {
		b[i/8] ^= 1 << (i % 8)
		if _, err := catalog.Decode(b); !errs.Is(err, errs.Corrupt) {
			t.Fatalf("bit %d flipped: %v", i, err)
		}
		b[i/8] ^= 1 << (i % 8)
	}
}

func TestHostileCountsDoNotAllocate(t *testing.T) {
	b := catalog.Encode(samples()["put-table"])
	b = append(b[:2:2], 1, 1, 'x', 1, 0xff, 0xff, 0xff, 0xff, 0x7f) // a table of 34 billion columns
	b = binary.LittleEndian.AppendUint64(b, xxh3.Hash(b))
	if n := testing.AllocsPerRun(5, func() { _, _ = catalog.Decode(b) }); n > 40 {
		t.Fatalf("%v allocations", n)
	}
	if _, err := catalog.Decode(b); !errs.Is(err, errs.Corrupt) {
		t.Fatal(err)
	}
}

// FuzzDecode feeds arbitrary bytes with a valid checksum. Anything that decodes must re-encode identically.
func FuzzDecode(f *testing.F) {
	for _, c := range samples() {
		b := catalog.Encode(c)
		f.Add(b[:len(b)-8])
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		b := binary.LittleEndian.AppendUint64(bytes.Clone(body), xxh3.Hash(body))
		c, err := catalog.Decode(b)
		if err != nil {
			return
		}
		if again := catalog.Encode(c); !bytes.Equal(again, b) {
			t.Fatalf("%x became %x", b, again)
		}
		m := catalog.New()
		_, _ = m.Apply(b) // refused or not, it must not panic
	})
}

func sampleSettings() *catalog.SettingsChange {
	return &catalog.SettingsChange{
		Kinds: []string{"units"}, Digest: 1 << 63,
		Put: []catalog.Document{{Kind: "units", Table: 1, Body: `{"a":"g"}`}},
	}
}
