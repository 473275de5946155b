package planner

import (
	"context"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// applyPrecondition makes a statement that changes something depend on Request.IfMatch.
func (s *execution) applyPrecondition(stmt sqlparse.Statement) error {
	if s.req.IfMatch == "" || changesSavedDefinition(stmt) {
		return nil
	}
	address, ok := addressOf(stmt)
	if !ok {
		return errs.New(errs.Invalid, "bad-parameter", "If-Match needs a statement that changes one definition").
			WithHint("leave the header out")
	}
	if err := s.catalog.Barrier(s.ctx); err != nil {
		return err
	}
	if !s.req.readsPast() {
		s.pinNewest()
	}

	// The caller may not see the table, so neither "*" nor the ETag of nothing may tell whether there is one.
	tag, exists := s.guard.Today().ETag(address)
	if !strings.Contains(s.req.IfMatch, tag) || !exists && address.Kind == "" {
		return catalog.ErrDefinitionChanged("the definition")
	}
	s.condition = &catalog.Condition{Address: address, ETag: tag, Enforced: true}
	s.catalog = conditionalCatalog{s.catalog, s.condition}
	if s.accounts != nil {
		s.accounts = s.accounts.If(s.condition)
	}
	return nil
}

type conditionalCatalog struct {
	Catalog
	condition *catalog.Condition
}

func (c conditionalCatalog) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	return c.condition.Propose(ctx, c.Catalog, cmd)
}

// changesSavedDefinition reports whether the statement hands its precondition to package saved.
func changesSavedDefinition(stmt sqlparse.Statement) bool {
	switch n := stmt.(type) {
	case *sqlparse.CreateFunction, *sqlparse.DropFunction:
		return true
	case *sqlparse.AlterOwner:
		return !n.OfTable()
	}
	return false
}

func (s *execution) precondition() saved.Precondition {
	return saved.Precondition{IfMatch: s.req.IfMatch}
}

// addressOf returns the one definition that a statement changes.
func addressOf(stmt sqlparse.Statement) (_ catalog.Address, ok bool) {
	switch n := stmt.(type) {
	case *sqlparse.CreateView:
		return catalog.Address{Name: n.Name}, true
	case *sqlparse.AlterTable:
		return catalog.Address{Name: n.Name}, true
	case *sqlparse.AlterOwner:
		return catalog.Address{Name: n.Object.Name}, true
	case *sqlparse.DropView:
		return catalog.Address{Name: n.Views[0].Name}, len(n.Views) == 1
	case *sqlparse.DropTable:
		return catalog.Address{Name: n.Tables[0].Name}, len(n.Tables) == 1
	case *sqlparse.PutUser:
		return access.UserAddress(n.Accounts[0].Name), len(n.Accounts) == 1
	case *sqlparse.PutRole:
		return access.RoleAddress(n.Names[0]), len(n.Names) == 1
	case *sqlparse.Grant:
		return access.PolicyAddress(), true
	case *sqlparse.PutRule:
		if n.Mask != nil {
			return access.MasksAddress(), true
		}
		return access.RowPoliciesAddress(), true
	}
	return catalog.Address{}, false
}
