package ingest

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// CanImport checks that the context's principal may run an inbox.
func (l *Loader) CanImport(ctx context.Context) error { return l.writer.Caller(ctx).Import() }

// authorize checks the request's table and source. It runs before the body is read, and again before the commit, when
// the source is final and a right may have been revoked.
func (ld *load) authorize(ctx context.Context) error {
	ld.sender.Caller = ld.writer.Caller(ctx)
	ld.sender.standsIn = ld.req.recoversRejects() && ld.sender.Policy().HasUsers()

	if err := ld.sender.Load(ld.req.Table, ld.req.Source, ld.req.Amends); err != nil {
		return err
	}

	table, _ := ld.sender.Table(ld.req.Table) // nil if the load creates it
	if table != nil {
		if err := protection.CheckTakesDeliveries(ld.snapshot(), ld.sender.Policy(), table, ld.req.Source); err != nil {
			return err
		}
	}
	return ld.req.checkReference(table)
}

// sender is the principal of a load, as of the latest authorize.
type sender struct {
	permit.Caller
	confined string // why the table has not adapted to the file, or ""
	standsIn bool   // the rows are rejects of another sender, whose rights are unknown
}

// loadableSources returns a test for the sources whose slots this load may touch.
func (s *sender) loadableSources(t *schema.Table) func(source string) bool {
	return func(source string) bool { return s.CanSource(access.Load, t, source) == nil }
}

// confine returns a table with the policy under which this load may change it. An inferred table makes room for every
// sender's values, such as 1.25 or <0.5. Only its managers can name new columns, unless they set the policy explicitly.
// No mask is on a new column, so neither a hospital nor an inbox adds one to a table with rules.
func (s *sender) confine(t *schema.Table, req *Request, file *dialect.File) *schema.Table {
	unknown, _ := infer.Unmatched(t, file)
	isNew := func(name string) bool { return name != "" && t.Column(name) < 0 }
	if len(unknown) == 0 && !slices.ContainsFunc(file.Supplied, isNew) {
		return t
	}

	var why string
	fixed := *t
	switch manages := s.CanOn(access.Manage, t) == nil; {
	case opensNewColumns(s.Policy(), t) && (!manages || req.FromInbox):
		if t.EffectivePolicy().Columns == schema.ColumnsAdd {
			fixed.Policy.Columns = new(schema.Table).EffectivePolicy().Columns
		}
		if why = ruledNote; !manages {
			why = confinedNote + "; " + ruledNote
		}
	case !manages || req.FromInbox && t.Protected:
		fixed.Policy.Columns = (&schema.Table{Policy: t.Policy}).EffectivePolicy().Columns
		why = confinedNote
	default:
		return t
	}
	if fixed.EffectivePolicy() != t.EffectivePolicy() {
		s.confined = why
	}
	return &fixed
}

// opensNewColumns reports whether a table has rules, and would show a new column to its readers all the same.
func opensNewColumns(policy *access.Policy, t *schema.Table) bool {
	return policy.HasRulesOn(t) && !t.Protected
}

const (
	confinedNote = "without the MANAGE right, a file cannot add columns to the table"
	ruledNote    = "the table has masks or row policies, so whatever its policy, only a steward adds a column to it"
)

// conclude adapts the outcome of a load to its sender's rights.
func (s *sender) conclude(r *Receipt, err error) {
	if r != nil {
		r.Redact(s.Caller)
	}

	if e := errs.As(err); s.confined != "" && e != nil && e.Code == "unknown-column" {
		e.Detail = strings.TrimSuffix(e.Detail, "\n") + "\nnote: " + s.confined + "\n"
	}
}
