package ingest_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
)

const (
	wardHeader = "result_id,patient,taken,test,value\n"
	inFebruary = "source=A&period=2025-02"
)

// wardLines returns the results from one number up to another. Any range covers the whole of February.
func wardLines(from, to int) string {
	var lines strings.Builder
	for n := from; n < to; n++ {
		fmt.Fprintf(&lines, "R%06d,P%06d,2025-02-%02d,%s,%d.5\n", n, n/2, n%28+1, []string{"K", "NA"}[n%2], 3+n%3)
	}
	return lines.String()
}

// wardKinds are the ways in which a table can recognize a result.
var wardKinds = []string{"key", "patients", "generated"}

type wardRig struct {
	*rig
	kind string
}

func newWardRig(t *testing.T, kind string) wardRig {
	r := newRig(t, 0)
	must(r.log.Propose(t.Context(), catalog.RaiseLevel(catalog.MaxLevel)))
	r.create("t", []string{"result_id VARCHAR", "patient VARCHAR", "taken DATE", "test VARCHAR", "value DECIMAL(9,1)"},
		nil, nil)
	def := &tables.Definition{Subject: &tables.Subject{Column: "patient"}}
	if kind != "patients" {
		def.Key = &tables.Key{Columns: []string{"result_id"}}
	}
	must(tables.Put(t.Context(), r.loader.Committer(), "t", def))
	return wardRig{r, kind}
}

// sendLines approves a file that is held for anything but its mode, such as the first one without numbers.
func (r wardRig) sendLines(lines, options string) *ingest.Receipt {
	r.t.Helper()
	file := wardHeader + lines
	if r.kind == "generated" {
		file, options = withoutNumbers(file), options+"&missing_key=generate"
	}
	got := r.mustSend("t", file, inFebruary+"&"+options)
	if got.State == receipt.StateHeld && !got.NeedsMode && !got.Rehearsal {
		got = must(r.approveAs(got, ""))
	}
	return got
}

func (r wardRig) approveAs(held *ingest.Receipt, mode string) (*ingest.Receipt, error) {
	return r.loader.Approve(r.t.Context(), held.DeliveryID, "steward", txn.Choices{Mode: mode})
}

func (r wardRig) wantState(rows, waiting int) {
	r.t.Helper()
	gotWaiting := 0
	for range r.log.Snapshot().Waiting(must2(r.log.Snapshot().Table("t")).ID) {
		gotWaiting++
	}
	if got := len(r.rows("t")); got != rows || gotWaiting != waiting {
		r.t.Fatalf("%d rows count and %d files wait, want %d and %d", got, gotWaiting, rows, waiting)
	}
}

func must2[T any](v T, _ bool) T { return v }

func forEachWardKind(t *testing.T, test func(t *testing.T, r wardRig)) {
	for _, kind := range wardKinds {
		t.Run(kind, func(t *testing.T) { test(t, newWardRig(t, kind)) })
	}
}

func TestCorrectedMonthReplaces(t *testing.T) {
	forEachWardKind(t, func(_ *testing.T, r wardRig) {
		r.sendLines(wardLines(0, 300), "")
		r.sendLines(strings.ReplaceAll(wardLines(30, 310), ".5\n", ".6\n"), "")
		r.wantState(280, 0)
		r.sendLines(strings.ReplaceAll(wardLines(30, 312), "R0", "R9"), "") // the export numbers its lines anew
		r.wantState(282, 0)
	})
}

func TestSecondPartWaitsForItsMode(t *testing.T) {
	for mode, rows := range map[string]int{"append": 600, "replace": 300} {
		forEachWardKind(t, func(t *testing.T, r wardRig) {
			r.sendLines(wardLines(0, 300), "")
			if tried := r.sendLines(wardLines(300, 600), "dry_run=1&mode=replace"); !tried.NeedsMode {
				t.Errorf("a dry run does not ask: %q", remarks(tried))
			}
			second := r.sendLines(wardLines(300, 600), "")
			wantMention(t, second.HeldFor, "add or replace?", "lacks 300 of the period's 300 results")
			r.wantState(300, 1)

			_, err := r.approveAs(second, "")
			wantCode(t, err, errs.Conflict, "period-loaded")
			must(r.approveAs(second, mode))
			r.wantState(rows, 0)
			must(r.loader.Revert(t.Context(), second.DeliveryID, txn.Choices{}))
			r.wantState(300, 0)
		})
	}
}

func TestSenderAnswersWithAMode(t *testing.T) {
	for mode, rows := range map[string]int{"append": 600, "replace": 300} {
		forEachWardKind(t, func(_ *testing.T, r wardRig) {
			r.sendLines(wardLines(0, 300), "")
			r.sendLines(wardLines(300, 600), "")
			r.sendLines(wardLines(300, 600), "")
			r.wantState(300, 1)
			r.sendLines(wardLines(300, 600), "mode="+mode)
			r.wantState(rows, 0)
		})
	}
}

