package planner

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// propose commits a catalog command. A dry run only validates it.
func (s *execution) propose(c catalog.Command) (*Result, error) {
	res := s.constantResult(&logical.Values{})
	if s.req.DryRun {
		_, err := s.snap.Rehearse(c)
		return res, err
	}
	out, err := s.catalog.Propose(s.ctx, c)
	if err != nil {
		return nil, err
	}
	res.CatalogIndex, res.Changed = out.Index, true
	return res, nil
}

func (s *execution) errorf(p sqlparse.Pos, kind errs.Kind, code string, errno int, format string, args ...any) *errs.Error {
	return sqlparse.Errorf(s.req.SQL, p, kind, code, errno, format, args...)
}

// withPosition adds a source position and a MySQL error number to an error that lacks them.
func (s *execution) withPosition(err error, p sqlparse.Pos, errno int) error {
	if e := errs.As(err); e != nil && e.SQL == nil {
		e.SQL = sqlparse.Locate(s.req.SQL, p)
		if e.Code == "duplicate-column" {
			errno = 1060
		}
		if e.MySQL == 0 {
			e.MySQL = errno
		}
	}
	return err
}

func (s *execution) createTable(n *sqlparse.CreateTable) (*Result, error) {
	if v, ok := s.snap.View(n.Name); ok {
		return nil, s.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "%q already exists as a view", v.Name)
	}
	if t, ok := s.snap.Table(n.Name); ok {
		if done, err := s.replayCreate(n, t); done != nil || err != nil {
			return done, err
		}
		if !n.IfNotExists {
			return nil, s.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "table %q already exists", t.Name)
		}
		s.warnings = append(s.warnings, Warning{Code: "table-exists", Message: "table " + t.Name + " already exists and was not changed"})
		return s.constantResult(&logical.Values{}), nil
	}
	if err := schema.CheckReserved(n.Name); err != nil {
		return nil, s.withPosition(err, n.Pos, 1050)
	}
	t := schema.Table{Name: n.Name, Codec: schema.CodecZstd}
	for _, c := range n.Columns {
		typ, err := s.columnType(c)
		if err != nil {
			return nil, err
		}
		t.Columns = append(t.Columns, schema.Column{Name: c.Name, Type: typ})
	}
	s.warnIgnored(n.Ignored)
	if n.Query != nil {
		return s.createFrom(n, t)
	}
	if err := s.applyLayout(n, &t); err != nil {
		return nil, err
	}
	res, err := s.propose(&catalog.PutTable{Table: t, At: s.now().UnixMicro()})
	return res, s.withPosition(err, n.Pos, 1050)
}

func (s *execution) columnType(c sqlparse.ColumnDef) (schema.Type, error) {
	t, err := schema.ParseType(c.Type)
	if err != nil {
		return t, s.errorf(c.Pos, errs.Meaning, "bad-type", 1064, "column %q cannot have type %s", c.Name, c.Type).
			WithHint("use BOOLEAN, TINYINT to BIGINT [UNSIGNED], DECIMAL(p,s), DOUBLE, DATE, DATETIME, VARCHAR, TEXT or JSON")
	}
	return t, nil
}

func (s *execution) dropTable(n *sqlparse.DropTable) (*Result, error) {
	if len(n.Tables) != 1 {
		return nil, s.errorf(n.Tables[1].Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported yet: dropping several tables at once").
			WithHint("drop them one by one: each is a separate catalog change")
	}
	name := n.Tables[0]
	t, _, err := s.newBinder().Find(name.Name, name.Pos)
	if v, ok := s.newBinder().FindView(name.Name); ok {
		return nil, s.errorf(name.Pos, errs.Meaning, "view", 1051, "%q is a view, not a table", v.Name).WithHint("use DROP VIEW")
	}
	switch {
	case err != nil && n.IfExists && errs.Is(err, errs.NotFound):
		s.warnings = append(s.warnings, Warning{Code: "unknown-table", Message: "there is no table " + name.Name})
		return s.constantResult(&logical.Values{}), nil
	case err != nil:
		errs.As(err).MySQL = 1051
		return nil, err
	}
	res, err := s.propose(&catalog.DropTable{Name: t.Name, Expect: t.Version, At: s.now().UnixMicro()})
	return res, s.withPosition(err, name.Pos, 1051)
}
