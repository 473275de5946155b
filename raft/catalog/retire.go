package catalog

import (
	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// LifecycleKind is the kind of the document that says how many periods a table keeps, and how many of them on disk.
const LifecycleKind = "lifecycle"

// RetirePeriods atomically retires the deliveries of periods that a table no longer keeps. Unlike a revert it restores
// no predecessor. It skips those that are not live, and is refused if the table's rule has changed.
type RetirePeriods struct {
	Table      uint32
	Deliveries []schema.ID
	Expect     string // the table's document of LifecycleKind
	Rule       string // replaces it
	At         int64  // proposer's clock, Unix microseconds
}

func (*RetirePeriods) kind() commandKind { return kindRetirePeriods }

func (c *RetirePeriods) wire(w *wire.Codec) {
	wire.Uvarint(w, &c.Table)
	wireIDs(w, &c.Deliveries)
	w.OwnedString(&c.Expect)
	w.OwnedString(&c.Rule)
	wire.Varint(w, &c.At)
}

func (c *RetirePeriods) apply(s *state) (Result, error) {
	key := documentKey{table: c.Table, kind: LifecycleKind}
	if c.Rule == "" || len(c.Rule) > MaxDocumentBytes {
		return Result{}, errs.New(errs.Invalid, "bad-document", "retiring periods needs a rule of at most 1 MiB")
	}
	if rule, ok := btree.Get(&s.documents.bodies, key); !ok || rule != c.Expect {
		return Result{}, errs.New(errs.Conflict, "lifecycle-changed", "the lifecycle of table %d has changed", c.Table)
	}

	at := s.advance(c.At)
	btree.Set(&s.documents.bodies, key, c.Rule)
	for _, id := range c.Deliveries {
		if k, e, d, ok := s.find(id); ok && k.table == c.Table && e.removed == 0 && !e.compaction {
			s.retire(k, e, d, 0, at)
		}
	}
	return Result{}, nil
}
