package ingest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A header is new if it has a heading that is no column of the table, and that no mapping explains. Package blueprint
// reads it. If that is sure, the file loads and the reading is remembered. Otherwise the file is kept; see keep.go.

// headerState is what a load knows of its file's header.
type headerState struct {
	mapped    profile.Reading // the source's mapping
	isSettled bool            // a remembered or a new reading has been looked for
	recalled  bool            // the reading was remembered, not given
	isNew     bool            // package blueprint has made the reading
	empty     []string        // see blueprint.Fit.Empty
}

// unclearHeader is the error of a file that needs an answer. It is a refusal only where the file cannot be kept.
type unclearHeader struct {
	question *receipt.Question
	file     *dialect.File // closed
}

func (u *unclearHeader) Error() string { return u.Unwrap().Error() }

func (u *unclearHeader) Unwrap() error {
	return errs.New(errs.Meaning, "unknown-column", "the file's headings are unclear; nothing was loaded\n%s",
		strings.Join(u.question.Doubts, "\n")).
		WithHint("give the headings the names of the table's columns, or pair them with columns=")
}

// hasNewHeader reports whether the header of a file as it was sent needs to be read.
func (ld *load) hasNewHeader(snap *catalog.Snapshot, file *dialect.File) bool {
	table, exists := snap.Table(ld.req.Table)
	if !exists || ld.amended != nil || len(file.Headings) == 0 || file.Dialect.Preset != "" {
		return false
	}
	for from := range ld.input.Rename {
		if strings.HasPrefix(from, jsonscan.PathPrefix) { // the fields are what somebody has selected
			return false
		}
	}

	ofTests := ld.reading().Tests.TestHeadings()
	fields, unfilled := infer.Unmatched(table, file)
	isNew := slices.ContainsFunc(fields, func(field int) bool {
		return field < len(file.Headings) && !ofTests[dialect.HeadingKey(file.Headings[field])] &&
			!blueprint.IsCompanion(table, file.Names[field])
	})
	if !isNew || ld.sender.confine(table, ld.req, file).EffectivePolicy().Columns == schema.ColumnsRefuse {
		return isNew || ld.req.answer != nil
	}
	// The table takes or ignores any heading. Only a hospital's may be another name for a column that it has.
	_, hasMeasure := measure.Of(snap, table)
	return len(unfilled) > 0 && (ld.req.Source != "" || hasMeasure) || ld.req.answer != nil
}

// needsReading reports whether the names of a file's fields may still change.
func (ld *load) needsReading(snap *catalog.Snapshot, file *dialect.File) bool {
	file.Supplied = ld.req.Options.suppliedColumns()
	remembered, _ := ld.rememberedFor(snap, file)
	return !remembered.IsEmpty() || ld.hasNewHeader(snap, file)
}

// reading returns all that is decided about headings so far.
func (ld *load) reading() profile.Reading { return ld.req.Options.Reading.Over(ld.header.mapped) }

// applyReading completes how the file is opened, and the identity of its content.
func (ld *load) applyReading(snap *catalog.Snapshot, t *schema.Table, r profile.Reading) (err error) {
	o := &ld.req.Options
	if o.mapping = ""; len(r.Columns) > 0 {
		o.mapping = r.Columns.JSON()
	}
	ld.input.Rename, ld.wide.tests = r.Columns, nil
	if len(r.Tests) > 0 {
		if t == nil {
			return errs.New(errs.Meaning, "bad-mapping", "columns= names tests, but table %q is new", ld.req.Table).
				WithHint("create the table from a sample first")
		}
		ld.wide.tests, err = r.Tests.Resolve(snap, t)
		o.mapping += (&profile.Mapping{Tests: r.Tests}).Encode()
	}
	ld.options = o.Digest()
	return err
}

// settleHeader applies the remembered reading of a file's header, or else a new one. If it reports true, the file must
// be opened again.
func (ld *load) settleHeader(ctx context.Context, snap *catalog.Snapshot, file *dialect.File) (changed bool, _ error) {
	if ld.header.isSettled {
		return false, nil
	}
	ld.header.isSettled = true
	table, _ := snap.Table(ld.req.Table)
	reading, empty := ld.rememberedFor(snap, file)
	if ld.header.recalled = !reading.IsEmpty() && ld.areStillEmpty(ctx, empty); !ld.header.recalled {
		fit, err := ld.fitHeader(ctx, snap, file)
		if fit == nil || err != nil {
			return false, err
		}
		reading, ld.header.empty, ld.header.isNew = fit.Reading, fit.Empty, true
	}

	ld.req.Options.Reading = reading
	merged := ld.reading()
	merged.Tests = merged.Within(file.Headings).Tests // those of another layout are not missing
	return true, ld.applyReading(snap, table, merged)
}

// areStillEmpty reports whether the file is known to have no cell under some headings.
func (ld *load) areStillEmpty(ctx context.Context, headings []string) bool {
	if len(headings) == 0 {
		return true
	}
	sample, err := ld.sampleAsSent(ctx)
	if err != nil || len(sample.Columns) != len(sample.Headings) {
		return false
	}
	empty := blueprint.EmptyHeadings(sample)
	return !slices.ContainsFunc(headings, func(heading string) bool { return !slices.Contains(empty, heading) })
}

