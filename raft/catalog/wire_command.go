package catalog

import (
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/wire"
)

func (c *PutTable) wire(w *wire.Codec) {
	packed.WireTable(w, &c.Table)
	wire.Uvarint(w, &c.Expect)
	wire.Varint(w, &c.At)
	c.Settings.wire(w)
}

func (c *DropTable) wire(w *wire.Codec) {
	w.String(&c.Name)
	wire.Uvarint(w, &c.Expect)
	wire.Varint(w, &c.At)
}

func (c *CommitDelivery) wire(w *wire.Codec) {
	c.Delivery.wire(w)
	w.Bool(&c.Replace)
	w.Bool(&c.Force)
	wire.Uvarint(w, &c.Expect)
	wire.Varint(w, &c.StartedAt)
	if wire.Optional(w, &c.Table) {
		packed.WireTable(w, c.Table)
	}
	packed.WireSegments(w, &c.Segments, c.Delivery.Table, c.Delivery.ID)
}

func (c *RevertDelivery) wire(w *wire.Codec) {
	w.Raw(c.Delivery[:])
	wire.Varint(w, &c.At)
}

// wire infers the presence of member details from the length. Decode then checks it against the version.
func (c *PutMember) wire(w *wire.Codec) {
	c.Member.wire(w)
	if c.Member.detailed() || w.Reading() && w.Remaining() > 0 {
		c.Member.wireDetails(w)
	}
}

func (c *RemoveMember) wire(w *wire.Codec) { w.String(&c.ID) }

func (c *PurgeExpired) wire(w *wire.Codec) {
	wire.Varint(w, &c.Now)
	wire.Uvarint(w, &c.Limit)
}

func (c *SetRetention) wire(w *wire.Codec) { wire.Varint(w, &c.Micros) }

// wire infers the presence of Expect from the length. Decode then checks it against the version.
func (c *PutDocument) wire(w *wire.Codec) {
	c.Document.wire(w)
	wire.Varint(w, &c.At)
	if w.Reading() && w.Remaining() > 0 {
		c.Expect = new(string)
	}
	if c.Expect != nil {
		w.String(c.Expect)
	}
}

func (c *Compact) wire(w *wire.Codec) {
	w.Raw(c.ID[:])
	wire.Uvarint(w, &c.Table)
	packed.WireValues(w, &c.Partition)
	wireColumnsAndFiles(w, &c.ColumnBytes, &c.Files)
	wireIDs(w, &c.Inputs)
	wire.Varint(w, &c.StartedAt)
	wire.Varint(w, &c.At)
	packed.WireSegments(w, &c.Segments, c.Table, c.ID)
}

func (c *HoldDelivery) wire(w *wire.Codec) {
	c.Commit.wire(w)
	w.String(&c.Reason)
	wire.Varint(w, &c.At)
}

func (c *DecideDelivery) wire(w *wire.Codec) {
	w.Raw(c.Delivery[:])
	w.Flags(&c.Approve, &c.Replace)
	w.String(&c.Reason)
	w.String(&c.By)
	wire.Varint(w, &c.At)
}

func (c *SetReplicas) wire(w *wire.Codec) {
	wire.Uvarint(w, &c.N)
	if uint64(c.N)>>32 != 0 {
		w.Failf("%d does not fit in 32 bits", c.N)
	}
}

func (c *SetIdentity) wire(w *wire.Codec) {
	w.Raw(c.Catalog[:])
	w.String(&c.Mirror)
}

func (c *ChangeRows) wire(w *wire.Codec) {
	c.Change.wire(w)
	wire.Uvarint(w, &c.Expect)
	wire.Varint(w, &c.StartedAt)
	wireRewrites(w, &c.Rewrites, c.Change.Table)
}

func wireRewrites(w *wire.Codec, rewrites *[]Rewrite, table uint32) {
	const minRewriteBytes = 16 + 16 + 5
	for i := range wire.Slice(w, rewrites, minRewriteBytes, wire.NoLimit) {
		r := &(*rewrites)[i]
		w.Raw(r.Original[:])
		w.Raw(r.ID[:])
		wire.Varint(w, &r.Deleted)
		wireColumnsAndFiles(w, &r.ColumnBytes, &r.Files)
		w.Count(0, 1, 0) // a list of replaced deliveries that must be empty
		packed.WireSegments(w, &r.Segments, table, r.ID)
	}
}

func (c *Change) wire(w *wire.Codec) {
	index := int64(c.Index) // stored signed
	w.Raw(c.ID[:])
	wire.Uvarint(w, &c.Table)
	w.String(&c.Kind)
	w.String(&c.Statement)
	w.String(&c.By)
	wire.Varint(w, &c.At)
	wire.Varint(w, &c.Rows)
	wire.Varint(w, &c.Deliveries)
	wire.Varint(w, &index)
	wire.Varint(w, &c.Reverted)
	if w.Reading() {
		c.Index = uint64(index)
	}
}

func (d *Document) wire(w *wire.Codec) {
	w.OwnedString(&d.Kind)
	wire.Uvarint(w, &d.Table)
	w.OwnedString(&d.Name)
	w.OwnedString(&d.Body)
}

func (m *Member) wire(w *wire.Codec) {
	w.String(&m.ID)
	w.String(&m.Address)
	w.String(&m.Role)
}

// wireDetails codes the fields added in version 5. They are present only if at least one is set.
func (m *Member) wireDetails(w *wire.Codec) {
	w.String(&m.HTTP)
	w.String(&m.Zone)
	wire.Uvarint(w, &m.Weight)
	w.String(&m.State)
	if !m.detailed() {
		w.Failf("member %q has empty details", m.ID)
	}
}
