package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/remedy"
)

// MaxParts bounds the files of a split upload, and the periods that its rows may be dated in.
const MaxParts = 500

// Split is the outcome of an upload that was divided by period.
type Split struct {
	Files      []PartOutcome `json:"files"` // by period
	Loaded     int           `json:"loaded"`
	Held       int           `json:"held"`
	Duplicates int           `json:"duplicates"`
	Failed     int           `json:"failed"`
	NotRead    []string      `json:"not_read,omitempty"` // documents, and sheets with another header

	rehearsed []check.Rehearsed
}

// PartOutcome has a receipt or a problem, unless the sender left the part out.
type PartOutcome struct {
	Name    string       `json:"filename"`
	Part    Part         `json:"part"`
	Receipt *Receipt     `json:"receipt,omitempty"`
	Problem *PartProblem `json:"problem,omitempty"`

	Err error `json:"-"` // the cause of Problem
}

// Part is a file of an upload, or the rows of a file that are dated in one period.
type Part struct {
	Names        []string `json:"names"` // for periods=; several if the sender has joined periods of one file
	Member       string   `json:"member,omitempty"`
	Sheet        string   `json:"sheet,omitempty"`
	Period       string   `json:"period"`
	From         string   `json:"period_from,omitempty"` // name, dates or sender
	DateColumn   string   `json:"date_column,omitempty"`
	DateColumns  []string `json:"date_columns,omitempty"` // the candidates for split_column=
	Records      int64    `json:"records"`
	ExistingRows *int64   `json:"existing_rows,omitempty"` // set if the period has another delivery, live or held
	HeldFiles    int      `json:"held_files,omitempty"`    // that await approval, and that a replacement would reject
	LeftOut      bool     `json:"left_out,omitempty"`
}

// PartProblem says why a part was not loaded.
type PartProblem struct {
	Code   string `json:"code"`
	Detail string `json:"detail"`
	Hint   string `json:"hint,omitempty"`
}

// splitting is one call of LoadSplit.
type splitting struct {
	loader *Loader
	req    Request
	opts   *SplitOptions
	upload io.ReaderAt

	rolling bool
	export  string // the period of a rolling export, if the sender names it

	surveys []*survey
	decoded int64 // bytes of all surveys
	parts   []*part
}

// LoadSplit loads an archive, a workbook or a file as one delivery per period, oldest first. Each is an ordinary load,
// and one failure does not stop the others: the error is then the first one, and comes with the outcome of all. Since
// a part that is loaded already is a duplicate, the same call again completes the rest. A rolling export is
// loaded whole or not at all.
func (l *Loader) LoadSplit(ctx context.Context, req *Request, opts *SplitOptions) (*Split, error) {
	if !l.isRolling(ctx, req) {
		return l.split(ctx, req, opts, false)
	}
	var out *Split
	_, err := l.audited(ctx, req, func() (r *Receipt, err error) {
		r, out, err = l.loadRolling(ctx, req, opts)
		return r, err
	})
	return out, err
}

func (l *Loader) split(ctx context.Context, req *Request, opts *SplitOptions, rolling bool) (*Split, error) {
	s := &splitting{loader: l, req: *req, opts: opts}
	if rolling {
		if err := s.beginRolling(); err != nil {
			return nil, err
		}
	}
	listing, release, err := s.receive(ctx)
	defer release()
	if err == nil {
		err = s.plan(ctx, listing.Items)
	}
	if err != nil {
		err = write.Classify(ctx, err)
		s.auditRefusal(ctx, err)
		return nil, err
	}

	if rolling && !slices.ContainsFunc(s.parts, (*part).hasQuestion) {
		return s.loadMonths(ctx, listing.NotRead)
	}
	out := &Split{NotRead: listing.NotRead}
	var first error
	for _, p := range s.parts {
		if outcome := s.loadAfter(ctx, p, out); outcome.Err != nil && first == nil {
			first = fmt.Errorf("%s: %w", outcome.Name, outcome.Err)
		}
	}
	return out, first
}

// auditRefusal records what fails before it becomes a load, which records itself.
func (s *splitting) auditRefusal(ctx context.Context, err error) {
	if !s.rolling {
		s.loader.cfg.AuditLog.Begin(ctx, s.req.auditEntry()).End(err)
	}
}

