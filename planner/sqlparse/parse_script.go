package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// RenameTables is RENAME TABLE and ALTER TABLE ... RENAME TO. The renames apply from left to right.
type RenameTables struct {
	From, To []TableName // of equal length
	IfExists bool
}

func (*RenameTables) statement() {}

// Truncate is TRUNCATE TABLE.
type Truncate struct{ Table TableName }

func (*Truncate) statement() {}

// Undo is UNDO [DROP | TRUNCATE | REPLACE] TABLE, or UNDROP TABLE.
type Undo struct {
	Table TableName
	Verb  string // in lower case; empty for the latest step of any kind
	Step  string // its ID, if one is named
}

func (*Undo) statement() {}

// Maintain is a statement that tunes other databases and has no effect here: CREATE INDEX, DROP INDEX, ANALYZE TABLE or
// OPTIMIZE TABLE.
type Maintain struct {
	Tables []TableName // must exist
	Verb   string      // "index", "analyze" or "optimize"
	Unique bool
}

func (*Maintain) statement() {}

// scriptParser parses the statements about whole tables that scripts and upload functions send between their queries.
type scriptParser struct{ clientParser }

// parseScript returns nil for any other statement.
func parseScript(s *lex.Source) (Statement, error) {
	p := &scriptParser{clientParser{wordReader{src: s}}}
	stmt := p.statement()
	if stmt == nil {
		if p := (&wordReader{src: s}); p.accept("ALTER TABLE IF EXISTS") {
			return parseAs(p, "ALTER TABLE", func(n *AlterTable) { n.IfExists = true })
		}
		if stmt, err := p.createWithSubject(); stmt != nil || err != nil {
			return stmt, err
		}
		return p.createFromQuery()
	}

	if !p.done() {
		p.fail("the end of the statement")
	}
	if p.err != nil {
		return nil, p.err
	}
	return stmt, nil
}

func (p *scriptParser) statement() Statement {
	switch {
	case p.accept("RENAME TABLES", "RENAME TABLE"):
		return p.renames()
	case p.accept("ALTER TABLE"):
		return p.alter()
	case p.accept("TRUNCATE TABLE", "TRUNCATE"):
		return &Truncate{p.table()}
	case p.accept("UNDROP", "UNDO DROP"):
		return p.undo("drop")
	case p.accept("UNDO TRUNCATE"):
		return p.undo("truncate")
	case p.accept("UNDO REPLACE", "UNDO CREATE OR REPLACE"):
		return p.undo("replace")
	case p.accept("UNDO"):
		return p.undo("")
	case p.accept("ANALYZE"):
		return p.maintain("analyze")
	case p.accept("OPTIMIZE"):
		return p.maintain("optimize")
	case p.accept("CREATE OR REPLACE", "CREATE"):
		return p.createIndex()
	case p.accept("DROP INDEX"):
		p.accept("IF EXISTS")
		p.name()
		if p.done() { // as in Postgres
			return &Maintain{Verb: "index"}
		}
		p.expect("ON")
		return p.index(p.table(), false)
	}
	return nil
}

// undo reads [TABLE] name [STEP 'id'].
func (p *scriptParser) undo(verb string) Statement {
	p.accept("TABLE")
	n := &Undo{Verb: verb, Table: p.table()}
	if p.accept("STEP") {
		n.Step = p.text()
	}
	return n
}

// renames reads [IF EXISTS] a TO b, ...
func (p *scriptParser) renames() Statement {
	n := &RenameTables{IfExists: p.accept("IF EXISTS")}
	for more := true; more; more = p.accept(",") {
		n.From = append(n.From, p.table())
		p.expect("TO")
		n.To = append(n.To, p.table())
	}
	return n
}

