package node_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// lossRig is a single node whose table t gets one row per delivery.
type lossRig struct {
	*testing.T
	n            *node.Node
	data, mirror string
}

func newLossRig(t *testing.T) *lossRig {
	r := &lossRig{T: t, data: t.TempDir(), mirror: t.TempDir()}
	r.open()
	t.Cleanup(func() { r.must(r.n.Close()) })
	return r
}

func (r *lossRig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *lossRig) open() {
	settings, err := config.Load(config.Source{
		Flags:  map[string]string{"data": r.data, "mirror": "file://" + r.mirror, "memory": "256MiB"},
		Lookup: func(string) (string, bool) { return "", false },
	})
	r.must(err)
	r.n, err = node.Open(r.Context(), settings, slog.New(slog.DiscardHandler))
	r.must(err)
}

// request loads a value into a slot. A source that ends in "+" appends.
func (r *lossRig) request(source string, value int) *ingest.Request {
	source, appends := strings.CutSuffix(source, "+")
	req := &ingest.Request{
		Table: "t", Source: source, Period: "p", Ack: ingest.AckMirror,
		Body: strings.NewReader(fmt.Sprintf("a\n%d\n", value)),
	}
	if appends {
		req.Mode = ingest.ModeAppend
	}
	return req
}

func (r *lossRig) load(source string, value int) schema.ID {
	r.Helper()
	receipt, err := r.n.Loader().Load(r.Context(), r.request(source, value))
	r.must(err)
	return receipt.DeliveryID
}

func (r *lossRig) exec(sql string) {
	r.Helper()
	res, err := r.n.Engine().Query(r.Context(), &planner.Request{SQL: sql})
	r.must(err)
	res.Close()
}

func (r *lossRig) table() uint32 {
	t, _ := r.n.Catalog().Snapshot().Table("t")
	return t.ID
}

// filesOf returns path fragments that match all files of a slot's first live delivery, merged segments included.
func (r *lossRig) filesOf(source string) (names []string) {
	view := r.n.Catalog().Snapshot()
	d := view.Slot(r.table(), source, "p")[0]
	for _, owner := range append(view.CompactionsOf(d.ID), d) {
		names = append(names, owner.ID.String())
		for s := range view.SegmentsOf(owner.ID) {
			names = append(names, s.ID.String())
		}
	}
	return names
}

// destroy stops the node and deletes the matching files from its disk and its mirror.
func (r *lossRig) destroy(names []string) {
	r.must(r.n.Close())
	for _, dir := range []string{r.data, r.mirror} {
		r.must(filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
			matches := slices.ContainsFunc(names, func(name string) bool { return strings.Contains(path, name) })
			if err == nil && matches && !e.IsDir() {
				return os.Remove(path)
			}
			return err
		}))
	}
}

func (r *lossRig) wantRows(want string) {
	r.Helper()
	got := strings.Split(rows(r.T, r.n), ",")
	if slices.Sort(got); strings.Join(got, " ") != want {
		r.Fatalf("the table has %v, want %s", got, want)
	}
}

func (r *lossRig) wantLost(all []loss.Delivery, want string) {
	r.Helper()
	var got []string
	for _, d := range all {
		got = append(got, d.Source+":"+d.State)
	}
	if slices.Sort(got); strings.Join(got, " ") != want {
		r.Fatalf("lost: %v, want %s", got, want)
	}
}

func (r *lossRig) verify(want string) {
	r.Helper()
	out, err := r.n.Verify(r.Context(), func(int64, int64) {})
	r.must(err)
	text, err := json.Marshal(out)
	r.must(err)

	var got struct {
		Lost    []loss.Delivery
		Damaged []any
	}
	r.must(json.Unmarshal(text, &got))
	r.wantLost(got.Lost, want)
	if want == "" && len(got.Damaged) > 0 {
		r.Fatalf("damaged: %v", got.Damaged)
	}
}

func TestRestoreWithdrawsOnlyWhatIsLost(t *testing.T) {
	r := newLossRig(t)
	r.load("chain", 10)
	r.load("chain", 11)
	gone := r.filesOf("chain")
	r.load("chain", 12)
	r.load("new", 20)
	r.load("new+", 21)
	gone = append(gone, r.load("receipt", 30).String()+"/receipt.json")
	r.load("u1", 40)
	r.load("u2", 50)
	const update = "UPDATE t SET a = a + 1 WHERE a IN (40, 50)"
	r.exec(update)
	r.load("later", 60)
	r.destroy(slices.Concat(gone, r.filesOf("chain"), r.filesOf("new"), r.filesOf("u1")))

	for _, lazy := range []bool{true, false} { // a restore leaves the mirror as it is
		r.data = t.TempDir()
		out, err := node.Restore(t.Context(), node.RestoreOptions{
			From: "file://" + r.mirror, Data: r.data, Lazy: lazy, Progress: func(int64, int64) {},
		})
		r.must(err)
		r.wantLost(out.Lost, "chain:withdrawn new:withdrawn receipt:no-receipt u1:undone u2:undone")
	}
	r.open()
	r.wantRows("10 21 30 40 50 60")

	r.exec(update)
	r.load("chain", 12)
	r.load("new+", 20)
	r.load("receipt", 30)
	r.wantRows("12 20 21 30 41 51 60")
	r.verify("")
}

func TestResendingHealsAMergedSegment(t *testing.T) {
	r := newLossRig(t)
	compact := func() {
		_, err := r.n.Compact(t.Context(), r.table(), nil)
		r.must(err)
	}
	r.load("a", 10)
	r.load("b", 20)
	unwanted := r.load("c", 30)
	compact()
	r.load("a+", 11)
	r.destroy(r.filesOf("c"))
	r.open()
	r.verify("a:unreadable b:unreadable c:unreadable")

	reverted, err := r.n.Loader().Revert(t.Context(), unwanted)
	if err != nil || reverted.Source != "c" || reverted.Accepted != 1 {
		t.Fatalf("revert without a receipt: %+v, %v", reverted, err)
	}
	r.load("a", 10)
	healed := r.load("b", 20)
	if again := r.load("b", 20); again != healed {
		t.Error("a healed delivery was loaded once more")
	}
	r.wantRows("10 11 20")
	r.verify("")

	_, err = r.n.Loader().Revert(t.Context(), healed)
	r.must(err)
	compact()
	r.wantRows("10 11")
}

func TestHealingDoesNotUndoStatements(t *testing.T) {
	r := newLossRig(t)
	r.load("a", 10)
	r.exec("UPDATE t SET a = 11 WHERE a = 10")
	r.destroy(r.filesOf("a"))
	r.open()

	if _, err := r.n.Loader().Load(t.Context(), r.request("a", 10)); !errs.Is(err, errs.Conflict) {
		t.Fatalf("without force: %v", err)
	}
	forced := r.request("a", 10)
	forced.Force = true
	_, err := r.n.Loader().Load(t.Context(), forced)
	r.must(err)
	r.wantRows("10")
}
