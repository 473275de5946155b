package renumber

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Patient is a canonical identifier with the source of its row. The identifier is empty if the row names nobody.
type Patient struct{ Source, Identifier string }

// Finder follows some patients through one table. It is not safe for concurrent use.
type Finder struct {
	// Read is stored.Rows.Read.
	Read  func(context.Context, *schema.Table, []uint32, []schema.Segment, func(*batch.Batch)) error
	Snap  *catalog.Snapshot
	Table *schema.Table // it must have a subject

	Wanted func(Patient) bool
	// Identifiers has the numbers of all wanted patients, or is nil if they are not known. It saves reading rows.
	Identifiers []string

	Catalog Catalog // has the records of UPDATEs
	Secret  string  // of HashLabel; may be empty

	followsMixUps bool // see mix_up.go
	hasher        *hasher
	hashes        map[numberHash]bool // see wantedHashes
}

// Cell returns the canonical text of an identifier or a source, which is valid until the vector changes.
func Cell(v *batch.Vector, row int) []byte {
	switch {
	case v.IsNull(row):
		return nil
	case v.Type.Class() == schema.ClassBytes:
		return subject.Canonical(v.Bytes(row))
	}
	return subject.PlainNumber(v.Value(row).AppendText(nil))
}

// PatientColumns returns the IDs of the columns that PatientAt reads: the subject, its companion for text, the column
// of sources and _source. An ID is repeated in place of a column that the table lacks.
func PatientColumns(t *schema.Table) []uint32 {
	text := t.Subject.Column
	if at := t.Companion(t.ColumnByID(text), schema.TextRole); at >= 0 {
		text = t.Columns[at].ID
	}
	return []uint32{t.Subject.Column, text, t.Subject.SourceID(), schema.VirtualSourceID}
}

// PatientAt returns the patient of a row, given the vectors of PatientColumns.
func PatientAt(columns []*batch.Vector, row int) Patient {
	return patientAfter(Patient{}, columns, row)
}

// patientAfter is PatientAt. It reuses the strings of the previous row's patient, which are often the same.
func patientAfter(previous Patient, columns []*batch.Vector, row int) Patient {
	either := func(first, second *batch.Vector, previous string) string {
		if first.IsNull(row) {
			first = second
		}
		isText := first.Type.Class() == schema.ClassBytes && !first.IsNull(row)
		if isText && string(first.Bytes(row)) == previous { // a source nearly always is, so spare it Cell
			return previous
		}
		if cell := Cell(first, row); string(cell) != previous {
			return string(cell)
		}
		return previous
	}
	return Patient{
		Identifier: either(columns[0], columns[1], previous.Identifier),
		Source:     either(columns[2], columns[3], previous.Source),
	}
}

// row is what a Finder knows of a stored row.
type row struct {
	Patient
	delivery *catalog.Delivery // nil in Locate
	shelf    schema.Shelf
	writer   schema.ID // the delivery that wrote its segment
	position int64
	key      string // the cells of the table's key other than the subject

	// These are set if the whole row was read.
	cells   []uint64 // a hash for each column; 0 for the columns of the patient
	content uint64   // of all cells
	blank   bool     // only the key and the patient have values
}

// definitionOf returns the table as it was while a delivery was live, since a retype leaves retired rows as they are.
func (f *Finder) definitionOf(d *catalog.Delivery) *schema.Table {
	if d.Removed == 0 {
		return f.Table
	}
	if past, err := f.Snap.At(max(d.Removed-1, f.Snap.Horizon())); err == nil {
		if then, ok := past.TableByID(f.Table.ID); ok && then.WithSubjectOf(f.Table).HasSubject() {
			return then.WithSubjectOf(f.Table)
		}
	}
	return f.Table
}

// keyIn returns the columns that today's key has in a definition, except the subject. It is nil if one is missing.
func (f *Finder) keyIn(t *schema.Table) (key []schema.Column) {
	for _, ordinal := range f.Table.KeyOrdinals() {
		c := f.Table.Columns[ordinal]
		at := t.ColumnByID(c.ID)
		if at < 0 {
			at = t.Column(c.Name)
		}
		if at < 0 {
			return nil
		}
		if c.ID != f.Table.Subject.Column {
			c.ID = t.Columns[at].ID
			key = append(key, c)
		}
	}
	return key
}

func (f *Finder) keyHasSubject() bool {
	return slices.Contains(f.Table.Key.ColumnIDs(), f.Table.Subject.Column)
}