// fitHeader returns nil if the names and the table's policy suffice.
func (ld *load) fitHeader(ctx context.Context, snap *catalog.Snapshot, file *dialect.File) (*blueprint.Fit, error) {
	file.Supplied = ld.req.Options.suppliedColumns()
	if !ld.hasNewHeader(snap, file) {
		return nil, nil
	}
	table, _ := snap.Table(ld.req.Table)
	if err := ld.refuseStrayCorrections(snap, table, file); err != nil {
		return nil, err
	}
	sample, err := ld.sampleAsSent(ctx)
	keys := file.MappingNames()
	if err != nil || len(sample.Columns) != len(sample.Headings) || len(sample.Columns) > len(keys) {
		return nil, err
	}

	nearest := ld.memory.NearestReading(table, file.Headings)
	in := &blueprint.Fitting{
		Sample: sample, Keys: keys, Snapshot: snap, Table: ld.sender.confine(table, ld.req, file),
		Supplied: file.Supplied, Known: ld.req.Options.Over(nearest.Over(ld.header.mapped)),
	}
	answer := ld.req.answer
	if answer != nil {
		in.Choices = answer.Choices
	}
	fit, err := in.Fit()
	switch {
	case err != nil:
		return nil, err
	case answer != nil && (answer.OnlyShow || len(fit.Question.Open) > 0):
		return nil, &unclearHeader{fit.Question, file}
	case answer != nil:
		return fit, nil
	case !fit.Applies && nearest.IsEmpty() || ld.mayLackHeader(table, file):
		return nil, nil
	case len(fit.Question.Doubts) > 0:
		if other := ld.betterTable(file); other != nil {
			fit.Question.Doubts = append(fit.Question.Doubts, "The file fits table "+other.Name+" as it is.")
		}
		return nil, &unclearHeader{fit.Question, file}
	}
	ld.notes = append(ld.notes, describeFit(table, fit))
	return fit, nil
}

// NewHeadingsNote begins the note that says how a new header was read.
const NewHeadingsNote = "the headings are new"

func describeFit(table *schema.Table, fit *blueprint.Fit) string {
	var pairs []string
	for _, h := range fit.Question.Headings {
		if h.Test != "" {
			pairs = append(pairs, h.Heading+" as a test")
		} else if _, isSpecimen := table.ParseSpecimenTarget(h.Column); isSpecimen {
			pairs = append(pairs, h.Heading+" as the specimen of the test")
		} else if h.Column != "" && !strings.EqualFold(h.Heading, h.Column) {
			pairs = append(pairs, h.Heading+" as "+h.Column)
		}
	}
	note := NewHeadingsNote
	if len(pairs) > 0 {
		note += ", and were read so: " + naming.Abridge(pairs)
	}
	if len(fit.LeftOut) > 0 {
		note += "; the table has no column for these, which were left out: " + naming.Abridge(fit.LeftOut)
	}
	return note
}

// headerSampleBytes is how much of a text file decides what its header means.
const headerSampleBytes = 1 << 20

// sampleAsSent examines the beginning of the spool under the file's own headings.
func (ld *load) sampleAsSent(ctx context.Context) (s *Sniffed, err error) {
	cfg := ld.input
	cfg.Rename = nil
	isPartial := false
	if cfg.Format == source.Parquet {
		s, err = sniffStoredParquet(ctx, ld.spool, cfg)
	} else {
		var head []byte
		if head, err = io.ReadAll(io.LimitReader(ld.spool.Reader(), headerSampleBytes)); err != nil {
			return nil, fmt.Errorf("read spool: %w", err)
		}
		if isPartial = len(head) == headerSampleBytes; isPartial {
			head = completeLines(head)
		}
		s, err = sniffText(ctx, bytes.NewReader(head), cfg)
	}
	if err == nil {
		s.Rows, s.IsPartial = s.Sample, isPartial
	}
	return s, err
}

// mayLackHeader reports whether a reading of the file's first line may lose a record. In a list of people that would be
// an opt-out, so a digit is enough.
func (ld *load) mayLackHeader(table *schema.Table, file *dialect.File) bool {
	isColumn := func(name string) bool { return table.Column(name) >= 0 }
	mayBeEntry := ld.followList(table) != nil && strings.ContainsAny(strings.Join(file.Headings, ""), "0123456789")
	isDoubtful := file.HeaderIsGuessed() && (file.HeaderIsDoubtful() || mayBeEntry)
	return isDoubtful && !slices.ContainsFunc(file.Names, isColumn)
}

// explainMismatch adds the likely causes to the refusal of a header. It returns other errors unchanged.
func (ld *load) explainMismatch(table *schema.Table, file *dialect.File, refusal error) error {
	e := errs.As(refusal)
	if e == nil || e.Code != errcode.NoColumn && e.Code != "unknown-column" {
		return refusal
	}
	if e.Code == errcode.NoColumn && ld.mayLackHeader(table, file) {
		e.Detail += ", and its first line looks like a record"
		e.Hint = "add a first line that names the columns, or declare header=0; if that line is the header, declare " +
			"header=1"
	} else if e.Code == errcode.NoColumn {
		e.Detail += "\nits headings are: " + naming.Abridge(file.Headings)
	}
	if other := ld.betterTable(file); other != nil {
		e.Detail += fmt.Sprintf("\nnote: the file fits table %q as it is; check that %q is the table you meant",
			other.Name, ld.req.Table)
	}
	if ld.rereadsOnlyDelivery(table) {
		e.Detail += "\nnote: the table holds only another reading of this file; to take its columns from this " +
			"reading, drop the table and send the file again"
	}
	return refusal
}