func TestUndecidedFileOutlastsOthers(t *testing.T) {
	r := newWardRig(t, "key")
	r.sendLines(wardLines(0, 300), "")
	second, third := r.sendLines(wardLines(300, 600), ""), r.sendLines(wardLines(600, 900), "")
	r.sendLines(wardLines(0, 302), "")
	r.wantState(302, 2)

	_, err := r.approveAs(second, "replace")
	wantCode(t, err, errs.Conflict, "held-outdated")
	must(r.approveAs(third, "append"))
	must(r.approveAs(second, "append"))
	r.wantState(900, 0)
}

func TestSecondPartSparesAHeldFirstPart(t *testing.T) {
	r := newWardRig(t, "key")
	r.mustSend("t", wardHeader+"R000000,P999999,2025-01-31,K,4.0\n", "source=A&period=2025-01")
	first := r.mustSend("t", wardHeader+wardLines(0, 300), inFebruary) // its first number names another patient
	r.sendLines(wardLines(300, 600), "")
	r.wantState(301, 1)
	must(r.approveAs(first, ""))
	r.wantState(600, 0)
}

// mendedFebruary returns a month with rejected lines, and a file that mends them, changes the values and lacks a fifth.
func mendedFebruary() (faulty, mended string) {
	faulty = wardLines(0, 297) + strings.ReplaceAll(wardLines(297, 300), "2025-02-", "2025-22-")
	return faulty, strings.ReplaceAll(wardLines(0, 240)+wardLines(297, 300), ".5\n", ".6\n")
}

func TestMendedPartOfAMonthWaitsForItsMode(t *testing.T) {
	forEachWardKind(t, func(t *testing.T, r wardRig) {
		faulty, mended := mendedFebruary()
		r.sendLines(faulty, "")
		wantMention(t, r.sendLines(mended, "").HeldFor, "add or replace?", "lacks 57 of the period's 297 results")
		r.wantState(297, 1)
	})
}

func TestMendedPartOfAHeldMonthWaitsForItsMode(t *testing.T) {
	r := newWardRig(t, "key")
	faulty, mended := mendedFebruary()
	r.mustSend("t", wardHeader+"R000280,P999999,2025-01-31,K,4.0\n", "source=A&period=2025-01")
	r.mustSend("t", wardHeader+faulty, inFebruary) // one of its numbers names another patient

	second := r.sendLines(mended, "")
	wantMention(t, second.HeldFor, "add or replace?", "lacks results of the held delivery")
	r.wantState(1, 2)
	must(r.approveAs(second, "replace"))
	r.wantState(244, 0)
}

func TestSimultaneousPartsDoNotReplaceEachOther(t *testing.T) {
	for _, kind := range []string{"key", "patients"} {
		r := newWardRig(t, kind)
		var senders sync.WaitGroup
		for part := range 4 {
			senders.Go(func() { r.mustSend("t", wardHeader+wardLines(100*part, 100*part+100), inFebruary) })
		}
		senders.Wait()
		r.wantState(100, 3)
	}
}

func TestLargeMonthIsJudgedByASample(t *testing.T) {
	r := newWardRig(t, "patients")
	r.sendLines(wardLines(0, 70_000), "")
	for rows, asks := range map[int]bool{64_000: false, 62_000: true} {
		if got := r.sendLines(wardLines(0, rows), "dry_run=1"); got.NeedsMode != asks {
			t.Errorf("with %d rows: %q", rows, remarks(got))
		}
	}
}

func TestSplitFollowsTheSameRule(t *testing.T) {
	r := newWardRig(t, "key")
	r.wantSplit(wardHeader+wardLines(0, 300), "", "2025-02:300")
	r.wantSplit(wardHeader+wardLines(0, 304), "", "2025-02:304")
	if got := r.wantSplit(wardHeader+wardLines(400, 700), "", "2025-02:undecided"); got.Loaded != 0 || got.Held != 1 {
		t.Errorf("%d loaded, %d held", got.Loaded, got.Held)
	}
	r.wantSplit(wardHeader+wardLines(400, 700), "append=2025-02", "2025-02:300")
	r.wantState(604, 0)
}

func TestAdditionWithoutNumbersCountsOnce(t *testing.T) {
	r := newWardRig(t, "generated")
	twice := wardLines(0, 1) // two identical lines of one file are two results
	r.sendLines(wardLines(0, 80)+twice, "")
	added := r.sendLines(wardLines(0, 84)+twice, "mode=append")
	r.wantState(85, 0)
	must(r.loader.Revert(t.Context(), added.DeliveryID, txn.Choices{}))
	r.wantState(81, 0)

	must(r.approveAs(r.sendLines(wardLines(40, 120), ""), "append"))
	r.wantState(121, 0)
}

