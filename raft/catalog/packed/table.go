package packed

import (
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// The flags byte of a table. Bit 0 dates from format version 1, views from version 6, traits from version 9, and the
// rest from version 2.
const (
	tableInferred      = 1 << 0
	columnsPolicyShift = 1      // two bits
	widenPolicyShift   = 3      // two bits
	tableAttached      = 1 << 5 // an attachment follows
	tableView          = 1 << 6 // a query follows
	tableTraits        = 1 << 7 // traits follow
)

// WireTable codes a table definition. Decoded strings are copies, because definitions outlive their commands.
func WireTable(w *wire.Codec, t *schema.Table) {
	wire.Uvarint(w, &t.ID)
	w.OwnedString(&t.Name)
	wire.Uvarint(w, &t.Version)

	for i := range wire.Slice(w, &t.Columns, 3, wire.NoLimit) {
		wireColumn(w, &t.Columns[i])
	}
	for i := range wire.Slice(w, &t.PartitionBy, 3, wire.NoLimit) {
		p := &t.PartitionBy[i]
		wire.Byte(w, &p.Kind)
		wire.Uvarint(w, &p.Column)
		wire.Uvarint(w, &p.Buckets)
	}
	for i := range wire.Slice(w, &t.SortBy, 1, wire.NoLimit) {
		wire.Uvarint(w, &t.SortBy[i])
	}
	w.OwnedString((*string)(&t.Codec))
	wire.Uvarint(w, &t.NextColumn)

	flags := wireTableFlags(w, t)
	if flags&tableAttached != 0 {
		w.OwnedString(&t.Attached.Location)
		w.OwnedString(&t.Attached.Format)
		if !t.IsAttached() {
			w.Failf("attached table has no location")
		}
	}
	if flags&tableView != 0 {
		if w.Reading() {
			t.View = new(schema.View)
		}
		w.OwnedString(&t.View.Query)
		wire.List(w, &t.View.Names, 1, wire.NoLimit, w.OwnedString)
	}

	if flags&tableTraits != 0 {
		wireTraits(w, t)
	}
}

// allTraits is the stored form of those of a table and its columns.
type allTraits struct {
	schema.Traits
	Columns map[int]schema.ColumnTraits `json:"columns,omitempty"` // by ordinal
}

func hasTraits(t *schema.Table) bool {
	return t.Traits != schema.Traits{} || slices.ContainsFunc(t.Columns, schema.Column.HasTraits)
}

func encodeTraits(t *schema.Table) string {
	all := allTraits{t.Traits, map[int]schema.ColumnTraits{}}
	for i, c := range t.Columns {
		if c.HasTraits() {
			all.Columns[i] = c.ColumnTraits
		}
	}
	text, _ := json.Marshal(all) // strings and booleans cannot fail
	return string(text)
}

// wireTraits accepts only the text that it would write, and thus no trait that it does not know.
func wireTraits(w *wire.Codec, t *schema.Table) {
	text := encodeTraits(t)
	if w.String(&text); !w.Reading() {
		return
	}

	var all allTraits
	err := json.Unmarshal([]byte(text), &all)
	t.Traits = all.Traits
	for i := range t.Columns {
		t.Columns[i].ColumnTraits = all.Columns[i]
	}
	if err != nil || encodeTraits(t) != text || !hasTraits(t) {
		w.Failf("unknown table traits %.200q", text)
	}
}

func wireColumn(w *wire.Codec, c *schema.Column) {
	var null bool
	wire.Uvarint(w, &c.ID)
	w.OwnedString(&c.Name)
	wireType(w, &c.Type, &null)
	if null {
		w.Failf("column type is marked NULL")
	}
}

func wireTableFlags(w *wire.Codec, t *schema.Table) byte {
	flags := byte(t.Policy.Columns)<<columnsPolicyShift | byte(t.Policy.Widen)<<widenPolicyShift
	if t.Inferred {
		flags |= tableInferred
	}
	if t.IsAttached() {
		flags |= tableAttached
	}
	if t.IsView() {
		flags |= tableView
	}
	if hasTraits(t) {
		flags |= tableTraits
	}

	wire.Byte(w, &flags)
	if w.Reading() {
		t.Inferred = flags&tableInferred != 0
		t.Policy.Columns = schema.ColumnsPolicy(flags >> columnsPolicyShift & 3)
		t.Policy.Widen = schema.WidenPolicy(flags >> widenPolicyShift & 3)
		if t.Policy.Widen > schema.WidenNo {
			w.Failf("unknown table flags %#x", flags)
		}
	}
	return flags
}
