package retype

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Plan changes the type of one column.
type Plan struct {
	// Counts covers the deliveries examined so far.
	Counts Counts
	// Choice is that for the delivery that was examined last, since each sender has its own notation.
	Choice Choice
	// AllowCodes lets 01067 become the number 1067.
	AllowCodes bool
	// Segments have the rows that Examine and Patch read; see catalog.Snapshot.RowsOf.
	Segments []schema.Segment
	// FirstID is the least ID of a new column.
	FirstID uint32

	rows stored.Rows
	old  *schema.Table
	to   schema.Type

	conversion *convert.Plan
	zone       *time.Location // in which a date is a midnight
	chunk      csvscan.Chunk
	chunkTexts int64 // its cells that come from the text companion

	column, comparator, text int // ordinals in old; a missing companion is -1
}

// Counts classifies the non-NULL cells.
type Counts struct {
	Values       int64 `json:"values"`       // converted to the new type
	Comparators  int64 `json:"comparators"`  // values with a comparison sign
	Texts        int64 `json:"kept_as_text"` // now NULL, with the cell in the text companion
	EarlierTexts int64 `json:"-"`            // the cells that were in the text companion before
}

// Add adds other counts.
func (c *Counts) Add(o Counts) {
	c.Values += o.Values
	c.Comparators += o.Comparators
	c.Texts += o.Texts
	c.EarlierTexts += o.EarlierTexts
}

// NewPlan checks that a column can change its type.
func NewPlan(store stored.Scanner, table *schema.Table, column int, to schema.Type) (*Plan, error) {
	c := table.Columns[column]
	if slices.ContainsFunc(table.PartitionBy, func(t schema.Transform) bool { return t.Column == c.ID }) {
		return nil, errs.New(errs.Conflict, "partition-change",
			"table %q is partitioned by %q, whose type cannot change", table.Name, c.Name).
			WithHint("copy the rows with CREATE TABLE ... AS SELECT")
	}

	p := &Plan{rows: stored.Rows{Store: store}, old: table, to: to, column: column}
	names := p.outputNames()
	p.comparator, p.text = table.Column(names[1]), table.Column(names[2])
	for _, i := range []int{p.comparator, p.text} {
		if i >= 0 && table.Columns[i].Type != schema.TypeVarchar {
			return nil, errs.New(errs.Conflict, "duplicate-column",
				"column %q has the name of a companion of %q, but is not VARCHAR", table.Columns[i].Name, c.Name).
				WithHint("rename it first")
		}
	}

	return p, nil
}

// outputNames names the columns of a converted batch.
func (p *Plan) outputNames() []string {
	name := p.old.Columns[p.column].Name
	return []string{name, schema.ComparatorRole.Name(name), schema.TextRole.Name(name)}
}

func (p *Plan) hasCompanions() bool { return p.to.IsNumeric() || p.to.IsTemporal() }

// Examine decides how to read a delivery's cells, and fails if one of them would be lost or rounded. It returns the
// form and its warnings.
func (p *Plan) Examine(ctx context.Context, delivery schema.ID, n Notation) (convert.Form, []string, error) {
	r, err := p.choose(ctx, delivery, p.begin(n))
	if err != nil {
		return convert.Form{}, nil, err
	}
	if r.rejects > 0 {
		return convert.Form{}, nil, p.refusal(delivery, r.reason)
	}

	p.conversion, p.Choice = r.plan, Choice{Candidate: r.candidate}
	if p.hasCompanions() {
		p.Choice.Form = r.plan.Forms[0]
	}
	p.Counts.Add(r.counts)
	return r.form, r.warnings, nil
}

func (p *Plan) tryConversion(ctx context.Context, r *reading) error {
	converter := convert.NewConverter(r.plan, nil, nil)
	return p.eachChunk(ctx, func(ch *csvscan.Chunk) {
		out := converter.Convert(ch, nil)
		if r.rejects == 0 && len(out.Rejects) > 0 {
			r.reason = out.Rejects[0].Reason
		}
		r.rejects += int64(len(out.Rejects))

		accepted := out.Records - int64(len(out.Rejects))
		r.counts.Values += accepted - out.Nulls[0]
		if p.hasCompanions() {
			r.counts.Comparators += accepted - out.Nulls[1]
			r.counts.Texts += accepted - out.Nulls[2]
			r.counts.EarlierTexts += p.chunkTexts
		}
	})
}

func (p *Plan) refusal(delivery schema.ID, why convert.Reason) error {
	reason, hint := why.String(), "choose a wider type, declare the notation, or UPDATE those rows first"
	if slices.ContainsFunc(p.Segments, func(s schema.Segment) bool { return s.IsShelved() }) {
		hint = "choose a wider type, or declare the notation; a key also keeps superseded, updated and deleted rows, " +
			"which go only when their delivery is reverted"
	}
	if why == convert.IsCode {
		reason, hint = "has a leading zero or plus sign, which a number would lose", "force=1 accepts that loss"
	}
	return errs.New(errs.Meaning, "retype-lossy",
		"column %q cannot become %s, so nothing was changed: a cell of delivery %s %s",
		p.old.Columns[p.column].Name, p.to, delivery, reason).WithHint("%s", hint)
}

// Table returns the new definition, once all deliveries are examined. The column and its companions get new IDs,
// because retired rows in compacted segments keep the old type under the old ones.
func (p *Plan) Table() *schema.Table {
	def := *p.old
	def.Columns, def.SortBy = slices.Clone(def.Columns), slices.Clone(def.SortBy)
	def.NextColumn = max(def.NextColumn, p.FirstID)
	replace := func(i int, name string, typ schema.Type) {
		c := schema.Column{ID: def.NextColumn, Name: name, Type: typ}
		def.NextColumn++
		if i < 0 {
			def.Columns = append(def.Columns, c)
			return
		}
		if k := slices.Index(def.SortBy, def.Columns[i].ID); k >= 0 {
			def.SortBy[k] = c.ID
		}
		switch def.Columns[i].ID {
		case def.Subject.Column:
			def.Subject.Column = c.ID
		case def.Subject.SourceColumn:
			def.Subject.SourceColumn = c.ID
		}
		def.Key.FollowRetype(def.Columns[i].ID, c.ID)
		def.NoteRetype(def.Columns[i].ID, c.ID)
		c.Default = def.Columns[i].Default
		def.Columns[i] = c
	}

	names := p.outputNames()
	replace(p.column, names[0], p.to)
	if !p.hasCompanions() { // their content has moved back into the column
		def.Columns = slices.DeleteFunc(def.Columns, func(c schema.Column) bool {
			return strings.EqualFold(c.Name, names[1]) || strings.EqualFold(c.Name, names[2])
		})
		return &def
	}
	if p.comparator >= 0 || p.Counts.Comparators > 0 {
		replace(p.comparator, names[1], schema.TypeVarchar)
	}
	if p.text >= 0 || p.Counts.Texts > 0 {
		replace(p.text, names[2], schema.TypeVarchar)
	}
	return &def
}
