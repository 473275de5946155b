package planner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	savedjson "github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

type functionStore = saved.Definitions[savedjson.Function]

// createFunction creates or replaces a stored function. Package saved decides who may.
func (s *execution) createFunction(n *sqlparse.CreateFunction) (*Result, error) {
	name := n.Function.Name
	s.footprint.Subjects = []string{name}
	if err := cmp.Or(saved.CanDefine(s.guard.Rights()), s.checkFunctionName(n.Function)); err != nil {
		return nil, err
	}

	pre := s.precondition()
	switch old, _ := saved.FunctionIn(s.guard.Today(), name); {
	case old != nil && n.IfNotExists:
		s.addWarning(Warning{Code: "function-exists", Message: "function " + name + " exists and was not changed"})
		return s.constantResult(&logical.Values{}), nil
	case old != nil && !n.Replace:
		return nil, s.errorf(n.Function.Pos, errs.Conflict, "function-exists", 1304,
			"function %q already exists", name).WithHint("use CREATE OR REPLACE FUNCTION")
	case !n.Replace:
		pre.IfNoneMatch = "*"
	}

	b := s.newBinder()
	body, err := b.DefineFunction(n)
	if s.warn(b.Warnings); err != nil {
		return nil, err
	}

	s.warnOfSessionCollation()
	return s.changeFunctions(n.Function.Pos, func(ctx context.Context, store functionStore) error {
		_, _, err := store.Put(ctx, name, body, saved.PutOptions{If: pre, Owner: s.req.Owner})
		return err
	})
}

func (s *execution) checkFunctionName(f sqlparse.TableName) error {
	err := saved.CheckFunctionName(f.Name)
	if database, _ := savedjson.SplitFunctionName(f.Name); err == nil && database != f.Database {
		err = errs.New(errs.Invalid, "bad-name", "the name of a function cannot contain a dot")
	}
	return s.withPosition(err, f.Pos, 1458)
}

func (s *execution) dropFunction(n *sqlparse.DropFunction) (*Result, error) {
	name := n.Function.Name
	s.footprint.Subjects = []string{name}
	f, _ := s.guard.Function(name)
	if f != nil { // the store would tell a mere reader of the database that there is none
		if err := f.CheckManager(s.guard.Rights()); err != nil {
			return nil, s.withPosition(err, n.Function.Pos, 0)
		}
	}
	if f == nil && n.IfExists {
		s.addWarning(Warning{Code: "unknown-function", Message: "there is no function " + name})
		return s.constantResult(&logical.Values{}), nil
	}
	return s.changeFunctions(n.Function.Pos, func(ctx context.Context, store functionStore) error {
		return store.Delete(ctx, name, s.precondition())
	})
}

func (s *execution) changeFunctions(
	p sqlparse.Pos, change func(context.Context, saved.Definitions[savedjson.Function]) error,
) (*Result, error) {
	if s.accounts == nil {
		return nil, noWriterError()
	}

	if !s.req.DryRun {
		if err := change(access.WithPrincipal(s.ctx, s.principal), saved.Functions(s.accounts)); err != nil {
			return nil, s.withPosition(err, p, map[string]int{"unknown-function": 1305}[codeOf(err)])
		}
	}
	res := s.constantResult(&logical.Values{})
	res.CatalogIndex, res.Changed = s.catalog.Snapshot().Index(), !s.req.DryRun
	return res, nil
}

// addFunction makes the version of a function a part of what the statement has read.
func (f *Footprint) addFunction(function *bind.StoredFunction) {
	d := definitionRead{function: strings.ToLower(function.Name), query: function.ETag()}
	if !slices.Contains(f.read.definitions, d) {
		f.read.definitions = append(f.read.definitions, d)
	}
}

func (h *showHandler) showCreateFunction(n *sqlparse.Show) (*logical.Values, error) {
	_, name := targetName("", n.Database, n.Table)
	f, err := h.guard.Function(name)
	if f == nil {
		err = sqlparse.Errorf(h.sql, n.Pos, errs.NotFound, "unknown-function", 1305, "there is no function %q", name)
	}
	if err != nil {
		return nil, err
	}
	if h.guard.WithholdsBody(f) {
		return nil, naming.ErrWithheld(fmt.Sprintf("the body of function %q", f.Name))
	}

	_, local := savedjson.SplitFunctionName(f.Name)
	return textTable(
		[]string{
			"Function", "sql_mode", "Create Function", "character_set_client", "collation_connection",
			"Database Collation",
		},
		[]string{local, "", f.Body.CreateText(f.Name), "utf8mb4", "utf8mb4_bin", "utf8mb4_bin"},
	), nil
}

// showFunctionStatus lists the stored functions in MySQL's columns for MySQL's tools, and for others after the built-in
// ones.
func (h *showHandler) showFunctionStatus(n *sqlparse.Show) (v *logical.Values, err error) {
	named, _ := sqlparse.References(n.Where)
	byDatabase := slices.ContainsFunc(named, func(c *sqlparse.Column) bool { return strings.EqualFold(c.Name, "db") })
	if !h.mysql && !byDatabase {
		v = showFunctions()
		for _, f := range h.guard.Functions() {
			doc := f.Body.Comment
			if doc == "" && !h.guard.WithholdsBody(f) {
				doc = f.Body.Expression
			}
			v.Rows = append(v.Rows, textValues(f.Name, "stored", f.Body.Signature(f.Name), doc, "as described", ""))
		}
		return v, nil
	}

	v = h.showFixed("procedures")
	for _, f := range h.guard.Functions() {
		database, name := savedjson.SplitFunctionName(f.Name)
		v.Rows = append(v.Rows, textValues(name, cmp.Or(database, system.Database), "FUNCTION", f.Owner.Name,
			f.UpdatedAt.Format(time.DateTime), f.CreatedAt.Format(time.DateTime), "INVOKER", f.Body.Comment))
	}
	if n.Like != "" { // it applies to the name, which MySQL lists second
		v.Rows, err = filterLike(v.Rows, n.Like)
		n.Like = ""
	}
	for _, row := range v.Rows {
		row[0], row[1] = row[1], row[0]
	}
	return v, err
}
