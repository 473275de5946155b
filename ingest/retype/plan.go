package retype

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Plan changes the type of one column, as of one catalog snapshot.
type Plan struct {
	// Counts covers the deliveries examined so far.
	Counts Counts
	// AllowCodes lets 01067 become the number 1067.
	AllowCodes bool

	store    Scanner
	old      *schema.Table
	to       schema.Type
	segments map[schema.ID][]schema.Segment
	plans    map[schema.ID]*convert.Plan // per delivery, since each sender has its own notation
	chunk    csvscan.Chunk

	column, comparator, text int // ordinals in old; a missing companion is -1
}

// Counts classifies the non-NULL cells.
type Counts struct {
	Values      int64 `json:"values"`       // converted to the new type
	Comparators int64 `json:"comparators"`  // values with a comparison sign
	Texts       int64 `json:"kept_as_text"` // now NULL, with the cell in the text companion
}

// NewPlan checks that a column can change its type.
func NewPlan(store Scanner, snap *catalog.Snapshot, table *schema.Table, column int, to schema.Type) (*Plan, error) {
	c := table.Columns[column]
	if slices.ContainsFunc(table.PartitionBy, func(t schema.Transform) bool { return t.Column == c.ID }) {
		return nil, errs.New(errs.Conflict, "partition-change",
			"table %q is partitioned by %q, whose type cannot change", table.Name, c.Name).
			WithHint("copy the rows with CREATE TABLE ... AS SELECT")
	}

	p := &Plan{store: store, old: table, to: to, column: column, plans: map[schema.ID]*convert.Plan{}}
	names := p.outputNames()
	p.comparator, p.text = table.Column(names[1]), table.Column(names[2])
	for _, i := range []int{p.comparator, p.text} {
		if i >= 0 && table.Columns[i].Type != schema.TypeVarchar {
			return nil, errs.New(errs.Conflict, "duplicate-column",
				"column %q has the name of a companion of %q, but is not VARCHAR", table.Columns[i].Name, c.Name).
				WithHint("rename it first")
		}
	}
	p.segments = segmentsByDelivery(snap, table.ID)
	return p, nil
}

// outputNames names the columns of a converted batch.
func (p *Plan) outputNames() []string {
	name := p.old.Columns[p.column].Name
	return []string{name, name + string(convert.ComparatorRole), name + string(convert.TextRole)}
}

func (p *Plan) hasCompanions() bool { return p.to.IsNumeric() || p.to.IsTemporal() }

// Examine decides how to read a delivery's cells, and fails if one of them would be lost or rounded. prior is the
// notation of the delivery's other columns. Examine returns the form and its warnings.
func (p *Plan) Examine(
	ctx context.Context, delivery schema.ID, rules convert.Rules, prior convert.Form,
) (form convert.Form, warnings []string, err error) {
	old := p.old.Columns[p.column]
	if old.Type.IsNumeric() { // rendered by this package, not by the sender
		rules.Point, rules.Thousands, rules.NoThousands = '.', 0, true
	}
	if old.Type.IsTemporal() {
		rules.Zone, prior = nil, convert.Form{}
	}

	plan := &convert.Plan{Rules: rules, Width: 1, Types: []schema.Type{p.to}, Fields: []int{0}}
	if p.hasCompanions() {
		if form, warnings, err = p.decide(ctx, delivery, rules, prior); err != nil {
			return form, nil, err
		}
		plan.Types = append(plan.Types, schema.TypeVarchar, schema.TypeVarchar)
		plan.Fields = append(plan.Fields, -1, -1)
		plan.Forms = []convert.Form{form, {}, {}}
		plan.Companions = []convert.Companion{
			{Column: 1, Role: convert.ComparatorRole}, {Column: 2, Role: convert.TextRole},
		}
	}
	p.plans[delivery] = plan
	return form, warnings, p.tryConversion(ctx, delivery)
}

func (p *Plan) decide(
	ctx context.Context, delivery schema.ID, rules convert.Rules, prior convert.Form,
) (form convert.Form, warnings []string, err error) {
	inference := convert.NewInference(rules, 1)
	err = p.eachChunk(ctx, delivery, func(ch *csvscan.Chunk) error {
		inference.Observe(ch)
		return nil
	})
	if err != nil {
		return form, nil, err
	}

	name := p.old.Columns[p.column].Name
	target := convert.Target{
		Name:       name,
		Type:       p.to,
		Declared:   true,
		Prior:      prior,
		Comparator: convert.Present,
		Text:       convert.Present,
	}
	decision := inference.Decide([]convert.Target{target}, 0)[0]
	for _, note := range decision.Notes {
		if note.Assumed {
			warnings = append(warnings, fmt.Sprintf("delivery %s: %s=%s is assumed; the column's cells do not prove it",
				delivery, note.What, note.Value))
		}
	}

	form = decision.Form
	form.NullWords = false // retain them as text, so that retyping back restores them
	form.RejectCodes = !p.AllowCodes
	return form, warnings, nil
}

func (p *Plan) tryConversion(ctx context.Context, delivery schema.ID) error {
	converter := convert.NewConverter(p.plans[delivery], nil, nil)
	return p.eachChunk(ctx, delivery, func(ch *csvscan.Chunk) error {
		r := converter.Convert(ch, nil)
		if len(r.Rejects) > 0 {
			return p.refusal(delivery, r.Rejects[0].Reason)
		}
		p.Counts.Values += r.Records - r.Nulls[0]
		if p.hasCompanions() {
			p.Counts.Comparators += r.Records - r.Nulls[1]
			p.Counts.Texts += r.Records - r.Nulls[2]
		}
		return nil
	})
}

func (p *Plan) refusal(delivery schema.ID, why convert.Reason) error {
	reason, hint := why.String(), "choose a wider type, declare the notation, or UPDATE those rows first"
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
