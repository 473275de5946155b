package catalog

import (
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// wire codes a delivery as commands carry it. The state uses the denser wireRecord.
func (d *Delivery) wire(w *wire.Codec) {
	superseded, extended := !d.Superseded.IsZero(), d.hasExtension()
	w.Raw(d.ID[:])
	wire.Uvarint(w, &d.Table)
	w.String(&d.Source)
	w.String(&d.Period)
	w.Flags(&d.Named, &d.Append, &d.Purged, &superseded, &extended)
	w.Raw(d.SHA256[:])
	w.Raw(d.Options[:])

	wire.Varint(w, &d.BytesIn)
	wire.Varint(w, &d.RecordsIn)
	wire.Varint(w, &d.Accepted)
	wire.Varint(w, &d.Rejected)
	wire.Varint(w, &d.Blank)
	wire.Varint(w, &d.Header)

	wireColumnsAndFiles(w, &d.ColumnBytes, &d.Files)
	wireIDs(w, &d.Replaced)
	wire.Varint(w, &d.Segments)
	wire.Varint(w, &d.Rows)
	wire.Varint(w, &d.Bytes)
	wire.Varint(w, &d.LoadedAt)
	wire.Uvarint(w, &d.Added)
	wire.Uvarint(w, &d.Removed)

	if superseded {
		wireNonZeroID(w, &d.Superseded, "successor")
	}
	if extended {
		d.wireExtension(w)
	}
	if d.Compaction || !d.Changed.IsZero() {
		w.Failf("a command's delivery cannot be a compaction or a rewrite")
	}
}

// hasExtension reports whether d uses fields added after format version 1.
func (d *Delivery) hasExtension() bool {
	return !d.Ledger.IsZero() || !d.Amends.IsZero() || d.Compaction || !d.Changed.IsZero() || d.isScreened() ||
		d.Upkeep != Upkeep{}
}

func (d *Delivery) isScreened() bool { return d.Screened != 0 || d.Excluded != 0 }

// wireExtension codes those fields, in commands and records alike. It must follow BytesIn.
func (d *Delivery) wireExtension(w *wire.Codec) {
	hasLedger := !d.Ledger.IsZero()
	amends := !d.Amends.IsZero()
	changed := !d.Changed.IsZero()
	screened := d.isScreened()
	kept := d.Upkeep != Upkeep{}
	wide := hasLedger && d.WideLines != 0
	w.Flags(&hasLedger, &amends, &d.Compaction, &changed, &screened, &kept, &wide)

	if hasLedger {
		d.Ledger.wire(w, d.BytesIn)
	}
	if wide {
		if wire.Varint(w, &d.WideLines); d.WideLines == 0 || !hasLedger {
			w.Failf("a wide file without lines")
		}
	}
	if amends {
		wireNonZeroID(w, &d.Amends, "amended delivery")
	}
	if changed {
		wireNonZeroID(w, &d.Changed, "change")
		wire.Varint(w, &d.Deleted)
	}
	if screened {
		wire.Uvarint(w, &d.Screened)
		wire.Varint(w, &d.Excluded)
	}
	if kept {
		rolling := d.Export != ""
		w.Flags(&d.Lends, &d.Borrows, &d.Unsettled, &d.Shelves, &d.Moved, &rolling, &d.Reinstates)
		if rolling {
			if w.String(&d.Export); d.Export == "" {
				w.Failf("an export without a period")
			}
		}
		wire.Uvarint(w, &d.Patched)
		wire.Uvarint(w, &d.ErasedAt)
	}
	if kept && !changed {
		wire.Varint(w, &d.Deleted)
	}
	if !d.hasExtension() || screened != d.isScreened() || kept != (d.Upkeep != Upkeep{}) {
		w.Failf("empty delivery extension")
	}
}

// wire stores the two large counts as differences that are normally zero.
func (l *Ledger) wire(w *wire.Codec, bytesIn int64) {
	growth := l.Text - bytesIn
	unaccounted := l.Text - l.Accepted - l.Rejected - l.Skipped
	wire.Varint(w, &growth)
	wire.Varint(w, &unaccounted)
	wire.Varint(w, &l.Rejected)
	wire.Varint(w, &l.Skipped)
	wire.Varint(w, &l.Preamble)
	wire.Varint(w, &l.Trailer)

	if w.Reading() {
		l.Text = bytesIn + growth
		l.Accepted = l.Text - unaccounted - l.Rejected - l.Skipped
	}
	if l.IsZero() {
		w.Failf("empty ledger")
	}
}

// minFileBytes is a digest and one byte each for the name and the size.
const minFileBytes = 32 + 2

func wireColumnsAndFiles(w *wire.Codec, columns *[]ColumnBytes, files *[]File) {
	for i := range wire.Slice(w, columns, 2, wire.NoLimit) {
		c := &(*columns)[i]
		wire.Uvarint(w, &c.Column)
		wire.Varint(w, &c.Bytes)
	}
	for i := range wire.Slice(w, files, minFileBytes, wire.NoLimit) {
		f := &(*files)[i]
		w.String(&f.Name)
		wire.Varint(w, &f.Bytes)
		w.Raw(f.SHA256[:])
	}
}

func wireIDs(w *wire.Codec, ids *[]schema.ID) {
	for i := range wire.ReuseSlice(w, ids, len(schema.ID{}), wire.NoLimit) {
		w.Raw((*ids)[i][:])
	}
}

func wireNonZeroID(w *wire.Codec, id *schema.ID, name string) {
	w.Raw(id[:])
	if id.IsZero() {
		w.Failf("the ID of the %s is zero", name)
	}
}
