package loss

import (
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Withdraw reverts the live deliveries whose rows are lost, so that their tables can be queried, and returns what must
// be sent again. The machine must not be replicated yet.
//
// Say a slot received A, B and C, each replacing the last, and only A's files survive. Reverting C restores B, and
// reverting B restores A. Only C is listed, since it makes B obsolete.
//
// A delivery that the catalog refuses to revert, because of an intact amendment or an expired predecessor, is
// emptied instead. So is a replacement that intact deliveries were appended to: loading it anew would replace them.
func Withdraw(m *catalog.Machine, lost []storage.Replica, now time.Time) []Delivery {
	w := withdrawal{machine: m, now: now.UnixMicro(), obsolete: map[schema.ID]bool{}}
	for {
		before := m.Snapshot()
		for _, d := range slices.Backward(Filter(Describe(before, lost), Unreadable)) {
			w.revert(d.ID)
		}
		if m.Snapshot().Index() == before.Index() {
			break
		}
	}

	for _, d := range Filter(Describe(m.Snapshot(), lost), Unreadable) {
		w.empty(d)
	}
	return Merge(w.listed, Describe(m.Snapshot(), lost))
}

type withdrawal struct {
	machine  *catalog.Machine
	now      int64
	obsolete map[schema.ID]bool // deliveries that a listed one had replaced
	listed   []Delivery
}

// revert withdraws one delivery if possible. A statement is preferably undone as a whole, so that it can be rerun.
func (w *withdrawal) revert(id schema.ID) {
	view := w.machine.Snapshot()
	d, _ := view.Delivery(id)
	change, rewritten := view.Change(d.Changed)
	switch {
	case d.Removed != 0 && d.Moved: // undone with another
	case d.Moved && w.apply(change.ID): // the earlier version has the same rows
	case rewritten && change.Kind != catalog.RetypeKind && w.apply(change.ID):
		for _, rewrite := range view.ChangedBy(change.ID) {
			w.list(view, rewrite)
		}
	case !rewritten && len(d.Replaced) > 0 && hasSiblings(view, d): // only healing gives the right slot
	case w.apply(id):
		w.list(view, d)
	}
}

// empty deletes all rows of a delivery. It keeps its place in the slot, so that its file can heal it.
func (w *withdrawal) empty(lost Delivery) {
	view := w.machine.Snapshot()
	t, _ := view.Table(lost.Table)
	_, err := w.machine.Apply(catalog.Encode(&catalog.ChangeRows{
		Expect: t.Version, StartedAt: view.StartTime(time.UnixMicro(w.now), 0),
		Change: catalog.Change{
			ID: schema.NewID(), Table: t.ID, Kind: "delete", Statement: EmptyStatement, By: "restore", At: w.now,
			Rows: lost.Rows,
		},
		Rewrites: []catalog.Rewrite{{Original: lost.ID, ID: schema.NewID(), Deleted: lost.Rows}},
	}))
	if err == nil && !w.obsolete[lost.ID] {
		lost.State = Withdrawn
		w.listed = append(w.listed, lost)
	}
}

func hasSiblings(view *catalog.Snapshot, d *catalog.Delivery) bool {
	return d.Named && len(view.Slot(d.Table, d.Source, d.Period)) > 1
}

func (w *withdrawal) apply(id schema.ID) bool {
	_, err := w.machine.Apply(catalog.Encode(&catalog.RevertDelivery{Delivery: id, At: w.now}))
	return err == nil
}

func (w *withdrawal) list(view *catalog.Snapshot, d *catalog.Delivery) {
	t, _ := view.TableByID(d.Table)
	out := NewDelivery(t, d, Withdrawn)
	out.Append = d.Append || hasSiblings(view, d)
	if change, ok := view.Change(d.Changed); ok && change.Kind != catalog.RetypeKind && !d.Moved {
		out.State, out.Statement = Undone, change.Statement
	}

	for _, id := range d.Replaced {
		w.obsolete[id] = w.obsolete[d.ID] || out.State == Withdrawn
	}
	if !w.obsolete[d.ID] && out.Statement != HealStatement {
		w.listed = append(w.listed, out)
	}
}

// RejectHeld rejects the deliveries awaiting approval that have a file for which exists is false, and returns them.
// The machine must not be replicated yet.
func RejectHeld(m *catalog.Machine, exists func(File) bool, now time.Time) (all []Delivery, err error) {
	view := m.Snapshot()
	for _, t := range view.Tables() {
		for _, h := range view.HeldOf(t.ID) {
			if !slices.ContainsFunc(heldFiles(h), func(f File) bool { return !exists(f) }) {
				continue
			}

			reject := &catalog.DecideDelivery{
				Delivery: h.Delivery.ID, Reason: "its files were lost; send it again", By: "restore",
				At: now.UnixMicro(),
			}
			if _, err := m.Apply(catalog.Encode(reject)); err != nil {
				return nil, err
			}
			d := NewDelivery(t, &h.Delivery, Withdrawn)
			d.Index = view.Index() // it was never committed, so it comes last
			all = append(all, d)
		}
	}
	return all, nil
}
