package planner

import (
	"errors"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/correction"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// maxFindings bounds the columns of a wide table that one refusal names.
	maxFindings = 8
	// maxTallied bounds the pairs of test and unit that a refusal chooses from.
	maxTallied = 50_000
)

// Doubts is the cause of an error that accepting its codes would end, for a client with ways out of its own.
type Doubts struct {
	Warnings  []Warning // what the answer would say if it were accepted
	Facts     []string  // the tests and counts behind each of them, or ""
	Corrected string    // a statement that is not refused, or ""
	Assumes   string    // what that takes for granted, such as "leaves the words out", or ""

	accepts  []string // the codes that are accepted already, and those of Warnings
	findings []correction.Finding
}

// Error is empty, because the error that it causes says it all.
func (*Doubts) Error() string { return "" }

func (d *Doubts) add(w Warning, fact string) {
	d.Warnings, d.Facts = append(d.Warnings, w), append(d.Facts, fact)
	if !slices.Contains(d.accepts, w.Code) {
		d.accepts = append(d.accepts, w.Code)
	}
}

// hasEnoughOf reports whether a further doubt could add nothing to the refusal that its reader would want to read.
func (d *Doubts) hasEnoughOf(next doubt.Doubt) bool {
	return len(d.findings) >= maxFindings || slices.ContainsFunc(d.findings, func(f correction.Finding) bool {
		return f.Code == next.Code && (next.Minor || f.Value == next.Figure.Value)
	})
}

// refusal puts the way to accept the answer first, since drivers cut a message off after 512 bytes. A corrected
// statement takes the place of the advice, and ends the message so that it can be copied.
func (d *Doubts) refusal() error {
	var reasons []string
	for i, w := range d.Warnings {
		reason := w.Message
		if d.Corrected != "" {
			reason, _, _ = strings.Cut(reason, "; ")
		}
		if d.Facts[i] != "" {
			reason = d.Facts[i] + ", and " + strings.TrimPrefix(reason, "any ")
		}
		reasons = append(reasons, reason)
	}

	codes := d.Codes()
	e := errs.New(errs.Meaning, "doubtful-answer", "the answer is doubtful (SET assay_accept = '%s' accepts it): %s",
		codes, strings.Join(reasons, "; and ")).
		WithHint("change the query, or begin it with /* assay_accept=%s */", codes)
	e.Cause = d
	if d.Corrected != "" {
		e.Detail, e.Hint = e.Detail+". "+d.Offer(), ""
	}
	return e
}

// Codes returns the list under which the statement would not be refused.
func (d *Doubts) Codes() string { return strings.Join(d.accepts, ",") }

// Offer returns the sentence that ends in the corrected statement.
func (d *Doubts) Offer() string {
	if d.Assumes == "" {
		return "Run this instead: " + d.Corrected
	}
	return "Run this instead (it " + d.Assumes + "): " + d.Corrected
}

// addFinding records a doubt about a figure that holds, with the counts of its rows.
func (s *execution) addFinding(b *bind.Binder, to *Doubts, d doubt.Doubt) {
	f := correction.Finding{Figure: *d.Figure, Code: d.Code}
	message := "results that come through a view with its owner's rights give cause for " + d.Code +
		"; its owner sees the details by running its query"
	if d.Figure.IsAnonymous {
		message = d.Message
	}
	s.env.Steps.Try(func() {
		tree := d.Figure.Tally()
		if tree == nil {
			return
		}
		if message = d.Message; s.teaches() {
			f.IsCompared = f.HasThreshold != nil && f.HasThreshold()
			f.Counts = s.tally(b, tree)
		}
	})
	to.findings = append(to.findings, f)
	to.add(Warning{Code: d.Code, Message: message}, correction.Describe(f))
}

// teaches reports whether somebody will read the details of a refusal.
func (s *execution) teaches() bool { return s.req.Caller == nil && !s.isProposal }

// tally runs a plan of doubt.Tally. A refusal stands without its counts, so errors are dropped.
func (s *execution) tally(b *bind.Binder, tree logical.Node) (counts []correction.Count) {
	probe := s.untraced()
	probe.rollupUse = rollupsForProbes
	plan, err := probe.optimize(b, &logical.Limit{Input: tree, Count: maxTallied})
	if err != nil {
		return nil
	}

	add := func(row []schema.Value) error {
		counts = append(counts, correction.Count{Test: row[0].S, Unit: row[1].S, Rows: row[2].I})
		return nil
	}
	if s.readProbe(plan, func(rows *batch.Batch) error { return bind.EachRow(rows, add) }) != nil {
		return nil
	}
	return counts
}

// withCorrection adds a statement that runs as it stands to the refusal of a doubtful query. Other errors pass.
func (s *execution) withCorrection(err error, q sqlparse.Query) error {
	d, ok := errors.AsType[*Doubts](err)
	isWholeText := s.footprint.Kind == "select" && s.executing == nil && len(s.req.Filters) == 0
	hasRunRounds := s.meter.earlier != Estimate{} // a proposal would repeat the recursion
	if !ok || len(d.findings) == 0 || !s.teaches() || !isWholeText || hasRunRounds || !mayRepeat(s.req.SQL) {
		return err
	}

	for _, p := range correction.Proposals(s.req.SQL, s.options, q, d.findings) {
		if s.wouldAnswer(p.SQL) {
			d.Corrected, d.Assumes = p.SQL, strings.Join(p.Assumptions, "; it ")
			return d.refusal()
		}
	}
	return err
}

// wouldAnswer plans and probes another text in place of the statement's own, without running it.
func (s *execution) wouldAnswer(text string) bool {
	stmt, err := sqlparse.ParseWith(text, s.options)
	q, ok := stmt.(sqlparse.Query)
	if err != nil || !ok {
		return false
	}

	other := s.untraced()
	other.req, other.meter = new(*s.req), new(*s.meter)
	other.req.SQL, other.req.Deferred = text, true // it holds a permit only for its probes
	other.env.Steps, other.warnings, other.isProposal = s.newSteps(), nil, true
	_, err = other.planQuery(q)
	return err == nil
}
