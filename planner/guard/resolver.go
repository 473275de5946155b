package guard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Resolver decides for one principal on one version of the catalog. It is not safe for concurrent use.
type Resolver struct {
	rights    *access.Rights
	today     *catalog.Snapshot
	resolved  map[tableVersion]bind.Access
	seesIndex bool
	decisions *Decisions // shared with derived ones
	derived   map[string]*Resolver
	past      bool
	version   uint64 // the catalog index that is read; 0 for today's
	people    People
	borrowed  bool        // the rights are those of a view's owner
	vouchers  []*Resolver // the authors of the views through which a delegate reads
}

type tableVersion struct{ id, version uint32 }

// New returns a Resolver. today is the latest snapshot, from which the rights were taken.
func New(rights *access.Rights, today *catalog.Snapshot) *Resolver {
	return &Resolver{
		rights: rights, today: today, seesIndex: rights.SeesIndex(today),
		decisions: new(Decisions), derived: map[string]*Resolver{},
		people: People{Erased: new(erasure.Cache), Sources: new(sources.Index)},
	}
}

// Rights returns the principal's rights.
func (r *Resolver) Rights() *access.Rights { return r.rights }

// SeesIndex reports whether the principal may learn catalog indexes.
func (r *Resolver) SeesIndex() bool { return r.seesIndex }

// Index returns a catalog index, or 0 if the principal may not learn it.
func (r *Resolver) Index(index uint64) uint64 {
	if !r.seesIndex {
		return 0
	}
	return index
}

// Today returns the snapshot from which the rights were taken. Row policies read their lists there.
func (r *Resolver) Today() *catalog.Snapshot { return r.today }

// Databases implements bind.Policy.
func (r *Resolver) Databases() []string { return r.rights.Databases(r.today) }

// Access implements bind.Policy.
func (r *Resolver) Access(t *schema.Table) bind.Access {
	key := tableVersion{t.ID, t.Version}
	a, ok := r.resolved[key]
	if !ok {
		if r.resolved == nil {
			r.resolved = map[tableVersion]bind.Access{}
		}
		a = r.resolve(t)
		if t.OptOutList {
			a = r.hideSimilarEntries(t, a)
		}
		r.resolved[key] = a
	}
	return a
}

func (r *Resolver) resolve(t *schema.Table) bind.Access {
	// Grants and rules on a dropped table can no longer be changed, so its history is for those who manage all tables.
	today, live := r.today.TableByID(t.ID)
	if live && today.Version == t.Version { // t may be cut down for display
		t = today
	}
	today = summary.WithPrivacy(r.today, r.rights.Policy(), today)
	last, _ := r.today.LastDefinition(t.ID)
	if !r.rights.SeesTable(cmp.Or(today, last, t)) || !live && !r.rights.ManagesDropped(r.today, t) {
		return bind.Access{}
	}

	view := r.viewOf(t, today)
	if !view.Readable {
		return r.unreadable(t, view.Refusal)
	}

	a := bind.Access{Visible: true, Hidden: view.Hidden}
	if slices.ContainsFunc(view.Parts, func(p access.Part) bool { return p.Closes }) {
		if err := protection.CheckOpen(r.today, r.rights.Policy(), cmp.Or(today, t), r.version); err != nil {
			return r.unreadable(t, err)
		}
		a.OptOuts, _ = r.today.OptOutList() // a new entry must end cached answers
	}
	t = t.WithSubjectOf(today)
	if view.Whole() {
		r.addSubject(&a, t, []access.Part{{}}, []expr.Expr{nil})
		return a
	}

	a.Conditions = &bind.Conditions{Table: t, Today: r.today, Erased: r.people.Erased, Twins: r.twins}
	rows, err := r.rowsOfParts(a.Conditions, view.Parts)
	if own, ok := view.OwnSources(t); err != nil && ok { // a hospital keeps its rows even if a list is gone
		a.Warning = fmt.Sprintf("you see only your own sources: %v", err)
		view, a.Hidden = own, own.Hidden
		rows, err = r.rowsOfParts(a.Conditions, view.Parts)
	}
	if err == nil {
		err = addMasks(&a, view, rows, r.rights.Policy())
	}
	if err != nil {
		return r.unreadable(t, err)
	}

	a.RowFilter = anyOf(rows)
	r.addSubject(&a, t, view.Parts, rows)
	if slices.ContainsFunc(view.Parts, func(p access.Part) bool { return p.OptOuts }) {
		a.OptOuts, _ = r.today.OptOutList()
		a.Rewritable = r.rights.ForUpkeep().TableAt(t, today, false).Whole() && !a.Conditions.ReadsLists()
	}
	if view.Parts[0].HasNoRows() {
		a.Warning = fmt.Sprintf("table %q appears empty, because none of its row policies applies to you", t.Name)
	}
	return a
}