func TestCorrectionOfAnAddedLineCountsOnce(t *testing.T) {
	r := newWardRig(t, "generated")
	mended := wardLines(79, 80)
	first := r.sendLines(wardLines(0, 79)+strings.Replace(mended, "2025-02-", "2025-22-", 1), "")
	r.sendLines(mended, "mode=append")

	edit := reject.Edit{Line: 81, Text: new(strings.TrimSpace(withoutNumbers(mended)))}
	must(r.loader.Correct(t.Context(), first.DeliveryID, []reject.Edit{edit}))
	r.wantState(80, 0)
	if open, _, _ := r.loader.OpenRows(t.Context(), first.DeliveryID, 0, 10); len(open) > 0 {
		t.Errorf("still open: %v", open)
	}
}

func TestHeldCorrectionCannotRepeatALine(t *testing.T) {
	r := newWardRig(t, "key")
	first := r.sendLines(wardLines(0, 77)+strings.ReplaceAll(wardLines(77, 80), "2025-02-", "2025-22-"), "")
	correct := func(lines map[int64]string) *ingest.Receipt {
		var edits []reject.Edit
		for line, text := range lines {
			edits = append(edits, reject.Edit{Line: line, Text: new(strings.TrimSpace(text))})
		}
		return must(r.loader.Correct(t.Context(), first.DeliveryID, edits)).Receipt
	}
	ofAnotherPatient := strings.Replace(wardLines(78, 79), "R000078", "R000001", 1)
	held := correct(map[int64]string{79: wardLines(77, 78), 80: ofAnotherPatient})
	correct(map[int64]string{79: wardLines(77, 78)})

	_, err := r.approveAs(held, "")
	wantCode(t, err, errs.Conflict, "amends-repeated")
	if open, _, _ := r.loader.OpenRows(t.Context(), first.DeliveryID, 0, 10); len(open) != 2 {
		t.Errorf("open: %v", open)
	}
}

func TestHalfOfAPlainMonthWaits(t *testing.T) {
	days := func(from, to int) (file string) {
		for n := range 120 {
			file += fmt.Sprintf("2025-02-%02d,K,%d.5\n", from+n%(to-from+1), 3+n%3)
		}
		return "taken,test,value\n" + file
	}
	for next, reason := range map[string]string{
		days(14, 28):                           "lacks at least 112 of the period's 120 rows",
		"taken,test,value\n2025-02-03,K,4.5\n": "lacks at least 119 of the period's 120 rows",
		days(2, 14):                            "",
	} {
		r := wardRig{rig: newRig(t, 0)}
		must(r.log.Propose(t.Context(), catalog.RaiseLevel(catalog.MaxLevel)))
		r.mustSend("t", days(1, 14), inFebruary)
		got := r.mustSend("t", next, inFebruary)
		if reason == "" {
			r.wantState(120, 0)
			continue
		}
		wantMention(t, got.HeldFor, "add or replace?", reason)
		r.wantState(120, 1)
		must(r.approveAs(got, "append"))
		r.wantState(120+int(got.Accepted), 0)
	}
}

func TestPlainColumnInAnotherUnitWarns(t *testing.T) {
	month := func(first int, factor float64) string {
		file := "row,urea\n"
		for n := range 25 {
			file += fmt.Sprintf("%d,%.2f\n", first+n, factor*(2.5+float64(n)/5))
		}
		return file
	}
	for factor, reason := range map[float64]string{6: `column "urea" ranges`, 0.1: `column "urea" ranges`, 1.5: ""} {
		r := newRig(t, 0)
		r.mustSend("t", month(1, 1), "source=A&period=2025-01")
		got := r.mustSend("t", month(5000, factor), inFebruary)
		if said := strings.Join(got.Warnings, ""); !strings.HasPrefix(said, reason) || (reason == "") != (said == "") {
			t.Errorf("factor %v: warned of %q, want %q", factor, said, reason)
		}
	}
}

func TestMistypedTableNamesTheProtectedOne(t *testing.T) {
	r := newWardRig(t, "key")
	r.sendLines(wardLines(0, 60), "")
	wantMention(t, r.mustSend("ts", wardHeader+wardLines(0, 60), inFebruary).Warnings, "the protected table t,")
	if got := r.mustSend("tt", wardHeader+wardLines(0, 60), "source=B&period=2025-02"); len(got.Warnings) > 0 {
		t.Errorf("a source that does not send to it: %q", got.Warnings)
	}
}
