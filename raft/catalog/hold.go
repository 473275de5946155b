package catalog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// A held delivery is a deferred commit. The whole command is stored as a document of its table until a later command
// approves or rejects it. It appears in no entry, index or total, so queries cannot see it.

// HoldDelivery stores a commit for approval. It is validated like the commit itself, and is a no-op if the content is
// already live or held in the slot. A replacing commit rejects anything held for its slot.
type HoldDelivery struct {
	Commit CommitDelivery
	Reason string // why it is held, at most MaxReasonBytes
	At     int64  // proposer's clock, Unix microseconds
}

// DecideDelivery approves or rejects a held delivery. A rejected delivery is recorded without its segments.
type DecideDelivery struct {
	Delivery schema.ID
	Approve  bool
	Replace  bool   // an undecided delivery replaces its slot; otherwise it is added
	Reason   string // of a rejection
	By       string
	At       int64 // proposer's clock, Unix microseconds
}

// IsUndecided reports whether a commit neither replaces its slot nor is marked as an addition. It can only be held, and
// its approval decides. No other delivery displaces it, except the same content with a decision.
func (c *CommitDelivery) IsUndecided() bool {
	return c.Delivery.Named && !c.Replace && !c.Delivery.Append
}

// IsOutdated reports whether the delivery was rejected only because a later one has taken its place.
func (h *Held) IsOutdated() bool {
	_, isAnswered := h.LoadedAs()
	return isAnswered || h.Rejected && strings.HasPrefix(h.Reason, outdatedReason)
}

// IsUndecided reports whether the approval must decide between adding the delivery and replacing its slot.
func (h *Held) IsUndecided() bool { return h.commit.IsUndecided() }

// Limits of held deliveries.
const (
	MaxReasonBytes = 4 << 10
	// MaxHeld limits the deliveries awaiting approval per table, and separately the rejected ones on record.
	MaxHeld = 1000
)

const (
	heldKind    = "held"
	heldVersion = 1

	// This text is replicated state: rewording it would make old and new nodes diverge.
	outdatedReason = "a later file of its slot came: delivery "
)

// Held is a delivery that awaits approval or was rejected.
type Held struct {
	Delivery Delivery
	Replace  bool
	Rejected bool
	Reason   string
	By       string // who rejected it
	At       int64  // when it was held or rejected, Unix microseconds
	Segments []schema.Segment

	commit CommitDelivery
	table  schema.Table // the definition used to convert the rows
}

func (h *Held) id() schema.ID { return h.commit.Delivery.ID }

func (h *Held) wire(w *wire.Codec) {
	w.Version(heldVersion)
	w.Bool(&h.Rejected)
	w.String(&h.Reason)
	w.String(&h.By)
	wire.Varint(w, &h.At)
	packed.WireTable(w, &h.table)
	h.commit.wire(w)
}

func readHeld(body string) *Held {
	h := new(Held)
	r := wire.NewStringReader(body)
	h.wire(r)
	must(r.End())

	h.Delivery = h.commit.Delivery
	h.Replace = h.commit.Replace
	h.Segments = h.commit.Segments
	return h
}

func heldDocumentKey(table uint32, id schema.ID) documentKey {
	return documentKey{table: table, kind: heldKind, name: id.String()}
}

// heldOf returns a table's held and rejected deliveries, oldest first.
func (ds *documentSet) heldOf(table uint32) (all []*Held) {
	btree.Ascend(&ds.bodies, documentKey{table: table, kind: heldKind}, func(k documentKey, body string) bool {
		if k.table != table || k.kind != heldKind {
			return false
		}
		all = append(all, readHeld(body))
		return true
	})
	slices.SortStableFunc(all, func(a, b *Held) int { return cmp.Compare(a.At, b.At) })
	return all
}

func (s *state) findHeld(id schema.ID) (h *Held, ok bool) {
	for _, t := range s.head().Tables() {
		if body, found := btree.Get(&s.documents.bodies, heldDocumentKey(t.ID, id)); found {
			return readHeld(body), true
		}
	}
	return nil, false
}

func (ds *documentSet) storeHeld(h *Held) {
	w := wire.NewWriter(nil)
	h.wire(w)
	ds.upsert(Document{Kind: heldKind, Table: h.table.ID, Name: h.id().String(), Body: string(w.Output())})
}

