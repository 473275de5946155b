package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/subject"
)

// listedNode computes IsListed for a constant set without a call for each row. It runs on every row that a reader of a
// protected table scans.
type listedNode struct{ *rowNode }

func (n listedNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	identifiers, sources, err := evalBoth(n.args[0], n.args[1], b, rows)
	if err != nil {
		return nil, err
	}
	members, err := n.args[2].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if identifiers.Enc == batch.Numbered || identifiers.Enc == batch.UUIDs {
		identifiers = identifiers.Flatten()
	}
	varies := identifiers.Enc == batch.Flat || identifiers.Enc == batch.Dict
	if !varies || members.Enc != batch.Const || b.Len == 0 || members.IsNull(0) {
		return n.evalWith(b, rows, identifiers, sources, members)
	}

	set, out, in := subject.Set(members.Bytes(0)), n.buf.reset(n.typ, b.Len), bindCell(identifiers)
	clear(out.I)
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}
	for _, i := range rows {
		if !in.move(int(i)) {
			continue
		}
		identifier := subject.Canonical(in.vec.Data[in.vec.Off[in.k]:in.vec.Off[in.k+1]])
		if set.Has(nil, identifier) && (sources.IsNull(int(i)) || set.Has(sources.Bytes(int(i)), identifier)) {
			out.I[i] = 1
		}
	}
	return out, nil
}