// receive makes the upload readable more than once, and lists its tables.
func (s *splitting) receive(ctx context.Context) (_ *unpack.Listing, release func(), err error) {
	spool := s.loader.writer.Sort.Shared.NewFile(s.loader.cfg.TempDir)
	release = func() {
		for _, sv := range s.surveys {
			sv.close()
		}
		spool.Close()
	}

	ld, err := s.newLoad(ctx)
	if err != nil {
		return nil, release, err
	}
	if stored, ok := s.req.Body.(*io.SectionReader); ok {
		s.upload = stored
	} else {
		if _, err := io.Copy(spool, s.loader.cfg.Reserve.Reader(s.req.Body)); err != nil {
			return nil, release, fmt.Errorf("receive the upload: %w", err)
		}
		s.upload = spool
	}

	cfg, err := ld.unpackConfig()
	if err != nil {
		return nil, release, err
	}
	listing, err := unpack.List(ctx, s.open(), cfg)
	if err == nil && len(listing.Items) > MaxParts {
		err = errTooManyParts()
	}
	return listing, release, err
}

func errTooManyParts() error {
	return errs.New(errs.Limit, "too-many-parts", "the upload has more than %d files or periods", MaxParts).
		WithHint("send it in several pieces, or check the date column with split_column=")
}

func (s *splitting) open() io.Reader { return io.NewSectionReader(s.upload, 0, math.MaxInt64) }

// newLoad returns an authorized load that only reads.
func (s *splitting) newLoad(ctx context.Context) (*load, error) {
	if err := s.req.validate(); err != nil {
		return nil, err
	}
	ld, err := s.loader.newLoad(s.req)
	if err != nil {
		return nil, err
	}
	ld.req.Rehearse, ld.req.Mode = true, ModeDefault
	if err := ld.authorize(ctx); err != nil {
		return nil, err
	}
	if table, ok := ld.snapshot().Table(s.req.Table); ok && table.Reference {
		return nil, errs.New(errs.Conflict, "reference-table", "%q is a reference table and has no periods", table.Name)
	}
	return ld, nil
}

// plan finds all parts and their periods before the first is loaded.
func (s *splitting) plan(ctx context.Context, items []unpack.Item) error {
	for _, item := range items {
		name := s.nameOf(item, items)
		if period, given := s.opts.Periods[name]; given && period == "" {
			s.parts = append(s.parts, &part{Part: Part{Names: []string{name}, Member: item.Member, LeftOut: true}})
			continue
		}

		sv := &survey{Item: item, name: name}
		s.surveys = append(s.surveys, sv)
		if err := s.examine(ctx, sv); errs.Is(err, errs.TooLarge) || ctx.Err() != nil {
			return cmp.Or(err, ctx.Err())
		} else if err != nil {
			sv.err = write.Classify(ctx, err)
			if sv.unclear, _ = errors.AsType[*unclearHeader](err); sv.unclear == nil {
				s.auditRefusal(ctx, sv.err)
			}
		}
		s.parts = append(s.parts, s.divide(sv, len(items) == 1)...)
	}

	slices.SortStableFunc(s.parts, func(a, b *part) int {
		return strings.Compare(cmp.Or(a.Period, "~"), cmp.Or(b.Period, "~")) // those without a period last
	})
	s.refuseRivals()
	return s.checkNames()
}

// nameOf names an item by its path in the archive, or by the upload's name, and by its sheet if it has siblings.
func (s *splitting) nameOf(item unpack.Item, all []unpack.Item) string {
	name := cmp.Or(item.Member, s.req.FileName, "file")
	if slices.ContainsFunc(all, func(o unpack.Item) bool { return o.Member == item.Member && o != item }) {
		name += "/" + item.Sheet
	}
	return name
}

