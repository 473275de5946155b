package lakeview

import (
	"encoding/binary"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/iceberg"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// signedType replaces unsigned types, which Iceberg lacks.
func signedType(t schema.Type) schema.Type {
	switch t.Kind {
	case schema.Uint8, schema.Uint16:
		return schema.TypeInt32
	case schema.Uint32:
		return schema.TypeInt64
	case schema.Uint64:
		return schema.DecimalType(20, 0)
	}
	return t
}

func icebergType(t schema.Type) iceberg.Type {
	switch t = signedType(t); t.Kind {
	case schema.Boolean:
		return "boolean"
	case schema.Int8, schema.Int16, schema.Int32:
		return "int"
	case schema.Int64:
		return "long"
	case schema.Decimal:
		return iceberg.Type(fmt.Sprintf("decimal(%d, %d)", t.Precision, t.Scale))
	case schema.Double:
		return "double"
	case schema.Date:
		return "date"
	case schema.Timestamp:
		return "timestamptz"
	}
	return "string"
}

func fieldsOf(def *schema.Table) []iceberg.Field {
	fields := make([]iceberg.Field, len(def.Columns))
	for i, c := range def.Columns {
		fields[i] = iceberg.Field{ID: int(c.ID), Name: c.Name, Type: icebergType(c.Type)}
	}
	return append(fields, iceberg.Field{ID: segment.DeliveryFieldID, Name: schema.VirtualDelivery, Type: "string"})
}

// promotes reports whether files that are readable under one schema are readable under another. A dropped column counts
// as unreadable, because ClickHouse rejects a file with a column that its manifest's schema lacks.
func promotes(from, to []iceberg.Field) bool {
	types := make(map[int]iceberg.Type, len(to))
	for _, f := range to {
		types[f.ID] = f.Type
	}
	return !slices.ContainsFunc(from, func(f iceberg.Field) bool { return !f.Type.PromotesTo(types[f.ID]) })
}

// isReadable reports whether engines can read the stored columns of a segment as those of def.
func isReadable(stored []schema.Column, def *schema.Table) bool {
	return !slices.ContainsFunc(stored, func(c schema.Column) bool {
		i := def.ColumnByID(c.ID)
		if i < 0 {
			return c.ID != schema.VirtualDeliveryID
		}
		return c.Type.IsUnsigned() || !icebergType(c.Type).PromotesTo(icebergType(def.Columns[i].Type))
	})
}

// addBounds records the bounds of partition columns and text columns. Other columns can still change their type, and
// some engines decode the bounds of an old snapshot with the newest schema.
func addBounds(f *iceberg.File, def *schema.Table, s *schema.Segment) {
	bounds := slices.Clone(s.Bounds)
	for i, p := range def.PartitionBy {
		if _, ok := s.Bound(p.Column); !ok && p.Kind == schema.Identity {
			bounds = append(bounds, schema.Bound{Column: p.Column, Min: s.Partition[i], Max: s.Partition[i]})
		}
	}

	for _, b := range bounds {
		fixed := b.Min.Type.IsText() ||
			slices.ContainsFunc(def.PartitionBy, func(p schema.Transform) bool { return p.Column == b.Column })
		lower, upper := encodeBound(b.Min), encodeBound(b.Max)
		if !fixed || def.ColumnByID(b.Column) < 0 || len(lower) == 0 || len(upper) == 0 {
			continue
		}
		f.LowerBounds = append(f.LowerBounds, iceberg.Bound{Field: int(b.Column), Value: lower})
		f.UpperBounds = append(f.UpperBounds, iceberg.Bound{Field: int(b.Column), Value: upper})
	}
}

// encodeBound returns nil for a value that is not used for pruning.
func encodeBound(v schema.Value) []byte {
	if v.Null {
		return nil
	}
	switch icebergType(v.Type) {
	case "int", "date":
		return binary.LittleEndian.AppendUint32(nil, uint32(v.I))
	case "long", "timestamptz":
		return binary.LittleEndian.AppendUint64(nil, uint64(v.I))
	case "string":
		if utf8.ValidString(v.S) {
			return []byte(v.S)
		}
	}
	return nil
}
