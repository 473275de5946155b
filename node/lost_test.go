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
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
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
		Table: "t", Source: source, Period: "p", Ack: write.AckMirror,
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
	res, err := r.n.Engine().Query(r.Context(), &planner.Request{SQL: sql, Cache: "bypass"})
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
	for _, owner := range append(view.HostsOf(d.ID), d) {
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

	reverted, err := r.n.Loader().Revert(t.Context(), unwanted, txn.Choices{})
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

	_, err = r.n.Loader().Revert(t.Context(), healed, txn.Choices{})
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

// restore replaces the stopped node by one restored from its mirror.
func (r *lossRig) restore(lazy bool, wantLost string) {
	r.Helper()
	r.data = r.TempDir()
	out, err := node.Restore(r.Context(), node.RestoreOptions{
		From: "file://" + r.mirror, Data: r.data, Lazy: lazy, Progress: func(int64, int64) {},
	})
	r.must(err)
	r.open()
	r.wantLost(out.Lost, wantLost)
}

func (r *lossRig) expireHistory() {
	_, err := r.n.Catalog().Propose(r.Context(), &catalog.PurgeExpired{Now: time.Now().AddDate(1, 0, 0).UnixMicro()})
	r.must(err)
}

// send loads CSV text, which may have bad rows.
func (r *lossRig) send(source, text string, amends schema.ID) *ingest.Receipt {
	r.Helper()
	params := map[string]string{"source": source, "period": "p", "ack": "mirror", "max_rejects": "10"}
	req, err := ingest.ParseRequest(func(name string) string { return params[name] })
	r.must(err)
	req.Table, req.Body, req.Amends = "t", strings.NewReader(text), amends
	receipt, err := r.n.Loader().Load(r.Context(), req)
	r.must(err)
	return receipt
}

func TestRestoreEmptiesWhatItCannotRevert(t *testing.T) {
	const flawed = "a\n30\n31\nx\n"
	for _, late := range []bool{false, true} {
		r := newLossRig(t)
		r.exec("CREATE TABLE t (a BIGINT)")
		r.load("expired", 10)
		r.load("expired", 11)
		r.send("edited", "a\n40\n41\n", schema.ID{})
		r.exec("DELETE FROM t WHERE a = 41")
		r.expireHistory()
		r.load("appended", 20)
		r.load("appended", 21)
		r.load("appended+", 22)
		r.send("amended", "a\n32\n", r.send("amended", flawed, schema.ID{}).DeliveryID)
		r.destroy(slices.Concat(r.filesOf("expired"), r.filesOf("edited"), r.filesOf("appended"), r.filesOf("amended")))

		r.restore(false, "amended:withdrawn appended:withdrawn edited:withdrawn expired:withdrawn")
		r.wantRows("22 32")
		if late {
			r.expireHistory()
		}

		for range 2 {
			r.load("expired", 11)
			r.load("appended", 21)
			r.send("amended", flawed, schema.ID{})
			r.wantRows("11 21 22 30 31 32")
		}
		r.verify("")

		edited := r.request("edited", 0)
		edited.Body = strings.NewReader("a\n40\n41\n")
		if _, err := r.n.Loader().Load(t.Context(), edited); !errs.Is(err, errs.Conflict) {
			t.Errorf("a file with a deleted row: %v", err)
		}
	}
}

// A retype and a compaction stage their files before they commit. Their inputs and a later DELETE can be lost.
func TestRestoreAfterRewrites(t *testing.T) {
	r := newLossRig(t)
	r.send("a", "a\n10\n11\n", schema.ID{})
	r.load("b", 20)
	gone := slices.Concat(r.filesOf("a"), r.filesOf("b"))
	_, err := r.n.Rewriter().Retype(t.Context(), &rewrite.RetypeRequest{Table: "t", Column: "a", Type: schema.TypeVarchar})
	r.must(err)
	_, err = r.n.Compact(t.Context(), r.table(), nil)
	r.must(err)
	r.exec("DELETE FROM t WHERE a = '11'")
	r.load("c", 30)
	r.destroy(append(gone, r.filesOf("a")...))

	r.restore(false, "a:undone")
	r.wantRows("10 11 20 30")
}

func TestRestoreFetchesHeldDeliveries(t *testing.T) {
	r := newLossRig(t)
	load := func(period string, value int) schema.ID {
		req := r.request("a", value)
		req.Period, req.Body = period, strings.NewReader("a\n"+strings.Repeat(fmt.Sprintln(value), value))
		receipt, err := r.n.Loader().Load(t.Context(), req)
		r.must(err)
		return receipt.DeliveryID
	}
	r.exec("CREATE TABLE t (a BIGINT)")
	checks := check.Checks{RowsChange: new(0.5)}
	_, err := r.n.Catalog().Propose(t.Context(), &catalog.PutDocument{
		Document: catalog.Document{Kind: check.ChecksKind, Table: r.table(), Body: checks.Body()},
	})
	r.must(err)
	load("2025-01", 1)
	intact, lost := load("2025-02", 2), load("2025-03", 3)
	r.load("b", 9)
	r.destroy([]string{lost.String()})

	r.restore(true, "a:withdrawn")
	r.wantRows("1 9")
	r.must(os.RemoveAll(filepath.Join(r.mirror, "kept"))) // so that only the fetched files can serve
	_, err = r.n.Loader().Approve(t.Context(), intact, "test", txn.Choices{})
	r.must(err)
	r.wantRows("1 2 2 9")
}
