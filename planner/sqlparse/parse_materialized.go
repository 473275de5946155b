package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// RefreshView is REFRESH MATERIALIZED VIEW.
type RefreshView struct{ View TableName }

func (*RefreshView) statement() {}

// RefreshTable is REFRESH TABLE, for an attached table.
type RefreshTable struct{ Table TableName }

func (*RefreshTable) statement() {}

// parseMaterialized parses REFRESH and the statements about materialized views, which Vitess lacks; the latter as those
// about plain views. It returns nil for any other statement.
func parseMaterialized(s *lex.Source) (Statement, error) {
	r := &wordReader{src: s}
	switch {
	case r.accept("CREATE MATERIALIZED VIEW", "CREATE SNAPSHOT VIEW"):
		return parseCreateMaterialized(r, false)
	case r.accept("CREATE OR REPLACE MATERIALIZED VIEW", "CREATE OR REPLACE SNAPSHOT VIEW"):
		return parseCreateMaterialized(r, true)
	case r.accept("DROP MATERIALIZED VIEW", "DROP SNAPSHOT VIEW"):
		return parseAs(r, "DROP VIEW", func(n *DropView) { n.Materialized = true })
	case r.accept("SHOW CREATE MATERIALIZED VIEW", "SHOW CREATE SNAPSHOT VIEW"):
		return parseAs(r, "SHOW CREATE VIEW", func(*Show) {})
	case r.accept("REFRESH TABLE"):
		p := &clientParser{*r}
		n := &RefreshTable{p.table()}
		if !p.done() {
			p.fail("the end of the statement")
		}
		return n, p.err
	case r.accept("REFRESH"):
		if !r.accept("MATERIALIZED VIEW", "SNAPSHOT VIEW") {
			r.fail("MATERIALIZED VIEW or TABLE")
		}
		r.accept("CONCURRENTLY") // PostgreSQL's word for what always holds: readers do not wait
		p := &clientParser{*r}
		n := &RefreshView{p.table()}
		if !p.done() {
			p.fail("the end of the statement")
		}
		return n, p.err
	}
	return nil, nil
}

// parseCreateMaterialized parses what follows the word VIEW.
func parseCreateMaterialized(r *wordReader, replace bool) (Statement, error) {
	snapshot := strings.EqualFold(r.src.RawAt(r.at-2), "SNAPSHOT")
	ifNotExists := !replace && r.accept("IF NOT EXISTS")
	return parseAs(r, "CREATE VIEW", func(n *CreateView) {
		n.Materialized, n.Snapshot = true, snapshot
		n.Replace, n.IfNotExists = replace, ifNotExists
	})
}

// parseAs parses the statement with a shorter verb in place of the words read so far. Padding keeps all offsets.
func parseAs[T Statement](r *wordReader, verb string, mark func(T)) (Statement, error) {
	s := r.src
	end := s.Tokens[r.at-1].End
	return parseEdited(s, verb+strings.Repeat(" ", end-len(verb))+s.Text[end:], mark)
}

// parseEdited parses a text in which the tokens that remain of s have their offsets.
func parseEdited[T Statement](s *lex.Source, text string, mark func(T)) (Statement, error) {
	stmt, needs, err := ParseNeeds(text, s.Options)
	s.Aliases = needs.Aliases
	if e := errs.As(err); e != nil && e.SQL != nil {
		e.SQL = lex.Locate(s.Text, Pos{Offset: e.SQL.Offset, Length: e.SQL.Length})
	}

	s.Warnings = needs.Warnings
	if n, ok := stmt.(T); ok && err == nil {
		mark(n)
	}
	return stmt, err
}
