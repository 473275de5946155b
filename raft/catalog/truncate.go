package catalog

import (
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
)

// TruncateTable retires every live delivery of a table. They get no successor, so their files can be loaded again, and
// unlike a revert it restores no predecessor.
type TruncateTable struct {
	Table  uint32
	Expect uint32 // its version
	At     int64  // proposer's clock, Unix microseconds
}

func (*TruncateTable) kind() commandKind { return kindTruncateTable }

func (c *TruncateTable) wire(w *wire.Codec) {
	wire.Uvarint(w, &c.Table)
	wire.Uvarint(w, &c.Expect)
	wire.Varint(w, &c.At)
}

func (c *TruncateTable) apply(s *state) (Result, error) {
	t, err := s.liveTable(c.Table, c.Expect)
	if err != nil {
		return Result{}, err
	}
	if t.def.IsView() {
		return Result{}, errs.New(errs.Conflict, "view", "%q is a view and has no rows of its own", t.def.Name)
	}

	live := s.liveEntries(c.Table)
	if len(live) == 0 {
		return Result{Table: t.def}, nil
	}
	at := s.advance(c.At)
	for _, k := range live {
		e, d := s.mustGet(k)
		s.retire(k, e, d, 0, at)
	}
	s.noteTime(c.At)
	return Result{Table: t.def}, nil
}
