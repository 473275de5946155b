package respell

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// spellings has identifiers by the patient that they name, whatever their server. Any other identifier is listed under
// itself.
type spellings map[string][]string

func (s spellings) has(identifier string) bool {
	key, _ := keyOf(identifier)
	return slices.Contains(s[key], identifier)
}

func keyOf(identifier string) (key string, isReference bool) {
	if r, ok := fhir.Parse(identifier); ok {
		return r.Patient, true
	}
	return identifier, strings.HasPrefix(identifier, "#")
}

// known is what the platform already has of the patients in a file.
type known struct {
	inFile                 map[string]bool // by keyOf
	stored, hidden, listed spellings       // hidden is for lists of row policies and releases, listed for all

	// These describe all stored rows that were read.
	servers     map[string]bool // "" stands for relative references
	versions    bool
	otherSource bool // has rows in the table, whose patients' numbers are shared
}

func (k *known) add(to spellings, identifier string) {
	if key, _ := keyOf(identifier); k.inFile[key] && !slices.Contains(to[key], identifier) {
		to[key] = append(to[key], identifier)
	}
}

// readKnown reads the lists, the source's rows in every table of patients, and other sources' rows in the file's table
// if their numbers are shared.
func (l *Load) readKnown(ctx context.Context) (*known, error) {
	k := &known{
		inFile: map[string]bool{}, servers: map[string]bool{},
		stored: spellings{}, hidden: spellings{}, listed: spellings{},
	}
	for sent := range l.Subjects.References {
		if key, ok := keyOf(canonical(sent)); ok {
			k.inFile[key] = true
		}
	}
	for _, p := range l.Subjects.Patients {
		for _, id := range p.Identifiers {
			if key, _ := keyOf(canonical(id.Value)); len(p.Identifiers) > 1 { // otherwise there is no choice
				k.inFile[key] = true
			}
		}
	}
	if len(k.inFile) == 0 {
		return k, nil
	}

	hasNumbers := len(l.Subjects.Patients) > 0
	for _, t := range l.Lists.Snap.Tables() {
		column := t.ColumnByID(t.Subject.Column)
		if l.isTarget(t) && t.Column(l.Subjects.Column) >= 0 {
			column = t.Column(l.Subjects.Column)
		}
		isOriginal := !t.IsAttached() && !t.FromProtected || l.isTarget(t)
		if column < 0 || !isOriginal {
			continue
		}
		if mayHoldReferences := t.Columns[column].Type.Class() == schema.ClassBytes; mayHoldReferences || hasNumbers {
			if err := l.readStored(ctx, t, t.Columns[column].ID, k); err != nil {
				return nil, fmt.Errorf("read the patients of table %q: %w", t.Name, err)
			}
		}
	}

	source := l.Source
	if l.sharesNumbers() {
		source = ""
	}
	return k, l.Lists.EachListed(ctx, source, func(identifier string, hidesByPolicy bool) {
		k.add(k.listed, identifier)
		if hidesByPolicy {
			k.add(k.hidden, identifier)
		}
	})
}

func (l *Load) readStored(ctx context.Context, t *schema.Table, column uint32, k *known) error {
	everySource := l.isTarget(t) && l.sharesNumbers()
	var segments []schema.Segment
	for stored := range l.Lists.Snap.Segments(t.ID) {
		seg := *stored
		seg.Parts = slices.Clone(seg.Parts)
		for i, p := range seg.Parts {
			seg.Parts[i].Live = p.Live && (everySource || p.Source == l.Source)
			k.otherSource = k.otherSource || seg.Parts[i].Live && p.Source != l.Source
		}
		if seg.LiveRows() > 0 {
			segments = append(segments, seg)
		}
	}

	var previous string
	observe := func(b *batch.Batch) {
		for row := range b.Len {
			cell := renumber.Cell(b.Cols[0], row)
			if string(cell) == previous {
				continue
			}
			previous = string(cell)
			k.add(k.stored, previous)
			if r, ok := fhir.Parse(previous); ok {
				k.servers[r.Server] = true
				k.versions = k.versions || r.Version != ""
			}
		}
	}
	err := l.Lists.Read(ctx, t, []uint32{column}, segments, observe)
	if !loss.Confirmed(err) {
		return err
	}

	// This file may be what replaces a lost segment, so read the others without it.
	for _, seg := range segments {
		err := l.Lists.Read(ctx, t, []uint32{column}, []schema.Segment{seg}, observe)
		if err != nil && !loss.Confirmed(err) {
			return err
		}
	}
	return nil
}
