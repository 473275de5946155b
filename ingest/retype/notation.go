package retype

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Notation is what is known about how one delivery writes the column.
type Notation struct {
	Requested convert.Rules // the options of the retype, with the zone that applies to the delivery
	Declared  convert.Form  // the options of its load
	Prior     convert.Form  // what its other columns or its source's previous delivery proved
	Stored    schema.Type   // if not text, the values were stored in this type and have lost the sender's spelling
}

// reading is one way to read a delivery, and its outcome.
type reading struct {
	candidate int               // see Choice
	question  *convert.Question // set if the cells leave the notation open

	plan     *convert.Plan
	form     convert.Form // with the notation of the rules
	warnings []string
	counts   Counts
	rejects  int64
	reason   convert.Reason // of the first reject
}

// understood counts the cells that are in the reading's notation, even if the type is too narrow for them.
func (r *reading) understood() int64 {
	if !r.form.KeepText { // no notation was found
		return r.counts.Values
	}
	return r.counts.Values + r.rejects
}

// choose finds the notation of a delivery. What its sender declared comes first, then what it proves, then the request,
// which is the same for all senders. A notation is passed over if a later one reads at least twice as many cells: the
// load's date_format may have been meant for another column.
func (p *Plan) choose(ctx context.Context, delivery schema.ID, n Notation) (*reading, error) {
	var readings []*reading
	var most int64
	candidates := p.candidates(n)
	for i, rules := range candidates {
		r, supported, err := p.decide(ctx, delivery, rules, n.Prior)
		if err != nil {
			return nil, err
		}
		r.candidate = i
		if !supported && i < len(candidates)-1 {
			continue
		}
		if q := r.question; q != nil && !q.ShortYears && len(readings) == 0 {
			return nil, errs.New(errs.Meaning, "mixed-notation", "in delivery %s, the column %s", delivery, q.Why).
				WithHint("add %s or %s", q.Answers[0].Form, q.Answers[1].Form)
		}
		if err := p.tryConversion(ctx, r); err != nil {
			return nil, err
		}
		readings, most = append(readings, r), max(most, r.understood())
		if r.counts.Values > r.counts.Texts+r.rejects { // no other can read twice as many
			break
		}
	}

	i := slices.IndexFunc(readings, func(r *reading) bool { return 2*r.understood() > most })
	if i < 0 {
		return readings[len(readings)-1], nil
	}
	r := readings[i]
	own, requested := p.essence(r.form), p.essence(formOf(n.Requested))
	if n.Stored.IsText() && own != "" && requested != "" && own != requested {
		r.warnings = append(r.warnings, fmt.Sprintf("delivery %s was read with its own notation, %s", delivery, own))
	}
	return r, nil
}

func (p *Plan) candidates(n Notation) (list []convert.Rules) {
	if !p.hasCompanions() || n.Stored.IsNumeric() && p.to.IsNumeric() {
		return []convert.Rules{withNotation(n.Requested, convert.Form{Point: '.'})}
	}
	if n.Stored.IsTemporal() { // what is left as text did not fit the delivery's notation
		return []convert.Rules{n.Requested}
	}
	if p.essence(n.Declared) != "" {
		list = append(list, withNotation(n.Requested, n.Declared))
	}
	if p.essence(formOf(n.Requested)) != "" {
		list = append(list, withNotation(n.Requested, convert.Form{}))
	}
	return append(list, n.Requested)
}

// essence returns the option by which a form decides ambiguous cells of the new type, or "".
func (p *Plan) essence(f convert.Form) string {
	if p.to.IsNumeric() {
		return convert.Form{Point: f.Point}.String()
	}
	return convert.Form{Date: f.Date, Stamp: f.Stamp}.String()
}

func formOf(r convert.Rules) convert.Form {
	return convert.Form{Point: r.Point, Thousands: r.Thousands, Date: r.DateFormat, Stamp: r.TimestampFormat}
}

func withNotation(r convert.Rules, f convert.Form) convert.Rules {
	r.Point, r.Thousands = f.Point, f.Thousands
	r.DateFormat, r.TimestampFormat = f.Date, f.Stamp
	return r
}

// decide infers what the rules leave open. The notation is supported unless it is a mere default.
func (p *Plan) decide(
	ctx context.Context, delivery schema.ID, rules convert.Rules, prior convert.Form,
) (r *reading, supported bool, err error) {
	r = p.newReading(rules)
	if !p.hasCompanions() {
		return r, true, nil
	}

	inference := convert.NewInference(rules, 1)
	if err := p.eachChunk(ctx, func(ch *csvscan.Chunk) { inference.Observe(ch) }); err != nil {
		return nil, false, err
	}

	decision := inference.Decide([]convert.Target{{
		Name:       p.old.Columns[p.column].Name,
		Type:       p.to,
		Declared:   true,
		Prior:      prior,
		Comparator: convert.Present,
		Text:       convert.Present,
	}})[0]
	r.setForm(decision.Form, p.AllowCodes)
	if q := decision.Question; q != nil && !q.ForPeriod {
		r.question = q
	}

	supported = p.essence(formOf(rules)) != ""
	for _, note := range decision.Notes {
		if note.What == "decimal" || note.What == "date_format" {
			supported = supported || !note.Assumed || p.essence(prior) != ""
		}
		if note.What == "decimal" && supported {
			r.form.Point = note.Value[0] // a form leaves the point implicit
		}
		if note.Assumed {
			r.warnings = append(r.warnings, fmt.Sprintf(
				"delivery %s: %s=%s is assumed; the column's cells do not prove it", delivery, note.What, note.Value))
		}
	}
	return r, supported, nil
}

func (r *reading) setForm(form convert.Form, allowCodes bool) {
	form.NullWords = false // retain them as text, so that retyping back restores them
	form.RejectCodes = !allowCodes

	plan := r.plan
	plan.Types = append(plan.Types, schema.TypeVarchar, schema.TypeVarchar)
	plan.Fields = append(plan.Fields, -1, -1)
	plan.Forms = []convert.Form{form, {}, {}}
	plan.Companions = []convert.Companion{{Column: 1, Role: schema.ComparatorRole}, {Column: 2, Role: schema.TextRole}}

	switch isNumber := plan.Types[0].IsNumeric(); {
	case isNumber && form.Point == 0:
		form.Point, form.Thousands = plan.Rules.Point, plan.Rules.Thousands
	case !isNumber && form.Date == nil && form.Stamp == nil:
		form.Date, form.Stamp = plan.Rules.DateFormat, plan.Rules.TimestampFormat
	}
	r.form = form
}

func (p *Plan) newReading(rules convert.Rules) *reading {
	return &reading{plan: &convert.Plan{Rules: rules, Width: 1, Types: []schema.Type{p.to}, Fields: []int{0}}}
}

// Choice is what Examine has decided for a delivery.
type Choice struct {
	Candidate int // which of the Notation's rules apply
	Form      convert.Form
}

// Adopt stands in for Examine on a node that rewrites only a part of the delivery.
func (p *Plan) Adopt(n Notation, c Choice) {
	r := p.newReading(p.candidates(p.begin(n))[c.Candidate])
	if p.hasCompanions() {
		r.setForm(c.Form, p.AllowCodes)
	}
	p.conversion = r.plan
}

func (p *Plan) begin(n Notation) Notation {
	if n.Stored.IsNumeric() { // rendered by this package, not by the sender
		n.Requested.NoThousands = true
	}
	p.zone = cmp.Or(n.Requested.Zone, time.UTC)
	return n
}
