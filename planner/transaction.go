package planner

import (
	"maps"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
)

// runTransaction offers as much of a transaction as is possible when each write is its own commit:
//
//	BEGIN      queries read one snapshot from here on
//	INSERT     is committed at once, with a warning; queries read the newest data again
//	ROLLBACK   fails, because it cannot undo the INSERT
//	COMMIT     ends the transaction
//
// Only changes to the rows of temporary tables can be undone.
//
// For tables without transactions MySQL's ROLLBACK only warns, but drivers hide warnings.
func (s *execution) runTransaction(n *sqlparse.Transaction) (*Result, error) {
	if n.Kind == sqlparse.Rollback || n.Kind == sqlparse.RollbackToSavepoint {
		if err := s.checkRollback(n.Kind); err != nil {
			return nil, err
		}
	}
	switch n.Kind {
	case sqlparse.Rollback:
		s.temporaryTables().Rollback()
	case sqlparse.Begin, sqlparse.Commit:
		s.temporaryTables().Commit()
	}

	next := s.session.Clone()
	if n.Kind == sqlparse.Commit || n.Kind == sqlparse.Rollback || n.Kind == sqlparse.Begin && next.InTransaction() {
		next.EndTransaction()
	}
	if n.Kind == sqlparse.Begin || n.Chain {
		next.Begin(s.transactionSnapshot(n))
	}
	if n.ReadOnly || n.ReadWrite || n.Chain {
		next.SetReadOnly(n.ReadOnly || n.Chain && s.session.ReadOnly())
	}
	return s.saveSettings(next)
}

func (s *execution) checkRollback(kind sqlparse.TransactionKind) error {
	if kind == sqlparse.RollbackToSavepoint && s.temporaryTables().HasChanges() {
		return s.errorf(sqlparse.Pos{}, errs.Meaning, "no-transactions", 1196,
			"temporary tables cannot be rolled back to a savepoint").WithHint("ROLLBACK undoes the whole transaction")
	}
	if s.session.ChangedRows() {
		return s.errorf(sqlparse.Pos{}, errs.Meaning, "no-transactions", 1196,
			"the changes cannot be rolled back: each statement was committed when it ran").
			WithHint("COMMIT ends the transaction; revert what assay.deliveries and assay.changes list to undo it")
	}
	if !s.session.Transactional() {
		s.addWarning(Warning{Code: "nothing-rolled-back", Message: "no transaction is open; nothing was undone"})
	}
	return nil
}

// transactionSnapshot returns what a new transaction reads. The client holds it in its session token and can
// decode that, or alter it to read history.
func (s *execution) transactionSnapshot(n *sqlparse.Transaction) sessions.Snapshot {
	switch {
	case !n.Snapshot && strings.HasPrefix(s.session.Settings["transaction_isolation"].S, "READ-"):
		return sessions.Snapshot{}
	case s.guard.SeesIndex() && !s.guard.Rights().Policy().HasUsers():
		return sessions.Snapshot{Index: s.snap.Index()}
	}
	sealed := s.guard.Rights().Policy().SealIndex(s.snap.Index())
	return sessions.Snapshot{Index: sealed[0], Seal: sealed[1]}
}

// useTransactionSnapshot moves a statement that only reads to the snapshot of its transaction. Rights remain
// today's.
func (s *execution) useTransactionSnapshot(stmt sqlparse.Statement) error {
	switch stmt.(type) {
	case sqlparse.Query, *sqlparse.Explain, *sqlparse.Show, *sqlparse.Set:
		return s.readTransactionSnapshot()
	}
	return nil
}

