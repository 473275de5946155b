package store

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// RevealVariable is the variable by which the author of an UPDATE or INSERT means to show hidden values.
const RevealVariable = "assay_reveal_hidden"

// CheckNothingRevealed refuses an UPDATE that would show some reader, in an assigned column, what is hidden from them
// where it comes from. values has a column for each of the assigned ones.
func (p *Path) CheckNothingRevealed(t *schema.Table, values logical.Node, assigned []*schema.Column) error {
	if _, stored := p.Snap.TableByID(t.ID); !stored || p.MayReveal {
		return nil
	}
	for i, origins := range lineage.Origins(values)[:len(assigned)] {
		for _, from := range origins {
			if from.Table.ID == t.ID && from.Column == assigned[i].ID {
				continue
			}
			if reader := p.gainingReader(from, t, assigned[i].ID); reader != "" {
				return errs.New(errs.Conflict, "update-reveals", "this would copy column %q of %s, which is hidden "+
					"from %s, into column %q, which is not", logical.ColumnField(from.Table, from.Column).Name,
					from.Table.Name, reader, assigned[i].Name).
					WithHint("mask that column first or, if they are meant to see the values, write SET STATEMENT "+
						"%s = 1 FOR UPDATE ...", RevealVariable)
			}
		}
	}
	return nil
}

// RevealsIdentifiers reports whether a plan returns the identifiers of a protected table in clear.
func (p *Path) RevealsIdentifiers(rows logical.Node) bool {
	return slices.ContainsFunc(p.Tracer().Trace(rows), lineage.Column.Reveals)
}

// checkNoIdentifierShared refuses an INSERT that would put identifiers into an unprotected table that others may read.
func (p *Path) checkNoIdentifierShared(into *schema.Table, rows logical.Node) error {
	_, stored := p.Snap.TableByID(into.ID)
	isInsert := stored && !p.Temporary && !into.Summary
	hasReaders := !into.Private || p.policy().IsGranted(into)
	if !isInsert || !hasReaders || into.Protected || p.MayReveal {
		return nil
	}

	// The rows of a recursive CTE are constants by now, so any of its columns may hold the identifiers.
	afterRecursion := p.Reads().RevealingRecursion
	at := slices.IndexFunc(p.Tracer().Trace(rows), func(c lineage.Column) bool {
		return c.Reveals() || afterRecursion && c.Identifies()
	})
	if at < 0 {
		return nil
	}
	return errs.New(errs.Conflict, "insert-reveals", "this would put patients' identifiers into column %q of %s, "+
		"whose readers would see them in clear; nothing was changed", into.Columns[at].Name, into.Name).
		WithHint("store the rows in a new table, or protect this one first with ALTER TABLE %s SET SUBJECT (column) "+
			"PER SOURCE PROTECTED; if its readers are meant to see them, write SET STATEMENT %s = 1 FOR INSERT ...",
			into.Name, RevealVariable)
}

// gainingReader describes those who see more of a column of t than of an origin, or returns "".
func (p *Path) gainingReader(from lineage.Origin, t *schema.Table, column uint32) string {
	policy, source := p.policy(), p.Guard.Latest(from.Table)
	own := source.ID == t.ID
	isGuarded := policy.Protects(source) || !own && !t.Identifies(column) && p.awaitsSubjectFor(from)
	if !isGuarded && (!own || !policy.IsGranted(t)) {
		return ""
	}

	for _, name := range policy.AccountNames() {
		reader, _ := policy.ForName(name) // it exists
		for _, target := range reader.Table(t).Parts {
			how := target.Masks[column]
			target.OptOuts = target.OptOuts || source.HoldsProtected() && !own // they will follow the values
			showsAsMuch := func(part access.Part) bool {
				sameMask := !part.Hidden[from.Column] && part.Masks[from.Column] == how
				return (part.ShowsInClear(from.Column) || sameMask) && (own || part.CoversRows(target))
			}
			switch {
			case target.Hidden[column] || how.Method == access.MaskNull || target.HasNoRows():
			case own && showsAsMuch(target):
			case !own && target.Through == t.Database && p.staysInStudy(source, t):
			case !own && slices.ContainsFunc(reader.Table(source).Parts, showsAsMuch):
			case p.Guard.Rights().Can(access.Manage) != nil: // only stewards learn who reads what
				return "some readers"
			default:
				return name
			}
		}
	}

	masked, _ := policy.RuleColumns(t)
	isMasked := slices.Contains(masked, strings.ToLower(logical.ColumnField(t, column).Name))
	if own && t.Protected && t.Identifies(from.Column) && !t.Identifies(column) && !isMasked {
		return "whoever is granted the table"
	}
	return ""
}