// refuseRivals fails the parts that would replace one another.
func (s *splitting) refuseRivals() {
	if s.req.Mode == ModeAppend {
		return
	}
	taken := s.opts.Taken
	if taken == nil {
		taken = map[[2]string]string{}
	}
	refuse := func(p *part, other string) {
		p.err = cmp.Or[error](p.err, errs.New(errs.Invalid, "same-slot", "%s and %s are both for period %s",
			p.Names[0], other, p.Period).
			WithHint("give one another period or leave it out with periods=, or load both with mode=append"))
	}

	for i, p := range s.parts {
		if p.Period == "" || p.LeftOut || slices.Contains(s.opts.Append, p.Period) {
			continue
		}
		slot := [2]string{s.req.Source, p.Period}
		if other, ok := taken[slot]; ok {
			refuse(p, other)
			if i > 0 && s.parts[i-1].Period == p.Period && !s.parts[i-1].LeftOut {
				refuse(s.parts[i-1], p.Names[0])
			}
		}
		taken[slot] = p.Names[0]
	}
}

// checkNames refuses a mistyped name in periods=, whose part would otherwise go to a period that was not meant.
func (s *splitting) checkNames() error {
	if slices.ContainsFunc(s.surveys, func(sv *survey) bool { return sv.err != nil }) {
		return nil // its parts are unknown
	}

	var names []string
	for _, p := range s.parts {
		names = append(names, p.Names...)
	}
	for _, name := range slices.Sorted(maps.Keys(s.opts.Periods)) {
		if !slices.Contains(names, name) && s.opts.Taken == nil {
			return errs.New(errs.Meaning, "unknown-part", "periods= names %q, which is no part of the upload", name).
				WithHint("its parts are %s", naming.Abridge(names))
		}
	}
	return nil
}

func (s *splitting) load(ctx context.Context, p *part) PartOutcome {
	var r *Receipt
	err := p.err
	if p.hasQuestion() {
		r, err = s.keep(ctx, p)
	} else if s.rolling && slices.ContainsFunc(s.parts, (*part).hasQuestion) {
		err = errs.New(errs.Meaning, "unknown-column", "another file of the export has a question about its headings").
			WithHint("answer it, and send the export again")
	} else if err == nil && !p.LeftOut {
		req := *p.survey.ld.req // with the defaults of the source's mapping
		req.Period, req.Mode, req.Rehearse, req.part = p.Period, s.req.Mode, s.req.Rehearse, p
		p.mayReplace = func(period string) bool {
			return s.req.Mode == ModeReplace || slices.Contains(s.opts.Replace, period)
		}
		if slices.Contains(s.opts.Append, p.Period) {
			req.Mode = ModeAppend
		} else if req.Mode == ModeDefault && p.mayReplace(p.Period) {
			req.Mode = ModeReplace
		}
		req.within = s.req.within
		if s.rolling { // the whole file has one entry in the audit log
			r, err = s.loader.runLoad(ctx, &req)
		} else {
			r, err = s.loader.Load(ctx, &req)
		}
	}

	out := PartOutcome{Name: strings.Join(p.Names, " + "), Part: p.Part}
	if out.Err = err; err == nil {
		out.Receipt = r
	} else if e := errs.As(err); e != nil {
		out.Problem = &PartProblem{e.Code, e.Detail, cmp.Or(e.Hint, remedy.For(e.Code))}
	} else {
		out.Problem = &PartProblem{Code: "internal", Detail: "internal error; see the server log for details"}
		s.loader.cfg.Logger.Error("cannot load a part", "table", s.req.Table, "period", p.Period, "error", err)
	}
	return out
}

func (s *Split) add(o PartOutcome) {
	s.Files = append(s.Files, o)
	switch {
	case o.Problem != nil:
		s.Failed++
	case o.Receipt == nil:
	case o.Receipt.State == receipt.StateHeld:
		s.Held++
	case o.Receipt.Duplicate:
		s.Duplicates++
	default:
		s.Loaded++
	}
}

// Receipts lists those of the parts that have one.
func (s *Split) Receipts() (all []*Receipt) {
	for _, f := range s.Files {
		if f.Receipt != nil {
			all = append(all, f.Receipt)
		}
	}
	return all
}

// SplitOf describes deliveries that are the parts of one upload, as far as their receipts tell.
func SplitOf(receipts []*Receipt) *Split {
	s := &Split{}
	for _, r := range receipts {
		part := Part{Names: []string{}, Member: r.Member, Sheet: r.Sheet, Period: r.Period, Records: r.RecordsIn}
		s.add(PartOutcome{Name: cmp.Or(r.Member, r.FileName), Part: part, Receipt: r})
	}
	return s
}