func (c *HoldDelivery) apply(s *state) (Result, error) {
	d := c.Commit.Delivery
	current, exists := s.targetTable(&c.Commit)
	if !exists || c.Commit.Table != nil && c.Commit.Expect == 0 {
		return Result{}, errs.New(errs.Conflict, errcode.TableChanged,
			"the table for which the delivery was to be held does not exist or was dropped")
	}

	d.Table = current.ID
	if res, err := s.checkDuplicate(&c.Commit, current); err != nil || res.Duplicate {
		res.Table = current
		return res, err
	}

	def, err := s.definitionAfter(&c.Commit, current, true)
	if err != nil {
		return Result{}, err
	}
	if err := s.checkCommit(&c.Commit, &d, def); err != nil {
		return Result{}, err
	}
	if len(c.Reason) > MaxReasonBytes {
		return Result{}, errs.New(errs.TooLarge, "reason-too-large",
			"the reason to hold delivery %s has more than %d bytes", d.ID, MaxReasonBytes)
	}

	waiting := 0
	for _, h := range s.documents.heldOf(d.Table) {
		if h.Rejected {
			continue
		}
		o := &h.Delivery
		isSame := o.Slot() == d.Slot() && o.SHA256 == d.SHA256 && o.Options == d.Options
		if decides := h.IsUndecided() && !c.Commit.IsUndecided(); isSame && !decides {
			return Result{Delivery: o, Table: current, Duplicate: true, Held: true}, nil
		}
		waiting++
	}

	if waiting >= MaxHeld {
		return Result{}, errs.New(errs.Limit, "too-many-held",
			"%d deliveries of table %q are awaiting approval, which is the limit", waiting, current.Name).
			WithHint("approve or decline some of them")
	}
	if err := c.Commit.checkQuotas(s, def); err != nil {
		return Result{}, err
	}

	at := s.advance(c.At)
	s.documents.rejectOutdated(s.documents.rivalsOf(&c.Commit, d.Table), d.ID, at)
	h := &Held{Reason: c.Reason, At: at, commit: c.Commit, table: *def}
	h.commit.Delivery.Table = d.Table
	s.documents.storeHeld(h)
	return Result{Delivery: &d, Table: current, Held: true}, nil
}

// rivalsOf returns the other deliveries that await approval in c's slot, and whose place c takes.
func (ds *documentSet) rivalsOf(c *CommitDelivery, table uint32) []*Held {
	if !c.Delivery.Named {
		return nil
	}
	return slices.DeleteFunc(ds.heldOf(table), func(h *Held) bool {
		isDisplaced := c.Replace && !h.Delivery.HasQuestion()
		if h.IsUndecided() {
			isDisplaced = h.Delivery.SHA256 == c.Delivery.SHA256
		}
		return !isDisplaced || h.Rejected || h.Delivery.Slot() != c.Delivery.Slot() || h.id() == c.Delivery.ID
	})
}

// rejectOutdated rejects held deliveries whose place a newer file has taken.
func (ds *documentSet) rejectOutdated(outdated []*Held, by schema.ID, at int64) {
	for _, h := range outdated {
		ds.rejectHeld(h, outdatedReason+by.String(), "", at)
	}
}

// rejectHeld records a rejection and drops the oldest rejections beyond MaxHeld.
func (ds *documentSet) rejectHeld(h *Held, reason, by string, at int64) {
	h.Rejected = true
	h.Reason = reason
	h.By = by
	h.At = at
	h.commit.Segments, h.commit.Table = nil, nil
	ds.storeHeld(h)
	rejected := ds.heldOf(h.table.ID)
	rejected = slices.DeleteFunc(rejected, func(o *Held) bool { return !o.Rejected })
	for _, old := range rejected[:max(0, len(rejected)-MaxHeld)] {
		btree.Delete(&ds.bodies, heldDocumentKey(old.table.ID, old.id()))
	}
}

