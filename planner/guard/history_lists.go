package guard

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// listsAdmitMore reports whether a cohort has gained an entry since the version that is read, or an opt-out list has
// lost one. That widens a reader's sight without any change of the rules.
func (r *Resolver) listsAdmitMore(view access.TableView) bool {
	columns := []string{schema.OptOutSource, schema.OptOutIdentifier}
	hides := access.ListEffect{Hides: true}
	for _, p := range view.Parts {
		if list, ok := r.today.OptOutList(); ok && p.OptOuts && r.listAdmitsMore(list.ID, columns, hides) {
			return true
		}
		for _, rule := range slices.Concat(p.AnyOf, p.AllOf) {
			for _, list := range rule.Policy.Lists() {
				if r.listAdmitsMore(list.Table.ID, list.Columns, sqlparse.ListEffect(rule.Policy, list)) {
					return true
				}
			}
		}
	}
	return false
}

// listAdmitsMore compares the columns that decide. In doubt, any change counts.
func (r *Resolver) listAdmitsMore(id uint32, names []string, effect access.ListEffect) bool {
	list, ok := r.today.TableByID(id)
	if !ok || r.today.RowsVersion(id) <= r.version {
		return false
	}
	past, err := r.today.At(r.version)
	if err != nil {
		return true
	}
	if _, existed := past.TableByID(id); !existed { // its policy is newer too, and an edit
		return false
	}
	if effect.Hides && effect.Admits { // under COUNT, even a repeated entry matters
		return true
	}

	var columns []uint32
	for _, c := range slices.Concat(list.Columns, schema.VirtualColumns()) {
		named := slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, c.Name) })
		if named || list.Subject.PerSource && c.ID == list.Subject.SourceID() {
			columns = append(columns, c.ID)
		}
	}
	all, some := past, r.today
	if effect.Hides {
		all, some = some, all
	}
	return r.people.ListCovers == nil || !r.people.ListCovers(all, some, id, columns)
}
