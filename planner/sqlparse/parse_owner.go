package sqlparse

import (
	"slices"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
)

// AlterOwner is ALTER kind name OWNER TO user.
type AlterOwner struct {
	Kind   string // one of saved.ObjectKinds
	Object TableName
	User   string // empty for CURRENT_USER
}

func (*AlterOwner) statement() {}

// OfTable reports whether the object is stored as a table or view.
func (n *AlterOwner) OfTable() bool {
	_, isDefinition := catalog.KindNamed(access.DefinitionKind(n.Kind).RecordKind())
	return !isDefinition
}

func (n *AlterOwner) inDatabase() bool { return n.OfTable() || n.Kind == string(access.Function) }

// parseAlterOwner returns nil for any other statement.
func parseAlterOwner(s *lex.Source) (Statement, error) {
	p := &clientParser{wordReader{src: s}}
	if !p.accept("ALTER") {
		return nil, nil
	}
	kinds := saved.ObjectKinds()
	at := slices.IndexFunc(kinds, func(kind string) bool { return p.accept(saved.Keyword(kind)) })
	if at < 0 {
		return nil, nil
	}

	n := &AlterOwner{Kind: kinds[at]}
	if n.inDatabase() {
		n.Object = p.table()
		if !p.accept("OWNER") { // these kinds have other forms of ALTER
			return nil, nil
		}
	} else {
		n.Object = TableName{Pos: p.pos(), Name: p.name()}
		p.expect("OWNER")
	}
	p.expect("TO")
	n.User = (&accessParser{wordReader: &p.wordReader}).accountOrSelf().Name
	if !p.done() {
		p.fail("the end of the statement")
	}
	return n, p.err
}
