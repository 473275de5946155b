package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// addMasks sets the expressions that replace masked columns. rows has the predicate of each part.
func addMasks(a *bind.Access, view access.TableView, rows []expr.Expr, policy *access.Policy) (err error) {
	t := a.Conditions.Table
	a.Masks, a.MaskNames, a.Hashes = map[uint32]expr.Expr{}, map[uint32]string{}, map[uint32]string{}
	for id, how := range view.Masks {
		forms := formsOf(id, view.Parts, rows)
		if len(forms) == 1 && len(forms[0].rows) < len(rows) || len(forms) > 1 {
			a.MaskNames[id] = mixedName(forms)
			a.Masks[id], err = mixedExpr(t, id, forms, policy)
		} else {
			if how.Method != access.MaskHash {
				a.MaskNames[id] = how.String()
			}
			a.Masks[id], err = maskExpr(t, id, how, policy.HashKey(how.Label))
		}
		if err != nil {
			return err
		}

		if how.Method == access.MaskHash {
			a.Hashes[id] = how.String()
			if how.Keyed && id == t.Subject.Column && t.Subject.PerSource {
				a.Hashes[id] += " PER SOURCE"
			}
			if len(forms) > 1 {
				a.Hashes[id] += " in " + t.Name
			}
		}
	}
	return nil
}

// form is one way in which a column is shown, with the predicates of the parts that show it so.
type form struct {
	how  access.Masking // zero for the clear value
	rows []expr.Expr
}

// formsOf lists the forms of a column other than NULL, the clear one first.
func formsOf(column uint32, parts []access.Part, rows []expr.Expr) (forms []form) {
	for i, p := range parts {
		how := p.Masks[column]
		switch at := slices.IndexFunc(forms, func(f form) bool { return f.how == how }); {
		case p.Hidden[column] || how.Method == access.MaskNull:
		case at >= 0:
			forms[at].rows = append(forms[at].rows, rows[i])
		default:
			forms = append(forms, form{how, []expr.Expr{rows[i]}})
		}
	}
	slices.SortFunc(forms, func(a, b form) int {
		// A study's own pseudonym precedes the common one, so that its rows still join with the study's tables.
		own := func(f form) string { return strings.TrimPrefix(f.how.Label, subject.ProtectedLabel) }
		return cmp.Or(cmp.Compare(a.how.Method, b.how.Method), cmp.Compare(own(b), own(a)),
			cmp.Compare(b.how.Length, a.how.Length))
	})
	return forms
}

func mixedName(forms []form) string {
	var names []string
	for _, f := range forms {
		if f.how.Method != "" {
			names = append(names, f.how.String())
		}
	}
	return cmp.Or(strings.Join(names, " or "), "NULL") + " in some rows"
}

// mixedExpr shows each cell in the first form whose parts have its row, and otherwise as NULL.
func mixedExpr(t *schema.Table, id uint32, forms []form, policy *access.Policy) (_ expr.Expr, err error) {
	var whens, thens []expr.Expr
	for _, f := range forms {
		var e expr.Expr = person.Column(t, id)
		if f.how.Method != "" {
			if e, err = maskExpr(t, id, f.how, policy.HashKey(f.how.Label)); err != nil {
				return nil, err
			}
		}
		whens, thens = append(whens, cmp.Or(anyOf(f.rows), literal.Bool(true))), append(thens, e)
	}

	if slices.ContainsFunc(thens, func(e expr.Expr) bool { return e.Type() == schema.TypeVarchar }) {
		for i := range thens {
			if thens[i], err = expr.NewCast(thens[i], schema.TypeVarchar, false); err != nil {
				return nil, err
			}
		}
	}
	return expr.NewCase(whens, thens, nil)
}

func maskExpr(t *schema.Table, id uint32, how access.Masking, key string) (expr.Expr, error) {
	column := person.Column(t, id)
	switch how.Method {
	case access.MaskHash:
		if key == "" {
			return nil, errs.New(errs.Denied, "access-denied", "the cluster has no secret for pseudonyms").
				WithHint("a steward can draw one with ALTER TABLE %s SET PROTECTED", t.Name)
		}
		if how.Keyed && id == t.Subject.Column {
			return person.Pseudonym(person.KeyOf(t), key), nil
		}
		text, err := canonical(column)
		if err != nil {
			return nil, err
		}
		return expr.NewCall(expr.KeyedHash, text, &expr.Literal{Value: schema.TextValue(key)})
	case access.MaskFirst:
		return callOnText("left", column, literal.Int(int64(how.Length)))
	case access.MaskYear:
		if column.Typ.Kind == schema.Timestamp {
			return expr.NewCall(expr.UTCYear, column)
		}
		return expr.NewCall("date_trunc", &expr.Literal{Value: schema.TextValue("year")}, column)
	}
	return &expr.Literal{Value: schema.NullValue(column.Typ)}, nil
}

// canonical returns a form of a column whose text survives widening: 10, 10.0 and 10.00 are all "10", and midnight is
// its date.
func canonical(column *expr.Column) (e expr.Expr, err error) {
	var padding []string
	switch t := column.Typ; {
	case t.Kind == schema.Decimal && t.Scale > 0:
		padding = []string{"0", "."}
	case t.Kind == schema.Timestamp:
		padding = []string{" 00:00:00"}
	}

	e = column
	for _, suffix := range padding {
		if e, err = callOnText("rtrim", e, &expr.Literal{Value: schema.TextValue(suffix)}); err != nil {
			return nil, err
		}
	}
	return e, nil
}

func callOnText(name string, column, argument expr.Expr) (_ expr.Expr, err error) {
	if column.Type().Kind == schema.Timestamp {
		if column, err = expr.NewCall(expr.UTCText, column); err != nil {
			return nil, err
		}
	}
	return expr.NewCall(name, column, argument)
}
