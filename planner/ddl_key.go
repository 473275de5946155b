package planner

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// applyKey applies the clauses of a CREATE or ALTER TABLE that concern the key.
func (d *ddlHandler) applyKey(t *schema.Table, n *sqlparse.Key, p sqlparse.Pos) error {
	key := *cmp.Or(tables.KeyOf(t), &tables.Key{})
	switch {
	case (n.Drop || n.UnsetStatus) && !t.HasKey():
		return d.exec.errorf(p, errs.Meaning, "no-key", 1091, "table %q has no key", t.Name)
	case n.Columns != nil && t.HasKey() && !n.Drop:
		return d.exec.errorf(p, errs.Meaning, "bad-key", 1068, "table %q already has a key", t.Name).
			WithHint("replace it in one statement: ALTER TABLE ... DROP PRIMARY KEY, ADD PRIMARY KEY (...)")
	case n.Columns != nil:
		key.Columns = n.Columns
	case n.Drop:
		key = tables.Key{}
	case n.UnsetStatus:
		key.Withdrawn = nil
	}

	if n.Status != "" {
		key.Withdrawn = &tables.Withdrawn{Column: n.Status, Values: n.Withdrawn}
	}
	key.Reach = cmp.Or(n.Reach, key.Reach)
	return d.exec.withPosition(tables.SetKey(t, key), p, 1072)
}

// hasAlteredKey lets a change of the key run as a job, and reports whether an earlier attempt has committed it.
func (d *ddlHandler) hasAlteredKey(t *schema.Table) bool {
	d.exec.footprint.storesRows = true
	return pieces.Of(d.exec.ctx).IsDetached() && pieces.Remember(d.exec.ctx, "old key", t.Key) != t.Key
}

// keyOptions returns the lines of SHOW CREATE TABLE that complete the key.
func keyOptions(t *schema.Table) (text string) {
	key := tables.KeyOf(t)
	if key == nil {
		return ""
	}
	if w := key.Withdrawn; w != nil {
		text = "\nWITHDRAWN WHEN `" + w.Column + "` IN (" + quoteTexts(w.Values) + ")"
	}
	switch key.Reach {
	case schema.DefaultReach:
		return text
	case schema.ReachAll:
		return text + "\nREACH ALL"
	}
	return text + "\nREACH " + strconv.Itoa(key.Reach)
}

// primaryKeyClause returns the line of SHOW CREATE TABLE for the key's columns.
func primaryKeyClause(t *schema.Table) string {
	return "PRIMARY KEY (`" + strings.Join(t.KeyNames(), "`, `") + "`)"
}

// changesKeys reports whether a statement may add or remove keys.
func (m *mutation) changesKeys() bool {
	return slices.ContainsFunc(m.next.KeyOrdinals(), func(at int) bool {
		_, assigned := m.values[at]
		return assigned || m.kind == "delete"
	})
}
