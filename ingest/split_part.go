package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// part is one delivery of a split upload.
type part struct {
	Part
	survey     *survey
	groups     []int                    // indexes into survey.groups; nil for the whole file
	err        error                    // why it cannot be loaded
	export     string                   // the period of the rolling export that it is a month of
	months     []string                 // all those of that export
	heldFor    string                   // why that export is held
	mayReplace func(period string) bool // the sender has said so

	after     []check.Rehearsed   // the parts that were rehearsed before it
	compared  *receipt.Comparison // of a rolling export's month, before all were held
	rehearsed *check.Rehearsed    // set by its rehearsal
}

// undatedName ends the name of the part whose rows have no date.
const undatedName = "undated"

// divide decides between one delivery for the whole file and one per period.
func (s *splitting) divide(sv *survey, alone bool) []*part {
	whole := &part{survey: sv, err: sv.err, Part: Part{
		Names: []string{sv.name}, Member: sv.Member, Sheet: sv.Sheet, DateColumn: sv.column, DateColumns: sv.candidates,
	}}
	if sv.ld != nil && sv.ld.evidence != nil {
		whole.Records = sv.ld.evidence.Counts.Lines()
	}
	whole.Period, whole.From = s.periodOfWhole(sv, alone)
	switch {
	case whole.Period != "" || sv.err != nil:
		return []*part{whole}
	case sv.groups == nil && s.rolling:
		whole.err = errs.New(errs.Meaning, "no-period", "no row of the export %s has a date", sv.name).
			WithHint("give its month with period=, or declare how dates are written with date_format=")
		return []*part{whole}
	case sv.groups == nil:
		whole.err = errs.New(errs.Meaning, "no-period", "neither the name of %s nor a date in it tells its period",
			sv.name).WithHint("give it with periods=%s, or declare how dates are written with date_format=",
			naming.ShellQuote(sv.name+":PERIOD"))
		return []*part{whole}
	}

	var parts []*part
	for i, g := range sv.groups {
		if g.records == 0 {
			continue
		}
		name := sv.name + "#" + cmp.Or(g.period, undatedName)
		p := &part{Part: whole.Part, survey: sv, groups: []int{i}}
		p.Names, p.Records, p.Period, p.From = []string{name}, g.records, g.period, "dates"
		if period, given := s.opts.Periods[name]; given {
			p.Period, p.From, p.LeftOut = period, "sender", period == ""
		}
		if p.Period == "" && !p.LeftOut && s.rolling {
			p.Period = s.undatedPeriod(sv)
		}
		if p.Period == "" && !p.LeftOut {
			p.From = ""
			p.err = errs.New(errs.Meaning, "no-period", "%s of %s %s no date in column %q",
				plural.Count(g.records, "row"), sv.name, plural.Pick(g.records, "has", "have"), sv.column).
				WithHint("add them to a period with periods=%s, or choose another column with split_column=",
					naming.ShellQuote(name+":PERIOD"))
		}

		same := slices.IndexFunc(parts, func(other *part) bool { return p.Period != "" && other.Period == p.Period })
		if same < 0 {
			parts = append(parts, p)
			continue
		}
		joined := parts[same]
		joined.Names, joined.groups = append(joined.Names, name), append(joined.groups, i)
		joined.Records, joined.From = joined.Records+g.records, "sender"
	}

	for _, p := range parts {
		for _, i := range p.groups {
			if sv.groups[i].part = p.groups[0]; p.LeftOut {
				sv.groups[i].part = -1
			}
		}
	}
	return parts
}

// periodOfWhole returns the one period of a file, or "" if its rows must be divided. A name decides unless the rows are
// spread over many periods. A day in the name, or a folder that several files share, may tell when they were exported,
// and counts only if the rows have no dates.
func (s *splitting) periodOfWhole(sv *survey, alone bool) (period, from string) {
	if period, given := s.opts.Periods[sv.name]; given {
		return period, "sender"
	}
	if s.rolling && sv.groups == nil {
		return s.undatedPeriod(sv), "sender"
	}
	if s.opts.Column != "" || s.rolling {
		return "", ""
	}

	unit := s.opts.Unit
	named, found := naming.FindPeriod(path.Base(sv.name), unit)
	certain := found && named.Unit() == unit
	if !certain {
		if wider, ok := naming.FindPeriod(path.Join(s.req.FileName, sv.Member, sv.Sheet), unit); ok {
			named, found, certain = wider, true, alone && wider.Unit() == unit
		}
	}
	if found {
		period, from = calendar.Containing(named.First(), unit).String(), "name"
	}
	if sv.groups == nil {
		return period, from
	}

	// A year-to-date file is named after its last month, so the name does not speak for rows of other periods.
	switch largest, dated := sv.largestGroup(); {
	case certain && slots.IsTolerated(dated-largest.records, dated):
		return period, from
	case slots.IsTolerated(dated-largest.records+sv.groups[0].records, dated) || len(sv.groups) == 2:
		return largest.period, "dates"
	}
	return "", ""
}