func (s *execution) readTransactionSnapshot() error {
	reads := s.session.Snapshot()
	if reads == (sessions.Snapshot{}) || s.req.readsPast() {
		return nil
	}

	index := reads.Index
	if reads.Seal != 0 {
		index = s.guard.Rights().Policy().OpenIndex([2]uint64{reads.Index, reads.Seal})
	} else if !s.guard.SeesIndex() { // a client can write any index into its token
		return errs.New(errs.Denied, "access-denied", "your rights have changed since the transaction began").
			WithHint("end it with COMMIT")
	} else if s.guard.Rights().Policy().HasUsers() {
		s.guard = s.guard.InPast()
	}

	if index > s.snap.Index() { // the transaction began on a node that is ahead of this one
		if err := s.awaitIndex(index); err != nil {
			return err
		}
	}
	snap, err := s.atStoredIndex(s.catalog.Snapshot(), index)
	if err == nil {
		s.snap, s.guard = snap, s.guard.At(index)
	}
	return err
}

// runWrite runs a statement that changes something and records it in the transaction.
func (s *execution) runWrite(stmt sqlparse.Statement) (*Result, error) {
	if _, ok := stmt.(*sqlparse.Kill); ok {
		return s.dispatchWrite(stmt)
	}
	if err := s.checkWrite(stmt); err != nil {
		return nil, err
	}
	if !s.session.Transactional() || s.req.DryRun {
		return s.dispatchWrite(stmt)
	}

	// The session is saved first: nothing may fail after the commit, and a failed write returns no session.
	next := s.session.AfterWrite()
	switch stmt.(type) {
	case *sqlparse.Insert, *sqlparse.Update, *sqlparse.Delete:
		s.addWarning(Warning{Code: "committed", Message: "the statement is committed; ROLLBACK cannot undo it"})
	default:
		next.EndTransaction() // DDL commits, as in MySQL
	}
	if _, err := s.saveSettings(next); err != nil {
		return nil, err
	}
	return s.dispatchWrite(stmt)
}

// checkWrite enforces the restrictions that the client has put on its own session.
func (s *execution) checkWrite(stmt sqlparse.Statement) error {
	if s.session.ReadOnly() {
		return s.errorf(sqlparse.Pos{}, errs.Meaning, "read-only-transaction", 1792,
			"nothing can be changed in a READ ONLY transaction").
			WithHint("end it with COMMIT, or SET SESSION TRANSACTION READ WRITE")
	}

	if n, ok := stmt.(*sqlparse.CreateView); ok && s.req.CurrentDatabase() == system.InformationSchema {
		return s.errorf(n.Pos, errs.Meaning, "system-table", 1044, "views cannot be created in %s",
			system.InformationSchema).WithHint("USE assay first")
	}
	return s.checkSafeUpdate(stmt)
}

func (s *execution) checkSafeUpdate(stmt sqlparse.Statement) error {
	allRows := false
	switch n := stmt.(type) {
	case *sqlparse.Update:
		allRows = n.Where == nil
	case *sqlparse.Delete:
		allRows = n.Where == nil
	}
	if allRows && s.session.Settings["sql_safe_updates"].I != 0 {
		return s.errorf(sqlparse.Pos{}, errs.Meaning, "unsafe-update", 1175, "sql_safe_updates requires WHERE").
			WithHint("add a condition, or SET sql_safe_updates = 0")
	}
	return nil
}

// runNoOp checks the tables that a statement without effect names.
func (s *execution) runNoOp(n *sqlparse.NoOp) (*Result, error) {
	for _, t := range n.Tables {
		describe := &sqlparse.Show{Pos: t.Pos, Kind: sqlparse.ShowColumns, Database: t.Database, Table: t.Name}
		if _, err := s.runShow(describe); err != nil {
			return nil, err
		}
	}

	if n.Locks {
		s.addWarning(Warning{Code: "not-locked", Message: "tables are never locked; BEGIN reads one snapshot"})
	}
	return s.constantResult(&logical.Values{}), nil
}

// saveSettings is saveSession for statements that often leave the settings as they are.
func (s *execution) saveSettings(next *sessions.State) (*Result, error) {
	if maps.Equal(next.Settings, s.session.Settings) {
		return s.constantResult(&logical.Values{}), nil
	}
	return s.saveSession(next)
}
