package guard

import (
	"math/big"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// rowsOfParts returns the predicate for the rows of each part, or nil for one that has all.
func (r *Resolver) rowsOfParts(c *bind.Conditions, parts []access.Part) (rows []expr.Expr, _ error) {
	for _, p := range parts {
		rules, err := r.predicates(c, slices.Concat(p.AnyOf, p.AllOf))
		if err != nil {
			return nil, err
		}

		var terms []expr.Expr
		if len(p.Sources) > 0 {
			terms = append(terms, matchExpr(person.Column(c.Table, schema.VirtualSourceID), p.Sources, false))
		}
		if p.OptOuts {
			stays, err := r.notOptedOut(c.Table)
			if err != nil {
				return nil, err
			}
			terms = append(terms, stays)
		}
		if p.Filtered {
			terms = append(terms, anyOf(rules[:len(p.AnyOf)]))
		}
		rows = append(rows, logical.And(append(terms, rules[len(p.AnyOf):]...)...))
	}
	return rows, nil
}

func (r *Resolver) predicates(c *bind.Conditions, rules []access.RowRule) (list []expr.Expr, _ error) {
	for _, rule := range rules {
		var terms []expr.Expr
		for _, m := range rule.Matches {
			if m.Not && r.rights.Policy().StudyOf(rule.Policy.Name) != nil { // the hospitals that have declined
				m.Values = r.twins().With(m.Values...)
			}
			term := matchColumn(c.Table, m)
			if m.OrNull {
				operand := []expr.Expr{person.Column(c.Table, m.Column.ID)}
				isNull := &expr.Call{Name: "is null", Operands: operand, Typ: schema.TypeBoolean}
				term = &expr.Logic{Op: expr.Or, Operands: []expr.Expr{term, isNull}}
			}
			terms = append(terms, term)
		}

		if rule.Policy.Using != "" {
			e, ok := r.bindSQL(c, rule)
			if !ok {
				return nil, errs.New(errs.Denied, "access-denied", "row policy %q on table %q cannot be applied: a "+
					"list that it reads is missing, or a column or attribute does not fit",
					rule.Policy.Name, c.Table.Name).
					WithHint("ask an administrator to replace it; see SHOW POLICIES")
			}
			terms = append(terms, e)
		}
		list = append(list, logical.And(terms...))
	}
	return list, nil
}

// bindSQL fails if a list is not the one that the policy was made with: whoever takes its name must gain nothing.
func (r *Resolver) bindSQL(c *bind.Conditions, rule access.RowRule) (expr.Expr, bool) {
	for _, read := range rule.Policy.Reads {
		list, ok := r.today.TableByID(read.Table.ID)
		lacks := func(name string) bool {
			return list.Column(name) < 0 && !slices.ContainsFunc(schema.VirtualColumns(), func(c schema.Column) bool {
				return strings.EqualFold(c.Name, name)
			})
		}
		if read.Table.ID != rule.Policy.Table.ID && (!ok || slices.ContainsFunc(read.Columns, lacks)) {
			return nil, false
		}
	}

	text, err := sqlparse.WithAttributes(rule.Policy.Using, rule.Attributes)
	if err != nil {
		return nil, false
	}
	e, err := c.Add(text)
	return e, err == nil
}

// anyOf returns the disjunction of predicates, where nil is true. What all of them require stands outside it, so that a
// restrictive policy's list is joined once, and prunes.
func anyOf(alternatives []expr.Expr) expr.Expr {
	switch {
	case len(alternatives) == 0:
		return noRows()
	case slices.Contains(alternatives, nil):
		return nil
	}

	common := slices.DeleteFunc(slices.Clone(expr.Conjuncts(alternatives[0])), func(term expr.Expr) bool {
		lacks := func(e expr.Expr) bool { return !logical.ContainsExpr(expr.Conjuncts(e), term) }
		return slices.ContainsFunc(alternatives, lacks)
	})
	isCommon := func(term expr.Expr) bool { return logical.ContainsExpr(common, term) }
	or := &expr.Logic{Op: expr.Or}
	for _, e := range alternatives {
		rest := slices.DeleteFunc(slices.Clone(expr.Conjuncts(e)), isCommon)
		if len(rest) == 0 {
			return logical.And(common...)
		}
		or.Operands = append(or.Operands, logical.And(rest...))
	}
	return logical.And(append(common, or)...)
}

func noRows() expr.Expr { return &expr.Literal{Value: schema.BoolValue(false)} }

// matchColumn ignores the padding of the identifiers that a rule hides.
func matchColumn(t *schema.Table, m access.Match) expr.Expr {
	column := person.Column(t, m.Column.ID)
	if !m.Not || m.Column.ID != t.Subject.Column || column.Typ.Kind != schema.Varchar {
		return matchExpr(column, m.Values, m.Not)
	}
	identifiers := make([]string, len(m.Values))
	for i, value := range m.Values {
		identifiers[i] = string(subject.Canonical([]byte(value)))
	}
	return matchExpr(person.Canonical(column), identifiers, true)
}

// matchExpr converts the values, never the column, so it cannot fail on a row. A value that does not fit the column's
// type matches nothing; in a list of exclusions it hides every row, since its intent is unknown.
func matchExpr(column expr.Expr, texts []string, not bool) expr.Expr {
	in := &expr.In{Operand: column, Negate: not}
	for _, text := range texts {
		if v, ok := ParseValue(text, column.Type()); ok {
			in.List = append(in.List, v)
		} else if not {
			return noRows()
		}
	}
	if len(in.List) == 0 {
		return noRows()
	}

	slices.SortFunc(in.List, schema.Value.Compare)
	in.List = slices.CompactFunc(in.List, func(a, b schema.Value) bool { return a.Compare(b) == 0 })
	return in
}

// ParseValue converts a value of a row policy to a column's type, without rounding and with times in UTC.
func ParseValue(text string, t schema.Type) (schema.Value, bool) {
	if t.Kind == schema.Varchar {
		return schema.Value{Type: t, S: text}, true
	}

	cast, err := expr.NewCast(&expr.Literal{Value: schema.TextValue(text)}, t, true)
	if err != nil {
		return schema.Value{}, false
	}
	l, ok := expr.Fold(cast, &expr.Env{}).(*expr.Literal)
	if !ok || l.Value.Null {
		return schema.Value{}, false
	}
	if !t.IsInteger() && t.Kind != schema.Decimal {
		return l.Value, true
	}

	want, ok := new(big.Rat).SetString(text)
	got, _ := new(big.Rat).SetString(l.Value.String())
	return l.Value, ok && got.Cmp(want) == 0
}
