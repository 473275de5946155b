package accounts

import (
	"cmp"
	"context"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// preparePolicy checks the condition of a new row policy and records what it reads.
func preparePolicy(snap *catalog.Snapshot, p *access.RowPolicy) (err error) {
	if p == nil {
		return nil
	}
	t, exists := snap.Table(p.Table.Name)
	switch {
	case !exists && p.Using == "":
		return nil
	case !exists: // it may exist by the time of the edit, which would store the SQL unchecked
		return errs.New(errs.NotFound, "unknown-table", "there is no table %q", p.Table.Name)
	case p.Using == "":
		return checkValues(t, p.Conditions)
	case len(p.Conditions) > 0:
		return errs.New(errs.Meaning, "bad-policy", "a row policy has either SQL or a list of conditions")
	}

	p.Using, err = sqlparse.NormalizeCondition(p.Using, func(list sqlparse.TableName, operand string) (string, error) {
		return listColumn(snap, cmp.Or(list.Database, t.DatabaseName()), list.Name, operand)
	})
	if err == nil {
		p.Reads, err = readsOf(snap, t, p.Using)
	}
	if e := errs.As(err); e != nil {
		e.SQL = nil // it points into the rewritten condition
	}
	return err
}

// checkValues refuses values that could never match.
func checkValues(t *schema.Table, conditions []access.Condition) error {
	for _, condition := range conditions {
		i := t.Column(condition.Column.Name)
		if i < 0 {
			continue
		}
		for _, text := range condition.Values {
			if _, ok := guard.ParseValue(text, t.Columns[i].Type); !ok {
				return errs.New(errs.Meaning, "bad-policy", "column %q is %s and cannot hold %q",
					t.Columns[i].Name, t.Columns[i].Type, text)
			}
		}
	}
	return nil
}

// listColumn chooses the column for IN TABLE: the only one, the one named like the operand, or its subject.
func listColumn(snap *catalog.Snapshot, database, name, operand string) (string, error) {
	if !strings.EqualFold(database, schema.DefaultDatabase) {
		name = database + "." + name
	}

	list, ok := snap.Table(name)
	switch {
	case !ok:
		return "", errs.New(errs.NotFound, "unknown-table", "there is no table %q", name).
			WithHint("a list must be a table, not a view; name its database if it is in another one")
	case len(list.WithoutCarried().Columns) == 1:
		return list.Columns[0].Name, nil
	case list.Column(operand) >= 0:
		return operand, nil
	case list.ShowsSubject():
		return list.Columns[list.ColumnByID(list.Subject.Column)].Name, nil
	}
	return "", errs.New(errs.Meaning, "bad-policy", "list %q has several columns", name).
		WithHint("name one: IN TABLE %s (%s)", name, list.Columns[0].Name)
}

func readsOf(snap *catalog.Snapshot, t *schema.Table, using string) (reads []access.Read, _ error) {
	text, err := sqlparse.WithAttributes(using, nil)
	if err != nil {
		return nil, err
	}
	scans, err := (&bind.Conditions{Table: t, Today: snap}).Check(text)
	if err != nil {
		return nil, err
	}

	for _, scan := range scans {
		read := access.Read{Table: access.Ref{ID: scan.Table.ID, Name: scan.Table.Name}}
		for _, id := range scan.Columns {
			read.Columns = append(read.Columns, logical.ColumnField(scan.Table, id).Name)
		}
		// In patient IN (SELECT patient FROM list), a list without that column would compare the row with itself.
		if len(read.Columns) == 0 && scan.Table.ID != t.ID {
			return nil, errs.New(errs.Meaning, "bad-policy", "the condition reads no column of %q", scan.Table.Name).
				WithHint("check the names of its columns")
		}
		reads = append(reads, read)
	}
	return reads, nil
}

// ListReviewer reads the lists of a new row policy. It must be safe for concurrent use.
type ListReviewer interface {
	// ReviewLists warns of entries that match nobody, and refuses a list that has lost its first entry.
	ReviewLists(ctx context.Context, snap *catalog.Snapshot, p *access.RowPolicy) (warnings []string, _ error)
}

// reviewLists reads a prepared policy's lists at once, so that other edits need not wait for the search. The step
// reports the outcome.
func (c *Change) reviewLists(ctx context.Context, p *access.RowPolicy) step {
	if c.Lists == nil || len(p.Reads) == 0 || c.Rights.Can(access.Administer) != nil {
		return sequence()
	}
	resolved := *p
	resolved.Table = p.Reads[0].Table
	warnings, err := c.Lists.ReviewLists(ctx, c.Snapshot, &resolved)
	if computesIdentifiers(p.Using) { // the search compares the cells as they are stored
		warnings = nil
	}
	return func(*access.Edit) error {
		for _, text := range warnings {
			c.warn("entries-unmatched", text)
		}
		return err
	}
}

// computesIdentifiers reports whether a condition looks up something other than a column, such as UPPER(patient).
func computesIdentifiers(using string) (found bool) {
	text, _ := sqlparse.WithAttributes(using, nil) // the policy has been checked
	condition, _, _ := sqlparse.ParseCondition(text)
	sqlparse.Rewrite(condition, func(e sqlparse.Expr) sqlparse.Expr {
		if in, ok := e.(*sqlparse.In); ok && in.Query != nil {
			found = found || len(sqlparse.Mentions(in.Operand)) > 0
		}
		return e
	})
	return found
}
