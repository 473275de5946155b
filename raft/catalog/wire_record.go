package catalog

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/wire"
)

// A record is a delivery as stored in its blob. With one segment per delivery, records dominate the catalog's memory,
// so they omit the entry's own fields and abbreviate the common cases.

// recordFlags says which abbreviations a record uses.
type recordFlags struct {
	clean        bool // no rejects or blank lines, and RecordsIn equals Accepted
	denseColumns bool // ColumnBytes is for columns 1, 2, 3, ...
	rowsAccepted bool // Rows equals Accepted
	extended     bool // an extension follows the record
}

// wireRecordPrefix codes the fields that identify a record, which is all that segment iteration needs.
func (d *Delivery) wireRecordPrefix(w *wire.Codec) (f recordFlags) {
	if !w.Reading() {
		f.clean = d.Rejected == 0 && d.Blank == 0 && d.RecordsIn == d.Accepted
		f.denseColumns = hasDenseIDs(d.ColumnBytes)
		f.rowsAccepted = d.Rows == d.Accepted
		f.extended = d.hasExtension()
	}

	w.Raw(d.ID[:])
	w.Flags(&d.Named, &d.Append, &d.Purged, &f.clean, &f.denseColumns, &f.rowsAccepted, &f.extended)
	w.String(&d.Source)
	w.String(&d.Period)
	return f
}

// wireRecord codes a record. *options is the dictionary number of d.Options, or 0 if the digest is stored inline.
func (d *Delivery) wireRecord(w *wire.Codec, options *uint32) {
	flags := d.wireRecordPrefix(w)
	w.Raw(d.SHA256[:])
	wire.Uvarint(w, options)
	if *options == 0 {
		w.Raw(d.Options[:])
	}

	wire.Unsigned64(w, &d.BytesIn)
	wire.Unsigned64(w, &d.Accepted)
	wire.Unsigned64(w, &d.Header)
	if w.Reading() {
		d.RecordsIn, d.Rows = d.Accepted, d.Accepted
	}
	if !flags.clean {
		wire.Unsigned64(w, &d.RecordsIn)
		wire.Unsigned64(w, &d.Rejected)
		wire.Unsigned64(w, &d.Blank)
	}
	if !flags.rowsAccepted {
		wire.Unsigned64(w, &d.Rows)
	}
	wire.Uvarint(w, &d.Segments)
	wire.Unsigned64(w, &d.Bytes)
	wire.Unsigned64(w, &d.LoadedAt)

	for i := range wire.ReuseSlice(w, &d.ColumnBytes, 1, wire.NoLimit) {
		c := &d.ColumnBytes[i]
		if !flags.denseColumns {
			wire.Uvarint(w, &c.Column)
		} else if w.Reading() {
			c.Column = uint32(i) + 1
		}
		wire.Unsigned64(w, &c.Bytes)
	}
	for i := range wire.ReuseSlice(w, &d.Files, minFileBytes, wire.NoLimit) {
		f := &d.Files[i]
		wireFileName(w, &f.Name)
		wire.Unsigned64(w, &f.Bytes)
		w.Raw(f.SHA256[:])
	}
	wireIDs(w, &d.Replaced)
	if flags.extended {
		d.wireExtension(w)
	}
}

// hasDenseIDs reports whether the columns are 1, 2, 3 and so on, as in every table that was never altered.
func hasDenseIDs(columns []ColumnBytes) bool {
	for i, c := range columns {
		if c.Column != uint32(i)+1 {
			return false
		}
	}
	return len(columns) > 0
}

// Encodings of a file name.
const (
	nameText  byte = iota
	nameKnown      // a one-based index into knownNames
	nameHash       // 8 bytes that stand for 16 hex digits and statsSuffix
)

const statsSuffix = ".stats"

// knownNames are the files that most deliveries have. The list is part of the format.
var knownNames = [...]string{"receipt.json", "rejects.ndjson.zst"}

func wireFileName(w *wire.Codec, name *string) {
	var encoding, number byte
	var hash [8]byte
	if !w.Reading() {
		encoding, number, hash = abbreviateName(*name)
	}

	wire.Enum(w, &encoding, nameHash, "file name encoding")
	switch encoding {
	case nameText:
		w.String(name)
	case nameKnown:
		wire.Byte(w, &number)
		if number == 0 || int(number) > len(knownNames) {
			w.Failf("unknown file name %d", number)
		} else if w.Reading() {
			*name = knownNames[number-1]
		}
	case nameHash:
		w.Raw(hash[:])
		if w.Reading() {
			var text [2*len(hash) + len(statsSuffix)]byte
			copy(text[hex.Encode(text[:], hash[:]):], statsSuffix)
			*name = string(text[:])
		}
	}
}

func abbreviateName(name string) (encoding, number byte, hash [8]byte) {
	if i := slices.Index(knownNames[:], name); i >= 0 {
		return nameKnown, byte(i + 1), hash
	}

	digits, ok := strings.CutSuffix(name, statsSuffix)
	if ok && len(digits) == 2*len(hash) && strings.ToLower(digits) == digits {
		if _, err := hex.Decode(hash[:], []byte(digits)); err == nil {
			return nameHash, 0, hash
		}
	}
	return nameText, 0, hash
}
