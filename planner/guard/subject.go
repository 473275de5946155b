package guard

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// addSubject sets the value of _subject. rows has the predicate of each part. Like the subject column, it has in each
// row the form of the part that shows most: one form for all would link what two roles show under different names.
func (r *Resolver) addSubject(a *bind.Access, t *schema.Table, parts []access.Part, rows []expr.Expr) {
	id := t.Subject.Column
	if t.ColumnByID(id) < 0 || t.Carries(id) || a.Hidden[id] {
		return
	}

	keyed := make([]access.Part, len(parts))
	for i, p := range parts {
		keyed[i].Masks = map[uint32]access.Masking{id: r.maskOfKey(t, p)}
	}
	choice := &expr.Case{Else: person.Unknown(), Typ: schema.TypeVarchar}
	for _, f := range formsOf(id, keyed, rows) {
		value := person.KeyOf(t)
		if f.how.Method == access.MaskHash {
			value = person.Pseudonym(value, r.rights.Policy().HashKey(f.how.Label))
		}
		if len(f.rows) == len(rows) {
			choice.Else = value
			break
		}
		choice.Whens = append(choice.Whens, cmp.Or(anyOf(f.rows), literal.Bool(true)))
		choice.Thens = append(choice.Thens, value)
	}

	a.Subject, a.SubjectMask = choice.Else, a.MaskNames[id]
	if len(choice.Whens) > 0 {
		a.Subject = choice
	}
}

// maskOfKey says how a part shows the key: in clear, as a hash, or not at all.
func (r *Resolver) maskOfKey(t *schema.Table, p access.Part) access.Masking {
	id := t.Subject.Column
	switch {
	case p.Masks[id].Method == access.MaskHash:
		return p.Masks[id]
	case !p.ShowsInClear(id):
	case r.showsAllOfKey(t, p):
		return access.Masking{}
	case r.rights.Policy().HashKey(subject.ConcealedLabel) != "":
		return access.Masking{Method: access.MaskHash, Label: subject.ConcealedLabel}
	}
	return access.Masking{Method: access.MaskNull}
}

// showsAllOfKey reports whether a part shows each column from which the key is made. Stewards know a carried source.
func (r *Resolver) showsAllOfKey(t *schema.Table, p access.Part) bool {
	all := slices.Concat(t.Columns, schema.VirtualColumns())
	return !slices.ContainsFunc(expr.Columns(person.KeyOf(t)), func(i int) bool {
		return !p.ShowsInClear(all[i].ID) || all[i].IsCarried() && r.rights.Can(access.Manage) != nil
	})
}
