package grouping

import (
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// sink receives the rows of one input worker. It aggregates them directly into its table until there are many groups,
// and logs them from then on.
type sink struct {
	table  *aggTable
	shared *logTargets
	first  *firstGroups // set if a limit on the keys applies
	log    *rowLog      // set once there are many groups
	dense  *rowLog      // set once there are many groups with dense numeric keys
}

// logTargets holds the tables that the logs of all sinks flush into. Each is created by the first sink that needs it.
type logTargets struct {
	mu     sync.Mutex
	hashed *logTables
	dense  *logTables
}

// consume aggregates or logs the selected rows of b.
func (s *sink) consume(b *batch.Batch) error {
	defer s.updateLogBytes()

	t := s.table
	b, err := s.first.apply(t.agg, b)
	if b == nil || err != nil {
		return err
	}

	weighted := t.weights(b) != nil // pre-aggregated rows are never logged
	wayLogWithWeights.HitIf(weighted && (s.log != nil || s.dense != nil))
	if s.dense != nil && !weighted {
		if b, err = s.dense.addInRange(b); b == nil || err != nil {
			return err
		}
	}
	if s.log != nil && !weighted {
		wayHashLog.Hit()
		return s.log.add(b)
	}

	if err := t.updateDirect(b); err != nil || s.log != nil {
		return err
	}

	t.growth.add(b.NumSelected(), t.groups)
	if err := s.first.tighten(t); err != nil {
		return err
	}
	if !s.first.keepsSmall(t) && t.shouldLog() {
		s.startLog(b)
	}
	return nil
}

func (s *sink) rowLogs() (out []*rowLog) {
	if s.log != nil {
		out = append(out, s.log)
	}
	if s.dense != nil {
		out = append(out, s.dense)
	}
	return out
}

// logFor returns the log that flushes into tables, or nil.
func (s *sink) logFor(tables *logTables) *rowLog {
	for _, l := range s.rowLogs() {
		if l.tables == tables {
			return l
		}
	}
	return nil
}

// reserveOrSpill grows the reservation to the table's size, and spills if that fails or force is set.
func (s *sink) reserveOrSpill(force bool) error {
	empty := s.table.groups == 0 && s.log == nil && s.dense == nil
	if !force && s.table.tryFit() || empty {
		return nil
	}
	return s.flushAndSpill()
}

// shuffledRows stands in for the unknown size of a shuffle that has already brought many groups.
const shuffledRows = 1 << 21

// startLog switches the sink to logging rows, by dense offset if possible and otherwise by hash. The first worker to
// get here decides for all.
func (s *sink) startLog(b *batch.Batch) {
	t, a := s.table, s.table.agg
	s.shared.mu.Lock()
	defer s.shared.mu.Unlock()

	var argTypes []schema.Type
	for _, c := range a.arguments {
		argTypes = append(argTypes, a.in.Fields[c].Type)
	}
	args, scanRows := selectColumns(nil, b, a.arguments), maxScanRows(a.node.Input)
	if s.shared.dense == nil && s.shared.hashed == nil {
		rows := scanRows
		if _, shuffled := a.node.Input.(*fragment.Receive); shuffled {
			rows = shuffledRows
		}
		if r := a.keys.FindDenseRange(b.Cols[t.keyOrdinals[0]], b, t.groups, rows); r != nil {
			s.shared.dense = a.newLogTables(a.keys.RowLayout(r, t.keys, argTypes, args), 0)
		}
	}
	if s.shared.dense != nil && s.dense == nil {
		wayDenseLogLate.Hit()
		s.dense = newRowLog(s.shared.dense)
		return
	}

	if s.shared.hashed == nil {
		bits := logBits
		if grant := a.rt.Grant.Limit(); scanRows > 0 && scanRows <= smallScanRows || grant > 0 && grant <= smallGrant {
			bits = spill.FanoutBits
		}
		s.shared.hashed = a.newLogTables(a.keys.RowLayout(nil, t.keys, argTypes, args), bits)
	}
	wayHashLogLate.Hit()
	s.log = newRowLog(s.shared.hashed)
}

func (s *sink) updateLogBytes() {
	s.table.logBytes = 0
	if s.log != nil {
		s.table.logBytes += s.log.memBytes()
	}
	if s.dense != nil {
		s.table.logBytes += s.dense.memBytes()
	}
}

// flushAndSpill flushes the logs, and spills both the shared tables and the sink's own.
func (s *sink) flushAndSpill() error {
	s.first.freeze()
	for _, l := range s.rowLogs() {
		wayAggSpillLogs.Hit()
		if err := l.flushAll(); err != nil {
			return err
		}
		if err := l.tables.spillTables(&l.scratch); err != nil {
			return err
		}
	}
	s.updateLogBytes()
	return s.table.spillGroups()
}
