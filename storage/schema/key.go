package schema

import (
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/storage/errs"
)

// Key says what identifies a result within its source. It is zero for a table without one, and otherwise needs format
// level 4. Its lists are JSON, which keeps Traits comparable.
type Key struct {
	Columns   string `json:"columns"`             // their IDs
	Status    uint32 `json:"status,omitempty"`    // the column that can withdraw a result
	Withdrawn string `json:"withdrawn,omitempty"` // the values with which it does
	Reach     int    `json:"reach"`               // how many periods before and after its own a load looks at
}

// Limits of a key.
const (
	MaxKeyColumns = 8
	DefaultReach  = 3
	MaxReach      = 10_000
	ReachAll      = -1
)

// HasKey reports whether the table names its key. t may be nil.
func (t *Table) HasKey() bool { return t != nil && t.Key.Columns != "" }

// ColumnIDs returns Columns.
func (k Key) ColumnIDs() (ids []uint32) {
	decodeTrait(k.Columns, &ids)
	return ids
}

// SetColumnIDs sets Columns.
func (k *Key) SetColumnIDs(ids []uint32) {
	text, _ := json.Marshal(ids) // cannot fail for numbers
	k.Columns = string(text)
}

// WithdrawnValues returns Withdrawn.
func (k Key) WithdrawnValues() (values []string) {
	decodeTrait(k.Withdrawn, &values)
	return values
}

// SetWithdrawn sets Status and Withdrawn.
func (k *Key) SetWithdrawn(status uint32, values []string) {
	text, _ := json.Marshal(values) // cannot fail for strings
	k.Status, k.Withdrawn = status, string(text)
}

// UsedIDs returns the key's columns, followed by its status if it has one.
func (k Key) UsedIDs() []uint32 {
	if k.Status == 0 {
		return k.ColumnIDs()
	}
	return append(k.ColumnIDs(), k.Status)
}

// FollowRetype replaces the ID of a column.
func (k *Key) FollowRetype(from, to uint32) {
	ids := k.ColumnIDs()
	if i := slices.Index(ids, from); i >= 0 {
		ids[i] = to
		k.SetColumnIDs(ids)
	}
	if k.Status == from {
		k.Status = to
	}
}

// KeyOrdinals returns the positions of the key's columns.
func (t *Table) KeyOrdinals() (ordinals []int) {
	for _, id := range t.Key.ColumnIDs() {
		ordinals = append(ordinals, t.ColumnByID(id))
	}
	return ordinals
}

// KeyNames returns the names of the key's columns.
func (t *Table) KeyNames() (names []string) {
	for _, at := range t.KeyOrdinals() {
		names = append(names, t.Columns[at].Name)
	}
	return names
}

func (t *Table) validateKey() error {
	if t.Key == (Key{}) {
		return nil
	}
	bad := func(format string, args ...any) *errs.Error {
		return errs.New(errs.Meaning, "bad-key", format, args...)
	}

	if n := len(t.Key.ColumnIDs()); n == 0 || n > MaxKeyColumns {
		return bad("a key has 1 to %d columns", MaxKeyColumns)
	}
	if reach := t.Key.Reach; reach != ReachAll && (reach < DefaultReach || reach > MaxReach) {
		return bad("the reach of a key is %d to %d periods, or all", DefaultReach, MaxReach)
	}
	used := t.Key.UsedIDs()
	for i, id := range used {
		at := t.ColumnByID(id)
		if at < 0 {
			return bad("table %q needs the columns of its key and its withdrawing status", t.Name).
				WithHint("run ALTER TABLE ... DROP PRIMARY KEY or UNSET WITHDRAWN first")
		}
		c := t.Columns[at]
		if slices.Index(used, id) != i {
			return bad("column %q is named twice in the key and its withdrawing status", c.Name)
		}
		if c.Type.Kind == Double || c.Type.Kind == JSON {
			return bad("column %q of type %s cannot identify or withdraw a result", c.Name, c.Type).
				WithHint("retype it to VARCHAR")
		}
	}
	return nil
}
