package guard

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// View implements bind.Policy.
func (r *Resolver) View(v *schema.Table) bind.ViewAccess {
	if r.today.InDroppedDatabase(v.ID) && !r.rights.ManagesDropped(r.today, v) {
		return bind.ViewAccess{}
	}

	a := bind.ViewAccess{
		Visible: v.Database == "" && !v.Definer || r.rights.SeesTable(v),
		Manages: r.rights.CanOn(access.Manage, v) == nil,
		Reader:  r,
		Author:  r.ownerOf(v),
	}
	if v.Database != "" || v.Definer {
		a.Refusal = r.viewOf(v, v).Refusal
	}

	switch today, live := r.today.View(v.Name); {
	case !v.Definer:
		reader := r.InDatabase(v.Database)
		a.Reader = reader
		if r.rights.Principal().Delegate && v.Owner != r.rights.Principal().UserID {
			a.Reader = reader.derive("vouched for by "+v.Owner, func(d *Resolver) {
				d.vouchers = append(slices.Clip(r.vouchers), reader.ownerOf(v))
			})
		}
	case a.Refusal != nil:
	case r.rights.Policy().HasEnded(r.rights.Policy().StudyOfObject(v)):
		a.Refusal = saved.ObjectOf(r.rights.Policy(), v).CheckOwner(r.rights.Policy())
	case r.past || !live || today.ID != v.ID || today.Version != v.Version:
		// An earlier version of the view, or of its list of patients, may show more than its owner means to today.
		a.Refusal = errs.New(errs.Denied, "access-denied", "view %q has its owner's rights, and shows only the present",
			v.Name).WithHint("leave out at= and AS OF, or begin a new transaction")
	default:
		a.Reader = a.Author
		a.Conceal = func(rows logical.Node) (logical.Node, error) { return r.ownerOf(v).ConcealFrom(r.rights, rows) }
	}
	return a
}

// ownerOf returns the Resolver of a view's owner.
func (r *Resolver) ownerOf(v *schema.Table) *Resolver {
	policy := r.rights.Policy()
	owner := saved.Owner{UserID: v.Owner, Study: policy.StudyOfObject(v)}.Principal()
	if !v.Definer { // its author only vouches for it, and does so in the reader's study if both are members
		owner.Saved, owner.Study = false, ""
	}
	return r.derive(fmt.Sprintln("owner", v.Owner, owner.Saved, owner.Study), func(d *Resolver) {
		d.rights = policy.For(owner)
		if !v.Definer && d.rights.Can(access.Manage) != nil {
			d.rights = d.rights.InDatabase(r.rights.ChosenStudy().Role())
		}
		d.past, d.vouchers = false, nil
		d.borrowed = true
	})
}

// Past implements bind.Policy.
func (r *Resolver) Past(index uint64) bind.Policy { return r.InPast().At(index) }

// InPast returns the Resolver for an earlier version that the principal has chosen.
func (r *Resolver) InPast() *Resolver { return r.derive("past", func(d *Resolver) { d.past = true }) }

// derive returns a changed copy, the same for the same key.
func (r *Resolver) derive(key string, change func(*Resolver)) *Resolver {
	if r.derived[key] == nil {
		d := *r
		d.resolved, d.derived = nil, map[string]*Resolver{}
		change(&d)
		r.derived[key] = &d
	}
	return r.derived[key]
}

// checkVouchers keeps whoever can replace a view from borrowing the rights of a stored statement that reads it.
func (r *Resolver) checkVouchers(t, today *schema.Table, view access.TableView) error {
	for _, author := range r.vouchers {
		if !author.rights.TableAt(t, today, r.past).Covers(view) {
			return errs.New(errs.Denied, "access-denied", "a stored statement reads %q through a view whose author "+
				"sees less of it than the statement's owner", t.Name).
				WithHint("an administrator can give that view another author with ALTER VIEW name OWNER TO name")
		}
	}
	return nil
}

// CanRedefine checks replacing the query of a view. An administrator has granted what it showed, such as a count, and
// its owner must not turn that into rows.
func (r *Resolver) CanRedefine(v *schema.Table) error {
	err := r.rights.CanOn(access.Manage, v)
	if o := saved.ObjectOf(r.rights.Policy(), v); err == nil && o.RunsAsOwner {
		err = o.CheckManager(r.rights)
	}
	if err != nil || !r.rights.Policy().IsGranted(v) || r.rights.Can(access.Administer) == nil {
		return err
	}
	return errs.New(errs.Denied, "view-granted", "view %q is granted, so only an administrator can replace it", v.Name).
		WithHint("or drop it, which ends its grants, and create it again")
}
