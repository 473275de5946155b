package ingest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Answer is what a person says to the question of a kept file. The zero value accepts the reading that it shows.
type Answer struct {
	Choices    blueprint.Choices // with a role or a layout among them, the header is read anew
	Parameters map[string]string // load options, over those with which the file was sent
	OnlyShow   bool              // return the question as it is under this answer, and load nothing
}

// answering is the part of a Request that loads a kept file.
type answering struct {
	Answer
	extraction    unpack.Extraction
	keptAt, began int64 // Unix microseconds
}

// Answer loads a kept file, and with it the other kept files of its source that have the same header. They load in the
// order of their arrival. A file whose load is refused stays kept, so a further answer can add an option.
func (l *Loader) Answer(ctx context.Context, delivery schema.ID, a Answer) (*Receipt, error) {
	caller, snap := l.writer.Caller(ctx), l.cfg.Catalog.Snapshot()
	if _, err := caller.RawLines(delivery); err != nil {
		return nil, err
	}
	_, asked, err := stored.Lookup(snap, delivery)
	if err != nil {
		return nil, err
	}
	if asked == nil || !asked.Delivery.HasQuestion() {
		return nil, errs.New(errs.Conflict, "no-question", "delivery %s has no question", delivery)
	}
	if _, isAnswered := asked.LoadedAs(); isAnswered {
		return l.Receipt(ctx, delivery)
	} else if asked.Rejected {
		return nil, errs.New(errs.Conflict, "already-rejected", "delivery %s was rejected: %s", delivery, asked.Reason).
			WithHint("load the file again")
	}
	kept, err := l.writer.Receipts().ForCaller(ctx, caller, delivery)
	if err != nil {
		return nil, err
	}

	// The question is put once more, so that every file gets the reading that was shown for this one.
	shown, err := l.showQuestion(ctx, asked, kept, a)
	if err != nil {
		return nil, err
	}
	if kept.Question = shown; a.OnlyShow {
		return kept, nil
	}
	if len(shown.Open) > 0 {
		return nil, errs.New(errs.Meaning, "question-open", "no heading is chosen for: %s; nothing was loaded",
			strings.Join(shown.Open, ", ")).
			WithHint("name it in the answer, as with %s_column=HEADING or --%[1]s HEADING", shown.Open[0])
	}
	a.Parameters = maps.Collect(maps.All(a.Parameters))
	a.Parameters["columns"] = shown.Columns
	return l.loadAllKept(ctx, kept, asked.Delivery.Table, a)
}

func (l *Loader) loadAllKept(ctx context.Context, asked *Receipt, table uint32, a Answer) (out *Receipt, _ error) {
	snap, began := l.cfg.Catalog.Snapshot(), time.Now().UnixMicro()
	t, _ := snap.TableByID(table)
	isSame := func(x, y receipt.Heading) bool { return x.Heading == y.Heading }

	var notes []string
	for _, h := range snap.HeldOf(table) {
		d := &h.Delivery
		if h.Rejected || !d.HasQuestion() || d.Source != asked.Source {
			continue
		}
		kept, err := l.writer.Receipts().Decode(ctx, d)
		isAsked, answer := d.ID == asked.DeliveryID, a
		if !isAsked && (err != nil || !slices.EqualFunc(kept.Question.Headings, asked.Question.Headings, isSame)) {
			continue
		}
		if !isAsked { // the slot and the mode were meant for one file
			answer.Parameters = maps.Clone(a.Parameters)
			maps.DeleteFunc(answer.Parameters, func(name, _ string) bool {
				return name != "columns" && !slices.Contains(DialectParameters(), name)
			})
		}
		var r *Receipt
		if err == nil {
			r, err = l.loadKept(ctx, h, kept, &answering{Answer: answer, began: began})
		}

		switch {
		case err != nil && isAsked:
			if e := errs.As(err); e != nil && e.Code == errcode.AmbiguousFile {
				e.Hint = "the file stays kept; answer again with one of these options"
			}
			return nil, err
		case err != nil:
			notes = append(notes, fmt.Sprintf("delivery %s has these headings too, but needs its own answer", d.ID))
			continue
		case isAsked:
			out = r
		case r.HeldFor != "":
			notes = append(notes, fmt.Sprintf("delivery %s had the same headings, and is now held for approval as "+
				"delivery %s", d.ID, r.DeliveryID))
		default:
			notes = append(notes, fmt.Sprintf("delivery %s had the same headings, and became delivery %s", d.ID,
				r.DeliveryID))
		}
		l.closeKept(ctx, t, r, d.SHA256)
	}
	if out == nil {
		return l.Receipt(ctx, asked.DeliveryID) // somebody else has decided meanwhile
	}
	out.Notes = append(out.Notes, notes...)
	return out, nil
}