// alter reads the forms of ALTER TABLE that rename the table or concern its subject or one index.
func (p *scriptParser) alter() Statement {
	ifExists, t := p.accept("IF EXISTS"), p.table()
	if key := p.alterKey(); key != nil {
		return &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists, Key: key}
	}
	switch {
	case p.accept("RENAME COLUMN", "RENAME INDEX", "RENAME KEY"):
	case p.accept("RENAME TO", "RENAME AS", "RENAME"):
		if to := p.table(); p.done() {
			return &RenameTables{From: []TableName{t}, To: []TableName{to}, IfExists: ifExists}
		}
	case p.accept("SET SUBJECT NONE"):
		return &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists, NoSubject: true}
	case p.accept("SET SUBJECT"):
		n := &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists, Subject: p.subject()}
		if p.accept("PROTECTED") {
			n.Protected = new(true)
		}
		return n
	case p.accept("ORDER BY"):
		n := &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists}
		for more := true; more; more = p.accept(",") { // MySQL writes the list without parentheses
			n.OrderBy = append(n.OrderBy, p.parenthesized(p.name)...)
		}
		return n
	case p.hasSeveralActions():
	case p.accept("UNSET ORDER"):
		return &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists, OrderBy: []string{}}
	case p.accept("SET PROTECTED"):
		return &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists, Protected: new(true)}
	case p.accept("UNSET PROTECTED"):
		return &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists, Protected: new(false)}
	case p.accept("UNSET SUBJECT"):
		return &AlterTable{Pos: t.Pos, Database: t.Database, Name: t.Name, IfExists: ifExists, Subject: &Subject{}}
	case p.accept("ADD INDEX", "ADD KEY", "ADD FULLTEXT", "DROP INDEX", "DROP KEY"):
		return p.index(t, false)
	case p.accept("ADD UNIQUE"):
		return p.index(t, true)
	}
	return nil
}

// hasSeveralActions reports whether a comma follows outside parentheses.
func (p *scriptParser) hasSeveralActions() bool {
	depth := 0
	for _, t := range p.src.Tokens[p.at:] {
		switch {
		case t.Type == '(':
			depth++
		case t.Type == ')':
			depth--
		case t.Type == ',' && depth == 0:
			return true
		}
	}
	return false
}

// createIndex reads [kind] INDEX [IF NOT EXISTS] [name] [USING type] ON table (...).
func (p *scriptParser) createIndex() Statement {
	unique := p.accept("UNIQUE")
	p.accept("FULLTEXT", "SPATIAL", "CLUSTERED", "NONCLUSTERED")
	if !p.accept("INDEX") {
		return nil
	}

	p.accept("IF NOT EXISTS")
	if !p.accept("ON") {
		p.name()
		p.indexType()
		p.expect("ON")
	}
	t := p.table()
	p.indexType()
	p.expect("(")
	return p.index(t, unique)
}

func (p *scriptParser) indexType() {
	if p.accept("USING") {
		p.name()
	}
}

// index skips the columns and options of an index.
func (p *scriptParser) index(t TableName, unique bool) Statement {
	p.at = len(p.src.Tokens)
	return &Maintain{Verb: "index", Tables: []TableName{t}, Unique: unique}
}

// maintain reads [LOCAL] [TABLE] [tables] [what to compute].
func (p *scriptParser) maintain(verb string) Statement {
	p.accept("NO_WRITE_TO_BINLOG", "LOCAL")
	named := p.accept("TABLES", "TABLE")
	if next := p.src.RawAt(p.at); !named && (strings.EqualFold(next, "select") || strings.EqualFold(next, "with")) {
		p.fail("a table; write EXPLAIN ANALYZE before a query")
	}

	n := &Maintain{Verb: verb}
	if named || !p.done() {
		n.Tables = readList(&p.wordReader, p.table)
	}
	if p.accept("PERSISTENT FOR", "UPDATE HISTOGRAM", "DROP HISTOGRAM", "COMPUTE STATISTICS") {
		p.at = len(p.src.Tokens)
	}
	return n
}
