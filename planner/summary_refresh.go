package planner

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// refresh is one attempt to compute a materialized view, or those of its parts that are out of date.
type refresh struct {
	exec    *execution
	table   schema.Table // becomes the next definition; its Version is 0 if the view is new
	before  summary.State
	text    string // that the positions of query refer to
	query   sqlparse.Query
	defines bool // the statement is CREATE

	caller *access.Rights
	after  summary.State
	cmd    catalog.RefreshSummary
	index  uint64 // of the commit; 0 if there was none
}

func (r *refresh) run() (*Result, error) {
	s := r.exec
	r.caller = s.guard.Rights()
	warnings := s.warnings
	err := r.asOwner(r.compute)

	if !actsForOwner(r.caller, &r.table) {
		s.warnings = warnings
		s.footprint.restricted = true
		if err != nil && codeOf(err) != "owner-gone" {
			return nil, errs.New(errs.KindOf(err), codeOf(err), "%q could not be refreshed", r.table.Name).
				WithHint("its owner or an administrator sees the reason")
		}
	}
	if err != nil {
		return nil, err
	}

	if r.defines && !r.after.Automatic {
		s.addWarning(Warning{Code: "refreshed-on-request", Message: fmt.Sprintf("%s does not follow new deliveries, "+
			"as a query does that groups one table by _period; run REFRESH MATERIALIZED VIEW %[1]s on a schedule",
			r.table.Name)})
	}
	return r.result(), nil
}

func (r *refresh) result() *Result {
	rows := int64(0)
	for i := range r.cmd.Parts {
		rows += r.cmd.Parts[i].Delivery.Accepted
	}
	r.exec.footprint.changedRows = &rows

	v := &logical.Values{}
	if !r.defines && actsForOwner(r.caller, &r.table) {
		v.Columns = []batch.Field{{Name: "parts", Type: schema.TypeInt64}, {Name: "rows", Type: schema.TypeInt64}}
		v.Rows = [][]schema.Value{
			{schema.IntValue(schema.TypeInt64, int64(len(r.cmd.Parts))), schema.IntValue(schema.TypeInt64, rows)},
		}
	}
	res := r.exec.constantResult(v)
	res.CatalogIndex, res.Changed = r.index, r.index != 0
	return res
}

func (r *refresh) asOwner(fn func() error) error {
	return r.exec.asOwnerOf(&r.table, r.before.Definition, r.text, fn)
}

// asOwnerOf runs fn with the owner's rights and the settings of a materialized view or release. The caller's session
// has no say in the rows. Positions refer to text.
func (s *execution) asOwnerOf(t *schema.Table, def summary.Definition, text string, fn func() error) error {
	caller := s.guard.Rights()
	zone, err := parseZone(def.Zone)
	if err != nil {
		return err
	}
	defer func(was execution) {
		s.ctx, s.req, s.env = was.ctx, was.req, was.env
		s.session, s.overridden = was.session, was.overridden
	}(*s)

	req := *s.req
	req.SQL, req.Params = text, nil
	req.Zone, req.Database = def.Zone, def.Database
	req.CompleteOnly = false
	s.env = &expr.Env{Zone: zone, Now: s.env.Now, Warnings: s.env.Warnings}
	if !actsForOwner(caller, t) {
		req.MaxBytes = 0                  // trying limits would measure the owner's tables
		s.env.Warnings = &expr.Warnings{} // they quote values
		s.ctx = expr.WithWarnings(s.ctx, s.env.Warnings)
	}
	s.req, s.overridden = &req, nil

	s.session = &sessions.State{}
	return s.withRightsOf(saved.ObjectOf(caller.Policy(), t), fn)
}

// withRightsOf runs fn with the rights of an object's owner.
func (s *execution) withRightsOf(o saved.Object, fn func() error) error {
	caller, policy := s.guard, s.guard.Rights().Policy()
	if err := o.CheckOwner(policy); err != nil {
		return err
	}

	defer func() { s.guard = caller }()
	s.guard = guard.New(policy.For(o.Owner.Principal()), s.snap)
	return o.Owner.Explain(caller.Rights(), fn())
}

func (r *refresh) compute() error {
	s := r.exec
	b, tree, err := r.bindQuery()
	if err != nil {
		return err
	}
	if err := r.define(tree); err != nil {
		return err
	}
	def := &r.cmd.Table
	if tree, err = b.ProjectOntoTable(tree, def, logical.Ordinals(0, len(def.Columns)), sqlparse.Pos{}); err != nil {
		return err
	}

	lag := r.lag()
	if !lag.Behind() || s.req.DryRun {
		return nil
	}
	r.cmd.After, r.cmd.Read = s.snap.LastRefresh(def.ID).Committed, s.snap.Index()
	r.cmd.State, r.cmd.Retire = r.after.Body(), r.outdated(lag)
	return r.write(b, byParts(tree, r.after.Grain, lag))
}

// lag returns what must be recomputed.
func (r *refresh) lag() summary.Lag {
	if r.defines || r.after.Grain == summary.Whole || r.after.Grain != r.before.Grain ||
		r.cmd.Table.Version != r.cmd.Expect {
		return summary.Lag{All: true}
	}

	lag := summary.LagOf(r.exec.snap, r.caller.Policy(), &r.table, r.before)
	lag.All = lag.All || len(sourcesByPeriod(lag)) > maxChangedPeriods
	return lag
}