// eachRow visits the rows of some segments under a definition, if their patient passes a test, which may be nil. It
// skips a segment that is lost for good, which nobody else can read either.
func (f *Finder) eachRow(
	ctx context.Context, t *schema.Table, segments []schema.Segment, whole bool, only func(Patient) bool,
	visit func(row),
) error {
	patient, key := PatientColumns(t), f.keyIn(t)
	ids := append(slices.Clone(patient), schema.RowPositionID)
	inKey := map[uint32]bool{}
	for _, c := range key {
		inKey[c.ID] = true
	}
	for _, c := range t.Columns {
		if whole || inKey[c.ID] {
			ids = append(ids, c.ID)
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)

	for _, seg := range segments {
		shelf := seg.Shelf()
		err := f.readAs(ctx, t, ids, seg, func(b *batch.Batch) {
			who := vectorsOf(b, ids, patient)
			var p Patient
			var byID map[uint32]*batch.Vector // most batches have no row that passes
			for i := range b.Len {
				if p = patientAfter(p, who, i); only != nil && !only(p) {
					continue
				}
				if byID == nil {
					byID = map[uint32]*batch.Vector{}
					for at, id := range ids {
						byID[id] = b.Cols[at].Flatten()
					}
				}

				r := row{Patient: p, shelf: shelf, writer: seg.Delivery, key: keyAt(key, byID, i)}
				r.position = byID[schema.RowPositionID].Int64(i)
				if whole {
					r.hashCells(t, patient, inKey, byID, i)
				}
				visit(r)
			}
		})
		if err != nil && !loss.Confirmed(err) {
			return fmt.Errorf("follow the patients of segment %s: %w", seg.ID, err)
		}
	}
	return nil
}

// vectorsOf picks some columns from a batch that has the columns with the given IDs.
func vectorsOf(b *batch.Batch, ids, picked []uint32) (vectors []*batch.Vector) {
	for _, id := range picked {
		vectors = append(vectors, b.Cols[slices.Index(ids, id)])
	}
	return vectors
}

// keySeparator stands between the cells of a key.
const keySeparator = "\x00"

// keyAt spells a key as text, which outlasts a retype. Like package supersede, it ignores padding.
func keyAt(key []schema.Column, byID map[uint32]*batch.Vector, i int) string {
	var cell, all [64]byte // most keys need no other memory
	text := all[:0]
	for at, c := range key {
		v := byID[c.ID]
		if v.IsNull(i) {
			return ""
		}
		if at > 0 {
			text = append(text, keySeparator...)
		}
		trimmed := bytes.Trim(v.Value(i).AppendText(cell[:0]), " ")
		if strings.HasSuffix(c.Collation, "_ci") {
			trimmed = bytes.ToLower(trimmed)
		}
		text = append(text, trimmed...)
	}
	return string(text)
}

func (r *row) hashCells(
	t *schema.Table, patient []uint32, inKey map[uint32]bool, byID map[uint32]*batch.Vector, i int,
) {
	r.cells = make([]uint64, len(t.Columns))
	r.blank = true
	var text []byte
	for at, c := range t.Columns {
		if v := byID[c.ID]; !v.IsNull(i) && !slices.Contains(patient, c.ID) {
			text = v.Value(i).AppendText(text[:0])
			r.cells[at] = xxh3.HashSeed(text, uint64(c.ID))
			r.content += r.cells[at] // a sum stays the same when an empty column is added
			r.blank = r.blank && inKey[c.ID]
		}
	}
}

// eachRowOf is eachRow for the segments of some deliveries, on all shelves.
func (f *Finder) eachRowOf(
	ctx context.Context, deliveries []*catalog.Delivery, whole bool, only func(Patient) bool, visit func(row),
) error {
	for _, d := range deliveries {
		err := f.eachRow(ctx, f.definitionOf(d), f.Snap.RowsOf(d.ID), whole, only, func(r row) {
			r.delivery = d
			visit(r)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// identityOf is equal for two segments of deliveries that have the same stored rows.
func identityOf(s schema.Segment) (id [2]schema.ID) {
	for _, p := range s.Parts {
		if p.Live {
			id = [2]schema.ID{s.ID, p.StoredID()}
		}
	}
	return id
}

// currentOnlyIn returns the segments with rows that count, unless other segments have the same stored rows.
func currentOnlyIn(segments, others []schema.Segment) []schema.Segment {
	shared := map[[2]schema.ID]bool{}
	for _, s := range others {
		shared[identityOf(s)] = true
	}
	return slices.DeleteFunc(slices.Clone(segments), func(s schema.Segment) bool {
		return s.IsShelved() || shared[identityOf(s)]
	})
}
