package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// accessParser parses the statements about users and their rights. Each method's comment gives its grammar.
type accessParser struct {
	*wordReader
	common accessHead
}

func parseAccess(s *lex.Source) (Statement, error) {
	p := &accessParser{wordReader: &wordReader{src: s}}
	stmt := p.statement()
	if !p.done() {
		p.fail("the end of the statement")
	}
	if p.err != nil {
		return nil, p.err
	}
	if change, ok := stmt.(interface{ head() *accessHead }); ok {
		*change.head() = p.common
	}
	return stmt, nil
}

// verb accepts the first words of a change, in one of several spellings, and IF [NOT] EXISTS.
func (p *accessParser) verb(spellings ...string) bool {
	if !p.accept(spellings...) {
		return false
	}
	p.common.verb = spellings[0]
	if strings.HasPrefix(p.common.verb, "create") {
		p.common.Lenient = p.accept("IF NOT EXISTS")
	} else if p.common.verb != "grant" {
		p.common.Lenient = p.accept("IF EXISTS")
	}
	return true
}

func (p *accessParser) statement() Statement {
	switch {
	case p.verb("create user"):
		return p.putUser(true)
	case p.verb("alter user"):
		return p.putUser(false)
	case p.verb("set password"):
		return p.setPassword()
	case p.verb("drop user"):
		return &DropAccount{Names: p.names()}
	case p.verb("create role"):
		return p.putRole(true)
	case p.verb("alter role"):
		return p.putRole(false)
	case p.verb("drop role"):
		return &DropAccount{Role: true, Names: p.names()}
	case p.verb("alter network"):
		network := p.network()
		p.subject(network.String())
		return &AlterNetwork{Network: network, Limits: p.limits()}
	case p.verb("create database", "create schema"):
		return p.putDatabase(true)
	case p.verb("alter database", "alter schema"):
		return p.putDatabase(false)
	case p.verb("drop database", "drop schema"):
		return &DropDatabase{Name: p.subject(p.name())}
	case p.verb("alter source"):
		return &AlterSource{Name: p.subject(p.name()), MaxBytes: p.storageQuota()}
	case p.verb("grant"):
		return p.grant(&Grant{}, "TO")
	case p.verb("revoke"):
		return p.grant(&Grant{Revoke: true}, "FROM")

	case p.verb("create row policy", "create policy"):
		return p.rowPolicy(&PutRule{Create: true})
	case p.verb("create or replace row policy", "create or replace policy"):
		return p.rowPolicy(&PutRule{Create: true, Drop: true})
	case p.verb("drop row policy", "drop policy"):
		return p.rowPolicy(&PutRule{Drop: true})
	case p.verb("create mask"):
		return p.mask(&PutRule{Create: true})
	case p.verb("create or replace mask"):
		return p.mask(&PutRule{Create: true, Drop: true})
	case p.verb("drop mask"):
		return p.mask(&PutRule{Drop: true})

	case p.verb("flush privileges"):
		return &RefreshAccess{}
	case p.verb("set default role"):
		if !p.accept("ALL TO") {
			p.fail("ALL TO, because a session starts with every granted role")
		}
		p.names()
		return &RefreshAccess{}
	case p.accept("SET ROLE ALL EXCEPT"):
		return &SetRole{AllExcept: true, Roles: p.names()}
	case p.accept("SET ROLE DEFAULT"):
		return &SetRole{Default: true, AllExcept: true}
	case p.accept("SET ROLE ALL"):
		return &SetRole{AllExcept: true}
	case p.accept("SET ROLE NONE"):
		return &SetRole{}
	case p.accept("SET ROLE"):
		return &SetRole{Roles: p.names()}
	case p.accept("SHOW ROW", "SHOW", "EXPLAIN"):
		return p.show()
	case p.accept("KILL QUERY"):
		return &Kill{Query: p.value()}
	case p.accept("KILL CONNECTION", "KILL"):
		return &Kill{Query: p.value(), Connection: true}
	}

	p.fail("CREATE, ALTER or DROP of a USER, ROLE or DATABASE, CREATE [OR REPLACE] or DROP of a ROW POLICY or MASK, " +
		"or ALTER of a NETWORK or SOURCE")
	return nil
}

// show reads what follows SHOW or EXPLAIN:
//
//	GRANTS [FOR name [USING roles]] | USERS | ROLES | NETWORKS | POLICIES [ON table] | ACCESS [FOR name] ON table
func (p *accessParser) show() Statement {
	n := &ShowAccess{Topic: strings.ToUpper(p.src.RawAt(p.at))}
	switch {
	case p.accept("GRANTS FOR", "ACCESS FOR"):
		n.For = p.accountOrSelf().Name
		if p.accept("USING") {
			p.names() // the listing includes what comes from roles anyway
		}
	case p.accept("POLICIES", "MASKS"):
		n.Topic = "POLICIES"
	case !p.accept("GRANTS", "ACCESS", "USERS", "ROLES", "NETWORKS"):
		p.fail("POLICIES")
	}

	if n.Topic == "ACCESS" || n.Topic == "POLICIES" && !p.done() {
		p.expect("ON")
		p.table()
		n.Table = p.common.on
	}
	return n
}

// table reads [database.]name.
func (p *accessParser) table() string {
	t := TableName{Pos: p.pos(), Name: p.name()}
	if p.accept(".") {
		t.Database, t.Name = t.Name, p.name()
	}
	if t.Name == "*" {
		p.reject("a table")
	}
	p.common.on = t
	return p.subject(t.Name)
}

func (p *accessParser) subject(name string) string {
	p.common.subjects = append(p.common.subjects, name)
	return name
}
