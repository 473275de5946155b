package permit

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Caller is a principal's view of one catalog snapshot. It is immutable.
type Caller struct {
	*access.Rights
	snap *catalog.Snapshot
}

// New returns the Caller with the given rights.
func New(rights *access.Rights, snap *catalog.Snapshot) Caller { return Caller{rights, snap} }

// SeesIndex reports whether the caller may learn catalog indexes.
func (c Caller) SeesIndex() bool { return c.Rights.SeesIndex(c.snap) }

// Index returns a catalog index, or 0 if the caller may not learn it.
func (c Caller) Index(index uint64) uint64 {
	if !c.SeesIndex() {
		return 0
	}
	return index
}

// Table finds a table on which the caller has any right.
func (c Caller) Table(name string) (*schema.Table, error) {
	t, exists := c.snap.Table(name)
	if exists && c.SeesTable(t) {
		return t, nil
	}
	return nil, access.ConcealIf(exists, errUnknownTable(name))
}

func errUnknownTable(name string) *errs.Error {
	return errs.New(errs.NotFound, "unknown-table", "there is no table %q", name)
}

// target is Table for a request that would create a missing table. It returns nil if the caller may do that.
func (c Caller) target(name string) (*schema.Table, error) {
	t, err := c.Table(name)
	if err == nil {
		return t, nil
	}

	if c.snap.NamesUnknownDatabase(name) || c.HidesDatabaseOf(name) {
		database, _, _ := strings.Cut(name, ".")
		return nil, access.ConcealIf(c.snap.HasDatabase(database),
			errUnknownTable(name).WithHint("there is no database %q; SHOW DATABASES lists yours", database))
	}
	if c.CanIn(access.Manage, c.snap.DatabaseOf(name)) == nil {
		if _, hidden := c.snap.Table(name); hidden {
			return nil, errs.New(errs.Conflict, "table-exists",
				"the name %q is taken by a table that you may not see", name)
		}
		return nil, nil
	}
	return nil, access.ConcealIf(access.IsConcealed(err),
		errUnknownTable(name).WithHint("check the name; a table takes files only from those who are granted LOAD "+
			"on it, and creating one needs the MANAGE right"))
}

// Load checks a delivery for a source. If it amends another one, the source may be left to that.
func (c Caller) Load(table, source string, amends schema.ID) error {
	t, err := c.target(table)
	if err != nil {
		return err
	}

	if !amends.IsZero() {
		d, ok := c.snap.Delivery(amends)
		if h, held := c.snap.Held(amends); held && !ok { // the load explains that to whoever may see the delivery
			d, ok = &h.Delivery, true
		}
		if !ok || t == nil || d.Table != t.ID || !c.SeesDelivery(t, d.Source) {
			return errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s in table %q to correct",
				amends, table)
		}
		if err := c.CanSource(access.Load, t, d.Source); err != nil || source == "" {
			return err
		}
	}
	return c.CanLoad(t, c.snap.DatabaseOf(table), source)
}

// Insert checks the rows of a statement. SQL names the database apart from the table, so a dot is no mistake there.
func (c Caller) Insert(t *schema.Table) error {
	if _, exists := c.snap.Table(t.Name); exists {
		return c.Load(t.Name, "", schema.ID{})
	}
	return c.CanLoad(nil, t.Database, "")
}

// Define checks creating, altering or dropping a table.
func (c Caller) Define(table string) error {
	t, err := c.target(table)
	if t == nil {
		return err
	}
	if err := c.CanOn(access.Manage, t); err != nil || !c.SeesInPart(t) {
		return err
	}
	return errPartlyVisible(t)
}

// Import checks an attachment or inbox. Both read locations that may hold the files of any table, to which no
// mask or row policy applies under another name. An administrator could lift those anyway.
func (c Caller) Import() error {
	if err := cmp.Or(c.Can(access.Manage), c.Can(access.Load)); err != nil || c.Can(access.Administer) == nil {
		return err
	}
	for _, t := range c.snap.Tables() {
		if t.Database == "" && c.SeesInPart(t) { // joining a study must not pause inboxes; see ImportFrom
			return errPartlyVisible(t)
		}
	}
	return nil
}

func errPartlyVisible(t *schema.Table) error {
	return errs.New(errs.Denied, "partly-visible", "you see only a part of table %q, and this needs all of it", t.Name).
		WithHint("EXPLAIN ACCESS names the rules that apply to you")
}

// Whole checks access to what describes all of a table's values: its files, partitions and changes.
func (c Caller) Whole(t *schema.Table) error {
	view := c.Rights.Table(t)
	if view.Readable && !view.Whole() {
		return errPartlyVisible(t)
	}
	return view.Refusal
}

// Rewrite checks making or undoing a change of stored rows. kind is that of a catalog.Change.
func (c Caller) Rewrite(t *schema.Table, kind string) error {
	right := access.Manage
	if r := access.Right(kind); r == access.Update || r == access.Delete {
		right = r
	}
	return cmp.Or(c.CanOn(right, t), New(c.ForUpkeep(), c.snap).Whole(t))
}

// HiddenColumns returns the IDs of the columns whose names the caller may not learn.
func (c Caller) HiddenColumns(t *schema.Table) map[uint32]bool {
	view := c.Rights.Table(t)
	if view.Readable || c.Holds(access.Load, t) || c.Holds(access.Manage, t) {
		return view.Hidden
	}

	all := map[uint32]bool{}
	for _, column := range t.Columns {
		all[column.ID] = true
	}
	return all
}

// SettingsFilter returns a test for the sources whose mappings and expectations the caller may see.
func (c Caller) SettingsFilter(t *schema.Table) func(source string) bool {
	if c.CanOn(access.Manage, t) == nil {
		return func(string) bool { return true }
	}
	return c.DeliveryFilter(t)
}

// Loggable returns what a log, which is read without any right on tables, may say about a failed load. A refusal can
// quote cells, so it is reduced to its code.
func Loggable(err error) string {
	switch errs.KindOf(err) {
	case errs.Internal, errs.Corrupt, errs.Unavailable, errs.DiskFull:
		return err.Error()
	}
	if e := errs.As(err); e != nil {
		return e.Code
	}
	return err.Error()
}
