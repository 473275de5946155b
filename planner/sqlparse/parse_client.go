package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// clientParser parses what drivers and dump tools send around queries: transactions, locks and some forms of SHOW.
type clientParser struct{ wordReader }

// parseClient returns nil for any other statement.
func parseClient(s *lex.Source) (Statement, error) {
	p := &clientParser{wordReader{src: s}}
	stmt := p.statement()
	if stmt == nil {
		return nil, nil
	}
	if !p.done() {
		p.fail("the end of the statement")
	}
	if p.err != nil {
		return nil, p.err
	}
	return stmt, nil
}

func (p *clientParser) statement() Statement {
	switch {
	case p.accept("START TRANSACTION", "BEGIN WORK", "BEGIN TRANSACTION", "BEGIN"):
		return p.begin()
	case p.accept("COMMIT WORK", "COMMIT"):
		return p.end(Commit)
	case p.accept("ROLLBACK WORK TO", "ROLLBACK TO"):
		p.accept("SAVEPOINT")
		p.name()
		return &Transaction{Kind: RollbackToSavepoint}
	case p.accept("ROLLBACK WORK", "ROLLBACK"):
		return p.end(Rollback)
	case p.accept("SAVEPOINT", "RELEASE SAVEPOINT"):
		p.name()
		return &NoOp{}

	case p.accept("LOCK TABLES", "LOCK TABLE"):
		return &NoOp{Locks: true, Tables: readList(&p.wordReader, p.lockedTable)}
	case p.accept("UNLOCK TABLES", "UNLOCK TABLE"):
		return &NoOp{}
	case p.accept("DO 0", "DO 1"): // a pool's ping
		return &NoOp{}
	case p.accept("FLUSH LOCAL", "FLUSH NO_WRITE_TO_BINLOG", "FLUSH"):
		return p.flush()
	case p.accept("ALTER TABLE"):
		if t := p.table(); p.accept("DISABLE KEYS", "ENABLE KEYS") {
			return &NoOp{Tables: []TableName{t}}
		}
	case p.accept("SHOW FULL", "SHOW"):
		return p.show()
	}
	return nil
}

// begin reads a list of READ ONLY, READ WRITE and WITH CONSISTENT SNAPSHOT.
func (p *clientParser) begin() Statement {
	n := &Transaction{Kind: Begin}
	for more := !p.done(); more; more = p.accept(",") {
		switch {
		case !n.ReadWrite && p.accept("READ ONLY"):
			n.ReadOnly = true
		case !n.ReadOnly && p.accept("READ WRITE"):
			n.ReadWrite = true
		case p.accept("WITH CONSISTENT SNAPSHOT"):
			n.Snapshot = true
		default:
			p.fail("either READ ONLY or READ WRITE, or WITH CONSISTENT SNAPSHOT")
		}
	}
	return n
}

// end reads [AND [NO] CHAIN] [NO RELEASE].
func (p *clientParser) end(kind TransactionKind) Statement {
	chain := !p.accept("AND NO CHAIN") && p.accept("AND CHAIN")
	p.accept("NO RELEASE")
	return &Transaction{Kind: kind, Chain: chain}
}

// table reads [database.]name.
func (p *clientParser) table() TableName {
	t := TableName{Pos: p.pos(), Name: p.name()}
	if p.accept(".") {
		t = TableName{Pos: p.pos(), Database: t.Name, Name: p.name()}
	}
	return t
}

// lockedTable reads table [[AS] alias] mode.
func (p *clientParser) lockedTable() TableName {
	modes := []string{"READ LOCAL", "READ", "LOW_PRIORITY WRITE", "WRITE"}
	t := p.table()
	if p.accept(modes...) {
		return t
	}

	p.accept("AS")
	p.name()
	if !p.accept(modes...) {
		p.fail("READ or WRITE")
	}
	return t
}

// flush reads LOGS, STATUS or TABLES [tables] [WITH READ LOCK].
func (p *clientParser) flush() Statement {
	if p.accept("LOGS", "STATUS") {
		return &NoOp{}
	}
	if !p.accept("TABLES", "TABLE") {
		p.fail("TABLES, LOGS, STATUS or PRIVILEGES")
	}

	n := &NoOp{Locks: p.accept("WITH READ LOCK")}
	if !n.Locks && !p.done() {
		n.Tables = readList(&p.wordReader, p.table)
		n.Locks = p.accept("WITH READ LOCK")
	}
	return n
}

// show reads the forms of SHOW that the grammar lacks.
func (p *clientParser) show() Statement {
	topic := strings.ToLower(p.src.RawAt(p.at))
	switch {
	case p.accept("CREATE DATABASE IF NOT EXISTS", "CREATE SCHEMA IF NOT EXISTS"):
		return &Show{Pos: p.pos(), Kind: ShowCreateDatabase, Database: p.name(), IfNotExists: true}
	case p.accept("PROCESSLIST", "EVENTS", "ERRORS", "PROFILES", "RECENT WARNINGS"):
	case strings.EqualFold(p.src.RawAt(1), "full") && p.accept("TRIGGERS"):
	case p.accept("STORAGE ENGINES"):
		topic = "engines"
	case p.accept("MASTER STATUS", "BINARY LOG STATUS", "BINLOG STATUS"):
		topic = "log status"
	case p.accept("MASTER LOGS", "BINARY LOGS"):
		topic = "logs"
	case p.accept("SLAVE STATUS", "ALL SLAVES STATUS", "REPLICA STATUS", "ALL REPLICAS STATUS"):
		topic = "replica status"
	case p.accept("SLAVE HOSTS", "REPLICAS"):
		topic = "replicas"
	case p.accept("PACKAGE STATUS", "PACKAGE BODY STATUS", "LIBRARY STATUS"):
		topic = "procedures"
	default:
		return nil
	}

	p.at = len(p.src.Tokens) // only the empty lists take a filter
	return &Show{Pos: p.src.Tokens[0].Pos(), Kind: ShowFixed, Topic: topic}
}
