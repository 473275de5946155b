package catalog

import (
	"cmp"
	"encoding/base64"
	"slices"

	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// SegmentList is segments on their way to another node or into a record of a job.
type SegmentList []schema.Segment

func (l *SegmentList) wire(w *wire.Codec) {
	packed.WireSegments(w, (*[]schema.Segment)(l), 0, schema.ID{})
	for _, seg := range *l {
		for i := range seg.Parts {
			renamed := !seg.Parts[i].Stored.IsZero()
			if w.Bool(&renamed); renamed {
				w.Raw(seg.Parts[i].Stored[:])
			}
		}
	}
}

// MarshalText implements encoding.TextMarshaler.
func (l SegmentList) MarshalText() ([]byte, error) {
	w := wire.NewWriter(nil)
	l.wire(w)
	return base64.StdEncoding.AppendEncode(nil, w.Output()), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *SegmentList) UnmarshalText(text []byte) error {
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	r := wire.NewStringReader(string(data))
	l.wire(r)
	return cmp.Or(err, r.End())
}

// ListSegments returns segments with only the bounds that the catalog would keep of them.
func ListSegments(t *schema.Table, segments []schema.Segment) SegmentList {
	list := slices.Clone(segments)
	for i := range list {
		list[i].Bounds = packed.PruningBounds(t, list[i].Bounds)
	}
	return list
}

// TableText is a definition on its way to another node.
type TableText struct{ Def *schema.Table }

// MarshalText implements encoding.TextMarshaler.
func (t TableText) MarshalText() ([]byte, error) {
	w := wire.NewWriter(nil)
	packed.WireTable(w, t.Def)
	return base64.StdEncoding.AppendEncode(nil, w.Output()), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *TableText) UnmarshalText(text []byte) error {
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	r := wire.NewStringReader(string(data))
	t.Def = new(schema.Table)
	packed.WireTable(r, t.Def)
	return cmp.Or(err, r.End())
}

// MarshalText implements encoding.TextMarshaler.
func (b Basis) MarshalText() ([]byte, error) {
	w := wire.NewWriter(nil)
	b.wire(w)
	return base64.StdEncoding.AppendEncode(nil, w.Output()), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Basis) UnmarshalText(text []byte) error {
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	r := wire.NewStringReader(string(data))
	b.wire(r)
	return cmp.Or(err, r.End())
}