// runPart loads a part from the spool of its survey.
func (ld *load) runPart(ctx context.Context) (*Receipt, error) {
	p, snap := ld.req.part, ld.snapshot()
	surveyed := p.survey.ld
	ld.spool, ld.evidence, ld.input, ld.options = surveyed.spool, surveyed.evidence, surveyed.input, surveyed.options
	ld.header, ld.headings, ld.notes = surveyed.header, surveyed.headings, surveyed.notes
	ld.memory, ld.wide = surveyed.memory, surveyed.wide
	ld.sha = ld.digest()

	table, exists := snap.Table(ld.req.Table)
	ld.resolveSlot(snap, table)
	if exists {
		ld.recognizeWholeFile(ctx, snap, table)
		if err := lifecycle.CheckKept(snap, table, ld.req.Period); err != nil {
			return nil, err
		}
	}
	if err := ld.writer.CheckQuota(ld.quota(), 1); err != nil {
		return nil, err
	}
	return ld.commitSpool(ctx)
}

// isCut reports whether the load takes only some records of its file.
func (r *Request) isCut() bool { return r.part != nil && r.part.groups != nil }

// digest identifies the content, once the body has been read. That of a cut covers only its own records, so a month
// that has not changed is a duplicate when the file is sent again with more months.
func (ld *load) digest() schema.Digest {
	if !ld.req.isCut() || ld.req.isRolling() {
		return ld.body.Digest()
	}

	return ld.digestOfGroups(ld.req.part.groups)
}

func (ld *load) digestOfGroups(groups []int) schema.Digest {
	sum := sha256.New()
	fmt.Fprintf(sum, "cut of %q\n", ld.headings)
	for _, i := range groups {
		sum.Write(ld.req.part.survey.groups[i].sum.Sum(nil))
	}
	return schema.Digest(sum.Sum(nil))
}

// digestAsCut returns the digest that an undivided part would have as a cut, or nil unless all its records are dated in
// one period.
func (ld *load) digestAsCut() *schema.Digest {
	p := ld.req.part
	if p == nil || p.groups != nil || len(p.survey.groups) != 2 || p.survey.groups[0].records > 0 {
		return nil
	}
	return new(ld.digestOfGroups([]int{1}))
}

// recognizeWholeFile gives a cut the digest of the delivery that had the same records as a file of their own. That is
// January, when the year-to-date file comes again in February.
func (ld *load) recognizeWholeFile(ctx context.Context, snap *catalog.Snapshot, table *schema.Table) {
	slot := snap.Slot(table.ID, ld.req.Source, ld.req.Period)
	if !ld.req.isCut() || len(slot) == 0 || slot[0].SHA256 == ld.sha {
		return
	}

	// Without the receipt, the period counts as having other rows, and is kept.
	if r, err := ld.writer.Receipts().Read(ctx, slot[0]); err == nil && r.AsCut != nil && *r.AsCut == ld.sha {
		ld.sha = slot[0].SHA256
	}
}

// describeCut adds to a receipt how its rows were chosen.
func (p *part) describeCut(r *Receipt) {
	sv := p.survey
	r.Cut = &receipt.Cut{Column: sv.column, Records: sv.ld.evidence.Counts.Lines(), SHA256: sv.ld.sha}

	var guessed int64
	for _, i := range p.groups {
		guessed += sv.groups[i].guessed
	}
	if guessed > 0 {
		r.Warn("%s no readable date, and %s kept with the period of the row above",
			plural.Count(guessed, "rejected row")+plural.Pick(guessed, " has", " have"),
			plural.Pick(guessed, "is", "are"))
	}
}

// checkPart refuses what a load with an explicit period would only warn of, because here nobody has named the period.
func (c *conversion) checkPart(snap *catalog.Snapshot) error {
	req, table := c.ld.req, c.target.Table
	p := req.part
	if in := c.reader.Counts.Lines(); in != p.Records {
		return errs.New(errs.Internal, "not-conserved", "BUG: the part has %d records, %d were read", p.Records, in)
	}

	existing, held := c.otherFiles(c.liveInPeriod(snap)), c.otherFiles(c.heldInPeriod(snap))
	if len(existing) == 0 {
		existing = held
	}
	if p.ExistingRows, p.HeldFiles = nil, len(held); len(existing) > 0 {
		p.ExistingRows = new(stored.AcceptedRows(existing))
	}
	if req.Force || req.isRolling() {
		return nil
	}

	twice := slots.CheckOverlap(snap, table.ID, req.slot())
	for _, d := range snap.WithBytes(table.ID, p.survey.ld.sha) {
		// If the file was sent as January before, replacing January comes first; a rehearsal has not done that.
		replaced := req.replaces() && p.mayReplace(d.Period) && (req.Rehearse || d.Period == req.Period)
		if req.isCut() && d.Removed == 0 && d.Rows > 0 && d.Source == req.Source && !replaced {
			twice = fmt.Sprintf("the whole file is loaded already as period %q (delivery %s)", d.Period, d.ID)
		}
	}
	if twice != "" {
		return errs.New(errs.Conflict, "period-overlap", "%s; nothing was loaded", twice).
			WithHint("revert that delivery first, or name its period in replace=; force=1 loads both")
	}
	return nil
}