// outdated lists the deliveries of the parts that are recomputed.
func (r *refresh) outdated(lag summary.Lag) (ids []schema.ID) {
	snap, table := r.exec.snap, r.cmd.Table.ID
	if lag.All {
		for d := range snap.Deliveries(table) {
			if d.Removed == 0 {
				ids = append(ids, d.ID)
			}
		}
		return ids
	}

	for part := range lag.Parts {
		for _, d := range snap.Slot(table, part.Source, part.Period) {
			ids = append(ids, d.ID)
		}
	}
	return ids
}

// startStored starts the query of a materialized view or release. Unlike INSERT it is not strict about conversions: the
// table holds whatever its query returns.
func (s *execution) startStored(b *bind.Binder, tree logical.Node) (*queryRows, error) {
	plan, err := s.planTree(b, tree)
	if err != nil {
		return nil, err
	}
	if err := s.checkBytes(plan); err != nil {
		return nil, err
	}

	rows, err := s.startPlan(plan)
	if err != nil {
		return nil, err
	}
	rows.maxRows = 0
	return rows, nil
}

func (r *refresh) write(b *bind.Binder, tree logical.Node) error {
	s := r.exec
	rows, err := s.startStored(b, tree)
	if err != nil {
		return err
	}
	defer (&writeInput{rows}).close() //nolint:errcheck // already drained or failed

	index, err := s.writer.Refresh(s.ctx, &r.cmd, &SummaryParts{next: rows.next, width: len(r.cmd.Table.Columns)})
	if err == nil {
		r.index = index
	}
	return err
}

// define puts the table into the command. It follows the query, whose types change when its table's are widened.
func (r *refresh) define(tree logical.Node) error {
	snap, t := r.exec.snap, &r.table
	if err := cmp.Or(setQueryColumns(t, r.before.Columns, tree.Fields()), r.protect()); err != nil {
		return err
	}
	r.inheritSubject(tree)

	r.cmd.Table, r.cmd.Expect = *t, t.Version
	old, exists := snap.TableByID(t.ID)
	unchanged := exists && old.Traits == t.Traits && slices.Equal(old.Columns, t.Columns)
	if unchanged && !r.defines { // another query is another version, even with the same columns
		return nil
	}
	if exists {
		if err := r.caller.Policy().CheckRedefinition(old, t); err != nil {
			return err
		}
	}

	t.SortBy = nil
	def, err := snap.Define(t, t.Version)
	if err != nil {
		return err
	}
	if !exists {
		def.ID += 1 + rand.Uint32N(1<<12) // see createFrom
	}
	for _, name := range []string{schema.VirtualPeriod, schema.VirtualSource} {
		if i := def.Column(catalog.StoredName(name)); i >= 0 {
			def.SortBy = append(def.SortBy, def.Columns[i].ID) // so that the catalog has bounds to prune by
		}
	}
	r.cmd.Table = *def
	return nil
}

// setQueryColumns gives t the columns of its query, under other names if there are any.
func setQueryColumns(t *schema.Table, names []string, fields []batch.Field) error {
	old := *t
	if len(names) > 0 && len(names) != len(fields) {
		return errs.New(errs.Meaning, "column-count", "view %q names %s but its query returns %d",
			old.Name, plural.Count(len(names), "column"), len(fields))
	}

	t.Columns = nil
	for i, f := range fields {
		if len(names) > 0 {
			f.Name = names[i]
		}
		c := schema.Column{Name: catalog.StoredName(f.Name), Type: f.Type}
		if schema.ValidateName("column", c.Name) != nil {
			return errs.New(errs.Meaning, "bad-name", "column %d of the query, %s, needs a name", i+1, f.Name).
				WithHint("write ... AS name")
		}
		if c.Type.Kind == schema.Null || c.Type.IsInterval() {
			c.Type = schema.TypeVarchar
		}
		if at := old.Column(c.Name); at >= 0 && keepsValues(old.Columns[at].Type, c.Type) {
			c.ID = old.Columns[at].ID
		}
		t.Columns = append(t.Columns, c)
	}
	return nil
}

const decimalDigits = 38

// keepsValues reports whether a column can keep its ID, and with that its grants, when its type changes. Compaction
// reads retired rows with the new type. A sum has 38 digits at any scale, of which real data use few.
func keepsValues(from, to schema.Type) bool {
	return from == to || widens(from, to) ||
		from.Kind == schema.Decimal && to.Kind == schema.Decimal && to.Scale >= from.Scale &&
			to.Precision == decimalDigits
}

// protect makes the view private once it reads protected data. A grant that names it was made for other data, so only
// an administrator can let such a view go on.
func (r *refresh) protect() error {
	t := &r.table
	source := r.exec.protectedSource(t)
	r.after.Protected = source != ""
	if source == "" || r.before.Protected {
		return nil
	}

	if t.ID != 0 && r.caller.Policy().IsGranted(t) {
		if r.caller.Principal().Delegate || r.caller.Can(access.Administer) != nil {
			return errs.New(errs.Denied, "summary-source-protected",
				"%q is granted to others, and would now show them protected data from %s", t.Name, source).
				WithHint("an administrator can revoke those grants, or confirm them by running this statement")
		}
		r.exec.warnOfSharedCopy(t)
	} else {
		r.exec.addWarning(privateCopyWarning(source, t))
	}
	t.Private = true
	return nil
}