// Explain is Rights.Explain, which cannot know whether the SQL of the policies still binds.
func (r *Resolver) Explain(t *schema.Table) access.TableView {
	if err := r.Access(t).Refusal; err != nil {
		return access.Refused(err)
	}
	return r.rights.Explain(t)
}

// unreadable shows the columns of a table only to those who need them to load or manage it.
func (r *Resolver) unreadable(t *schema.Table, why error) bind.Access {
	a := bind.Access{Visible: true, Refusal: why}
	if !r.rights.Holds(access.Load, t) && !r.rights.Holds(access.Manage, t) {
		a.Hidden = map[uint32]bool{}
		for _, c := range slices.Concat(t.Columns, schema.VirtualColumns()) {
			a.Hidden[c.ID] = true
		}
	}
	return a
}

// CanChangeRows checks Load, Update or Delete.
func (r *Resolver) CanChangeRows(right access.Right, t *schema.Table) error {
	if err := r.rights.CanOn(right, t); err != nil || right == access.Load {
		return err
	}

	a := r.Access(t)
	if a.Refusal == nil && !a.Whole() && !a.Rewritable {
		return errPartlyVisible(t, "deliveries are rewritten whole, so you cannot change its rows")
	}
	return a.Refusal
}

// CanManage checks ALTER and DROP. A reader of a part could otherwise rename a hidden column into view.
func (r *Resolver) CanManage(t *schema.Table) error {
	if err := r.rights.CanOn(access.Manage, t); err != nil {
		return err
	}

	if r.rights.SeesInPart(t) {
		return errPartlyVisible(t, "you cannot alter or drop it")
	}
	return nil
}

func errPartlyVisible(t *schema.Table, consequence string) error {
	e := errs.New(errs.Denied, "partly-visible", "you see only a part of table %q: %s", t.Name, consequence)
	e.MySQL = 1142
	return e
}

// DeliveryFilter returns a test for the sources whose deliveries the principal may see.
func (r *Resolver) DeliveryFilter(t *schema.Table) func(source string) bool {
	if today, ok := r.today.TableByID(t.ID); ok {
		return r.rights.DeliveryFilter(today)
	}
	whole := r.Access(t).Whole()
	return func(string) bool { return whole }
}

// SeesAllQueries reports whether the principal may list and cancel the queries of others, and whether with their text,
// which can quote data. Without users all callers are equals, and each sees only its own.
func (r *Resolver) SeesAllQueries() (list, text bool) {
	list = r.rights.Policy().HasUsers() && r.rights.Can(access.Operate) == nil
	return list, list && r.rights.Can(access.Administer) == nil
}

// VirtualColumns lists the virtual columns of a table that the principal may read.
func (r *Resolver) VirtualColumns(t *schema.Table) []schema.Column {
	hidden := r.Access(t).Hidden
	return slices.DeleteFunc(schema.VirtualColumns(), func(c schema.Column) bool {
		return hidden[c.ID] || catalog.ShownName(t, c.Name) == ""
	})
}

// ColumnPrivileges returns what the principal may do with the visible columns of a table, in MySQL's words.
func (r *Resolver) ColumnPrivileges(t *schema.Table) string {
	var words []string
	if t.IsView() || t.ID == 0 || r.Access(t).Refusal == nil {
		words = append(words, "select")
	}
	if r.rights.CanOn(access.Load, t) == nil {
		words = append(words, "insert")
	}
	if r.rights.Holds(access.Update, t) {
		words = append(words, "update")
	}
	return strings.Join(words, ",")
}
