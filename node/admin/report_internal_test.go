package admin

import (
	"encoding/json"
	"flag"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/assaydb/assay/node/repair"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden files")

// TestReportFormat holds the form of a report between nodes: nodes of the release before must be understood, and
// understand.
func TestReportFormat(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 30, 0, 0, time.UTC)
	r := wireReport{reportFormat, Report{
		Version: "v1.2.3", Started: at, Clock: at.Add(time.Hour), NotReady: "why", Raft: "Leader", Leader: "n1",
		Term: 1, LastLog: 2, Committed: 3, Applied: 4,
		CatalogIndex: 5, Epoch: 6, Held: &DiskUsage{Files: 7, Bytes: 8},
		Files: Files{repair.Amount{Files: 9, Bytes: 10}, repair.Amount{Files: 11, Bytes: 12}, "full"},
		Disk:  &Disk{Free: 13, Total: 14}, Certificate: &at,
		Mirror: &Mirror{
			Location: "file:///m", Index: 15, Objects: 16, Bytes: 17, Log: 18, Error: "gone", Damaged: []string{"s"},
			Seconds: 19,
		},
		LastBackup: &at,
	}}
	raw, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		t.Fatal(err)
	}

	const golden = "testdata/report-v1.json"
	if *rewrite {
		if err := os.WriteFile(golden, append(raw, '\n'), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if string(raw)+"\n" != string(want) {
		t.Errorf("a report is written as\n%s\nbefore\n%s", raw, want)
	}

	var back wireReport
	if err := json.Unmarshal(want, &back); err != nil || !reflect.DeepEqual(back, r) {
		t.Errorf("read back %+v, %v", back, err)
	}
}

func TestSkew(t *testing.T) {
	at := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	for clock, want := range map[time.Duration]time.Duration{
		0: 0, time.Second: 0, 3 * time.Second: time.Second, -time.Minute: -time.Minute,
	} {
		if got := skewOf(at.Add(clock), at, at.Add(2*time.Second)); got != want {
			t.Errorf("a clock at %s is ahead by %s, want %s", clock, got, want)
		}
	}
}
