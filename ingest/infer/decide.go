package infer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/schema"
)

// Prior is what is known of a source about a column.
type Prior struct {
	Form    convert.Form
	Signed  bool // it had negative values
	Untyped bool // it was text for lack of values

	Unconfirmed bool // see convert.Target
	Small       int64
}

// History describes the values of a table that are live or that a revert could restore.
type History interface {
	// Empty reports whether the table has no such values.
	Empty() bool
	// Hidden reports whether the sender may not read all of them.
	Hidden() bool
	// WholeDigits returns the maximum number of integer digits in a numeric column. It may be expensive.
	WholeDigits(column int) int
	// Untyped reports whether a column is text only because it has never held a value.
	Untyped(column int) bool
	// InPolicy reports whether the SQL of a row policy reads a column.
	InPolicy(column string) bool
	// Priors returns what the source's previous delivery showed, by column name.
	Priors() map[string]Prior
}

// typing assigns types and forms to the columns of a definition whose fields are matched.
type typing struct {
	def       *schema.Table
	existing  int     // the columns from here on are new
	history   History // nil for a new table
	evidence  *Evidence
	textTypes bool
}

// targets describes the destination of each field.
func (y *typing) targets(t *Target) []convert.Target {
	targets := y.evidence.targets(schema.TypeVarchar) // ignored fields count as text
	availability := t.availability(y.def)
	var priors map[string]Prior
	if y.history != nil {
		priors = y.history.Priors()
	}

	for i, field := range t.Fields {
		if field < 0 {
			continue
		}
		c := y.def.Columns[i]
		stated, _ := y.evidence.file.StatedType(field)
		targets[field] = convert.Target{
			Name: c.Name, Prior: priors[c.Name].Form, Signed: priors[c.Name].Signed, Numeric: stated.IsNumeric(),
			Guarded: !y.evidence.file.Dialect.KeepOddCells, Excerpt: y.evidence.file.Corrections,
			Comparator: availability(c.Name, schema.ComparatorRole), Text: availability(c.Name, schema.TextRole),
			Point: y.evidence.file.DeclaredPoint(field), Unconfirmed: priors[c.Name].Unconfirmed,
			Small: priors[c.Name].Small, Limits: y.evidence.file.HoldsLimits(field),
			Open: y.def.Inferred && y.widenable(c) && c.Type == schema.TypeVarchar && !isCompanion(y.def, c),
		}
		if i < y.existing && !y.retypable(c) {
			targets[field].Type, targets[field].Declared = c.Type, !y.def.Inferred
		}
	}
	return targets
}

func (y *typing) widenable(c schema.Column) bool {
	if c.Type.IsInteger() && y.history != nil && y.history.InPolicy(c.Name) {
		return false // as 12.0, patient 12 could slip through a policy that compares text
	}
	partitions := slices.ContainsFunc(y.def.PartitionBy, func(p schema.Transform) bool { return p.Column == c.ID })
	return y.def.EffectivePolicy().Widen == schema.WidenYes && !partitions
}

// retypable reports whether a column's type was inferred from rows that no longer exist. A sender that may not
// read every row must not learn that.
func (y *typing) retypable(c schema.Column) bool {
	return y.def.Inferred && c.Type != schema.TypeVarchar && y.widenable(c) && !y.history.Hidden() && y.history.Empty()
}

func (y *typing) apply(t *Target) error {
	file := y.evidence.file
	if _, err := file.FieldFormats(); err != nil && !file.Corrections {
		return err
	}

	targets := y.targets(t)
	decisions := y.evidence.inference.Decide(targets)
	if y.reopenUntyped(t, targets, decisions) {
		decisions = y.evidence.inference.Decide(targets)
	}
	t.Partial = slices.ContainsFunc(decisions, func(d convert.Decision) bool { return d.Partial })
	t.Forms = make([]convert.Form, len(t.Fields))
	t.Proven = map[string]convert.Form{}
	t.evidence = make([][]dialect.Evidence, len(t.Fields))

	for i, field := range t.Fields {
		column := &y.def.Columns[i]
		if field < 0 || y.textTypes && column.Type == schema.TypeVarchar {
			continue
		}
		d := &decisions[field]
		switch {
		case i >= y.existing:
			y.evidence.applySchema(field, d)
			column.Type = d.Type
		case column.Type == schema.TypeVarchar && targets[field].Type == schema.Type{}:
			y.takeFirstType(t, column, field, d)
		case column.Type == schema.TypeVarchar:
			y.adviseRetype(t, column, d)
		default:
			if y.retypable(*column) && d.Values > 0 {
				y.evidence.applySchema(field, d)
			}
			y.widen(t, i, d)
		}

		var warnings []string
		t.Forms[i] = d.Form
		t.evidence[i], warnings = Explain(column.Name, d)
		t.Warnings = append(t.Warnings, warnings...)
		for _, n := range d.Notes {
			t.Weigh(n.Weight, describeNote(column.Name, n))
			if n.Finding != "" {
				t.Classify(n.Finding, describeNote(column.Name, n))
			}
		}
		t.Proven[column.Name] = d.Proven
		if d.Thousands != nil && d.Form.Thousands != 0 && !d.Thousands.OfCounts {
			t.Unconfirmed = append(t.Unconfirmed, UnconfirmedMark{d.Thousands, column.Name})
		}
		if d.Places > int(column.Type.Scale) && y.widenable(*column) {
			t.NeedsRounding = true
		}
		if d.Question != nil {
			t.Questions = append(t.Questions, Question{d.Question, column.Name, targets[field].Type == schema.Type{}})
		}
	}
	for i, c := range y.def.Columns {
		base, role := y.def.Base(c)
		t.Forms[i].Signs = t.Fields[i] >= 0 && base >= 0 && role == schema.ComparatorRole
	}
	t.addCompanions(y.def)
	return nil
}

// Explain renders the notes of a decision as evidence, and the important ones as warnings too.
func Explain(column string, d *convert.Decision) (evidence []dialect.Evidence, warnings []string) {
	for _, n := range d.Notes {
		e := dialect.Evidence{
			What:       n.What,
			Value:      n.Value,
			Confidence: 1,
			Line:       n.Line,
			Why:        describeNote(column, n),
		}
		if n.Assumed {
			e.Confidence = 0.8
		}

		if n.Warn {
			warnings = append(warnings, e.Why)
		}
		e.Why = strings.TrimSuffix(e.Why, fmt.Sprintf(" (line %d)", n.Line)) // Evidence has a field for it
		evidence = append(evidence, e)
	}
	return evidence, warnings
}

func describeNote(column string, n convert.Note) string {
	return fmt.Sprintf("column %q %s", column, n.Why)
}