func (c *DecideDelivery) apply(s *state) (Result, error) {
	if len(c.Reason) > MaxReasonBytes || len(c.By) > MaxReasonBytes {
		return Result{}, errs.New(errs.TooLarge, "reason-too-large", "a reason is limited to %d bytes", MaxReasonBytes)
	}

	h, ok := s.findHeld(c.Delivery)
	if !ok {
		if _, _, d, known := s.find(c.Delivery); known {
			if c.Approve && d.Removed == 0 {
				d, _ = s.head().Delivery(c.Delivery)
				return Result{Delivery: d, Duplicate: true}, nil // already approved
			}
			return Result{}, errs.New(errs.Conflict, "not-held", "delivery %s is not awaiting approval", c.Delivery)
		}
		return Result{}, errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s", c.Delivery)
	}

	if h.Rejected {
		if c.Approve {
			return Result{}, errs.New(errs.Conflict, "already-rejected", "delivery %s was rejected: %s",
				c.Delivery, h.Reason).WithHint("load the file again")
		}
		return Result{Delivery: &h.Delivery, Duplicate: true, Held: true}, nil
	}
	if !c.Approve {
		s.documents.rejectHeld(h, c.Reason, c.By, s.advance(c.At))
		return Result{Delivery: &h.Delivery, Held: true}, nil
	}
	if h.Delivery.HasQuestion() {
		return Result{}, errs.New(errs.Conflict, "not-held", "delivery %s awaits an answer, not approval", c.Delivery)
	}
	if h.IsUndecided() {
		h.commit.Replace, h.commit.Delivery.Append = c.Replace, !c.Replace
	}
	return s.approve(h, c.At)
}

// Definition returns the table as the rows were written for it.
func (h *Held) Definition() *schema.Table { return &h.table }

// NewDefinition returns the table definition that an approval would install, or nil.
func (h *Held) NewDefinition() *schema.Table { return h.commit.Table }

// approve applies a held commit as if it had just arrived, except that it spares later ones; see hold_order.go.
func (s *state) approve(h *Held, at int64) (Result, error) {
	c := h.commit
	c.StartedAt = max(c.StartedAt, s.lastCommit) // its files were never orphans: the catalog referenced them

	c.Delivery.Screened = s.head().Records(ErasedKind).Version() // an erasure finds it, held or live
	c.Delivery.Amends = s.head().AfterMoves(c.Delivery.Amends)
	if c.Table == nil || c.Delivery.Export != "" { // another month of its file may have made the same change
		current, exists := s.targetTable(&c)
		if exists && current.Version != c.Expect {
			if err := h.checkCompatible(current); err != nil {
				return Result{}, err
			}
			c.Expect, c.Table = current.Version, nil
		}
	}

	res, err := c.makeLive(s, true)
	if err != nil {
		return res, err
	}
	if res.Duplicate {
		s.advance(0) // the content went live through another commit
	}
	btree.Delete(&s.documents.bodies, heldDocumentKey(h.table.ID, h.id()))
	s.noteTime(at)
	return res, nil
}

// checkCompatible verifies that the held rows are valid under the table's current definition. Columns may have been
// added, but existing types and the partitioning must be unchanged.
func (h *Held) checkCompatible(now *schema.Table) error {
	changed := errs.New(errs.Conflict, errcode.TableChanged, "table %q was altered since delivery %s was held",
		now.Name, h.id()).WithHint("decline it and load the file again")
	if !slices.Equal(h.table.PartitionBy, now.PartitionBy) {
		return changed
	}
	for _, c := range h.table.Columns {
		if at := now.ColumnByID(c.ID); at < 0 || now.Columns[at].Type != c.Type {
			return changed
		}
	}
	return nil
}

// Held returns a delivery that awaits approval or was rejected.
func (s *Snapshot) Held(id schema.ID) (*Held, bool) { return s.state.findHeld(id) }

// HeldOf returns a table's held and rejected deliveries, oldest first. Like documents, they are not versioned.
func (s *Snapshot) HeldOf(table uint32) []*Held { return s.state.documents.heldOf(table) }

// References reports whether a delivery is in the catalog or awaits approval, so that its files are not orphans.
func (s *Snapshot) References(id schema.ID) bool {
	if _, ok := s.Delivery(id); ok {
		return true
	}
	h, ok := s.Held(id)
	return ok && !h.Rejected
}
