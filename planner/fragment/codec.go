package fragment

import (
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/wire"
)

// Append appends the encoding of f to dst.
func Append(dst []byte, f *Fragment) ([]byte, error) {
	return encode(dst, func(c *codec) { c.wireTask(f) })
}

// Decode decodes a fragment that occupies all of b.
func Decode(b []byte) (*Fragment, error) {
	f := &Fragment{}
	if err := decode(b, func(c *codec) { c.wireTask(f) }); err != nil {
		return nil, err
	}
	return f, nil
}

func encode(dst []byte, body func(*codec)) ([]byte, error) {
	c := &codec{w: wire.NewWriter(dst), version: newestVersion}
	c.wireHeader()
	body(c)
	return c.w.Output(), c.w.End()
}

func decode(b []byte, body func(*codec)) error {
	c := &codec{w: wire.NewReader(b)}
	c.wireHeader()
	body(c)

	if err := c.w.End(); errs.Is(err, errs.Unavailable) { // see wireZoneArchive
		return err
	} else if err != nil {
		// Corrupt even for an unknown function: coordinators of every release retry that on another node.
		return errs.New(errs.Corrupt, "bad-fragment", "malformed fragment: %s", err.Error())
	}
	return nil
}

func (c *codec) wireHeader() {
	first := byte(magic)
	wire.Byte(c.w, &first)
	wire.Byte(c.w, &c.version)

	switch {
	case first != magic:
		c.w.Failf("bad magic byte %#x", first)
	case c.version < oldestVersion || c.version > newestVersion:
		c.w.Failf("its version is %d, this node reads %d to %d", c.version, oldestVersion, newestVersion)
	}
}

func (c *codec) wireTask(f *Fragment) {
	c.wireFragment(f)
	c.wireZoneArchive()
}

func (c *codec) wireFragment(f *Fragment) {
	c.w.Raw(f.Query[:])
	wire.Bounded(c.w, &f.Stage, maxStages)
	wire.Uvarint(c.w, &f.CatalogIndex)
	c.w.String(&f.Zone)
	c.namesZone = expr.IsNamedZone(f.Zone)
	wire.Varint(c.w, &f.MemoryLimit)
	kind := f.Output.Kind
	if f.Output.Grouped {
		kind = groupedHash
	}
	if wire.Enum(c.w, &kind, groupedHash, "distribution"); c.w.Reading() {
		f.Output.Kind, f.Output.Grouped = min(kind, Hash), kind == groupedHash
	}
	c.wireOrdinals(&f.Output.Keys)

	c.w.Raw(f.Output.ID[:])
	wire.Bounded(c.w, &f.Output.Parts, MaxParts)
	for i := range wire.Slice(c.w, &f.Buffers, 20, maxBufferRefs) {
		c.wireBufferRef(&f.Buffers[i])
	}
	if c.version >= sourceVersion {
		c.w.Bool(&f.BySource)
		c.w.Bool(&f.Output.ByNumber)
	}
	if c.version >= disabledVersion {
		c.w.String(&f.Disabled)
	}
	c.wireNode(&f.Root)
}

func (c *codec) wireBufferRef(ref *BufferRef) {
	wire.Bounded(c.w, &ref.Stage, maxStages)
	c.w.String(&ref.Node)
	c.w.Raw(ref.ID[:])
	wire.Bounded(c.w, &ref.First, MaxParts)
	wire.Bounded(c.w, &ref.End, MaxParts)
	if c.w.Reading() && ref.First > ref.End {
		c.w.Failf("invalid partition range %d to %d", ref.First, ref.End)
	}
}
