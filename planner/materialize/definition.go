package materialize

import (
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tableid"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// define puts the table into the command. It follows the query, whose types change when its table's are widened.
func (r *Refresh) define() error {
	snap, t := r.path.Snap, &r.Table
	r.cmd.Table, r.cmd.Expect = *t, t.Version
	old, exists := snap.TableByID(t.ID)
	unchanged := exists && old.Traits == t.Traits && slices.Equal(old.Columns, t.Columns)
	if unchanged && !r.Defines { // another query is another version, even with the same columns
		return nil
	}
	if exists {
		if err := r.Caller.Policy().CheckRedefinition(old, t); err != nil {
			return err
		}
	}

	t.SortBy = nil
	def, err := snap.Define(t, t.Version)
	if err != nil {
		return err
	}
	if !exists {
		def.ID = tableid.Spread(snap)
	}
	for _, name := range []string{schema.VirtualPeriod, schema.VirtualSource} {
		if i := def.Column(catalog.StoredName(name)); i >= 0 {
			def.SortBy = append(def.SortBy, def.Columns[i].ID) // so that the catalog has bounds to prune by
		}
	}
	r.cmd.Table = *def
	return nil
}

// protect makes the view private once it reads protected data. A grant that names it was made for other data, so only
// an administrator can let such a view go on.
func (r *Refresh) protect() error {
	t := &r.Table
	if err := r.path.CheckStudy(t); err != nil {
		return err
	}
	source := r.path.ProtectedSource(t)
	r.after.Protected = source != ""
	t.ForStewards = source != "" && (t.ID == 0 || t.ForStewards) && r.path.StewardsReadAll(t)
	if source == "" || r.Before.Protected {
		return nil
	}

	if t.ID != 0 && r.Caller.Policy().IsGranted(t) {
		if r.Caller.Principal().Delegate || r.Caller.Can(access.Administer) != nil {
			return errs.New(errs.Denied, "summary-source-protected",
				"%q is granted to others, and would now show them protected data from %s", t.Name, source).
				WithHint("an administrator can revoke those grants, or confirm them by running this statement")
		}
		r.path.WarnOfSharedCopy(t)
	} else {
		r.path.WarnOfPrivateCopy(source, t)
	}
	t.Private = true
	return nil
}

// inheritSubject decides on the subject of a materialized view anew. Its history outlives a change of its query.
func (r *Refresh) inheritSubject(tree logical.Node) (logical.Node, error) {
	t, was := store.NumberColumns(&r.Table), r.Table.Subject
	old, exists := r.path.Snap.TableByID(t.ID)
	wasCarried := exists && old.Carries(was.Column) // such a version stays closed without that column
	t.Subject, t.SortBy = schema.Subject{}, nil
	tree, err := r.path.Store(t, tree)
	if err != nil {
		return nil, err
	}

	if t.Subject.Column == was.Column {
		t.Subject = t.Subject.WithHashLabels(was.HashLabels()...)
	} else if was.Column != 0 && !wasCarried {
		t.Untraced = true
		r.path.WarnOfErasureGaps(t, lineage.Gaps{Untraced: "its earlier versions have another subject column"})
	}
	r.Table.Columns, r.Table.Traits = t.Columns, t.Traits
	return tree, nil
}