// showQuestion reads the first kept lines under an answer.
func (l *Loader) showQuestion(
	ctx context.Context, h *catalog.Held, kept *Receipt, a Answer,
) (*receipt.Question, error) {
	asked := kept.Question
	isAsAsked := len(a.Choices.Roles) == 0 && a.Choices.Layout == ""
	a.Parameters, a.OnlyShow = maps.Collect(maps.All(a.Parameters)), true
	if isAsAsked {
		given, err := profile.ParseReading(a.Parameters["columns"])
		proposed, _ := profile.ParseReading(asked.Columns) // it was written by Reading.String
		if err != nil {
			return nil, err
		}
		a.Parameters["columns"] = given.Over(proposed).String()
	}

	_, err := l.loadKept(ctx, h, kept, &answering{Answer: a})
	unclear, isShown := errors.AsType[*unclearHeader](err)
	if !isShown {
		return asked, err // a steward has made the header fit meanwhile
	}
	q := unclear.question
	if q.Expires = asked.Expires; q.Columns == asked.Columns && len(q.Headings) == len(asked.Headings) {
		q.Doubts = asked.Doubts
		for i := range q.Headings {
			q.Headings[i].Guess = asked.Headings[i].Guess
		}
	}
	return q, nil
}

func (l *Loader) loadKept(ctx context.Context, h *catalog.Held, kept *Receipt, a *answering) (*Receipt, error) {
	d, receipts := &h.Delivery, l.writer.Receipts()
	var upload keptUpload
	file, err := receipts.OpenFile(ctx, d, keptUploadFile)
	if err != nil {
		return nil, errKeptLost(d, err)
	}
	defer file.Close()
	if err := json.NewDecoder(file).Decode(&upload); err != nil {
		return nil, errKeptLost(d, err)
	}

	get := func(name string) string { return cmp.Or(a.Parameters[name], upload.Parameters[name]) }
	req, err := ParseRequest(get)
	if err != nil {
		return nil, err
	}
	split, err := ParseSplit(req, get)
	if err != nil {
		return nil, err
	}
	t, _ := l.cfg.Catalog.Snapshot().TableByID(d.Table)
	req.Table, req.Source, req.FileName, req.answer = t.Name, d.Source, kept.FileName, a
	req.HasRival = upload.HasRival
	if split == nil && !l.isRolling(ctx, req) {
		req.Period = cmp.Or(req.Period, d.Period)
	}
	a.extraction, a.keptAt = upload.Extraction, h.At
	e := &a.extraction
	e.Member, e.Sheet, e.Warnings, e.Notes = kept.Member, kept.Sheet, kept.Warnings, kept.Notes

	limit := int64(math.MaxInt64)
	if a.OnlyShow {
		limit = 2 * headerSampleBytes
	}
	lines, err := receipts.StreamRejects(ctx, l.writer.Caller(ctx), d.ID, func(r *reject.Reader, w io.Writer) error {
		return r.WriteLines(w, limit)
	})
	if err != nil {
		return nil, errKeptLost(d, err)
	}
	defer lines.Close()

	switch req.Body = lines; {
	case a.OnlyShow:
		req.Rehearse, req.Period = true, cmp.Or(req.Period, placeholderPeriod)
		return l.runLoad(ctx, req)
	case split != nil:
		split.Taken = map[[2]string]string{} // periods= may name the other files of an archive
		return l.loadParts(ctx, req, split)
	}
	return l.Load(ctx, req)
}

func errKeptLost(d *catalog.Delivery, cause error) error {
	return errs.New(errs.Corrupt, "held-damaged", "the kept file of delivery %s cannot be read: %w", d.ID, cause).
		WithHint("no backup has such files; decline it and send the file again")
}

// checkNotOutdated keeps an answer from putting a file in the place of one that was sent after it.
func (c *conversion) checkNotOutdated() error {
	a := c.ld.req.answer
	if a == nil || a.Parameters["mode"] != "" {
		return nil
	}
	for _, d := range c.replacedDeliveries(c.ld.snapshot()) {
		if d.LoadedAt > a.keptAt && d.LoadedAt < a.began && d.SHA256 != c.ld.sha {
			return errs.New(errs.Conflict, "held-outdated", "the file would replace a newer one, delivery %s", d.ID).
				WithHint("decline it, or answer with mode=append or mode=replace")
		}
	}
	return nil
}
