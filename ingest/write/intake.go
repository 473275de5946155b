package write

import (
	"context"
	"errors"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Intake is what rows pass on their way into a draft: a screen that drops erased patients, and the totals against which
// the draft is verified. A rehearsal has an Intake without a draft.
type Intake struct {
	Totals *sink.Totals
	Erased *erasure.List   // the erased patients; nil if there are none, or the rows are not screened
	Screen *exclude.Screen // nil if no erased patient can be among the rows
	// Screened is the version of Erased, for catalog.Delivery.Screened. The catalog refuses a delivery that was
	// screened against an older version than its own, which closes the race between a load and an erasure.
	Screened uint64
}

// NewIntake returns an Intake that drops everybody who has been erased so far.
func (w *Writer) NewIntake(t *schema.Table, source string) (*Intake, error) {
	erased, err := w.erased.List(w.Snapshot())
	if err != nil {
		return nil, err
	}
	return IntakeWithout(erased, t, source), nil
}

// CheckSource refuses a new source whose code is a twin of a known one. The source of an erased patient stays known,
// even if all its deliveries have gone.
func (w *Writer) CheckSource(source string) error {
	snap := w.Snapshot()
	erased, err := w.erased.List(snap)
	if err != nil {
		return err
	}
	return w.Twins().CheckNew(snap, source, erased.Sources()...)
}

// IntakeWithout returns an Intake that drops the patients on a list, which may be nil.
func IntakeWithout(erased *erasure.List, t *schema.Table, source string) *Intake {
	in := &Intake{Totals: sink.NewTotals(t), Erased: erased, Screen: exclude.New(erased, t, source)}
	if erased != nil && t.HasSubject() {
		in.Screened = erased.Version
	}
	return in
}

// Unscreened returns an Intake that drops no row. It is for copying stored rows whose patients stay the same: the
// counts of the copy must equal the original's, and a running erasure finds the copy as it would the original.
func Unscreened(t *schema.Table) *Intake { return IntakeWithout(nil, t, "") }

// WithoutErased drops the rows of erased patients from a stream, and counts them in Totals.Excluded.
func (in *Intake) WithoutErased(rows storage.Stream) storage.Stream {
	return in.Screen.Stream(rows, &in.Totals.Excluded)
}

// AddConverted drops the rows of erased patients from a converted chunk of a file, and adds the others to the totals.
func (in *Intake) AddConverted(chunk *convert.Result) {
	in.Totals.Excluded += in.Screen.Converted(chunk)
	in.Totals.AddConverted(chunk)
}

// screenAgain searches a sealed delivery if an erasure has begun since its rows were screened, so that a long load need
// not be repeated. It updates cmd's Screened, or removes the files and fails if they hold a newly erased patient.
func (w *Writer) screenAgain(ctx context.Context, t *schema.Table, cmd *catalog.CommitDelivery) error {
	list, err := w.erased.List(w.Snapshot())
	if err != nil || list == nil || !t.HasSubject() || list.Version == cmd.Delivery.Screened {
		return err
	}

	var hits exclude.Hits
	for _, s := range cmd.Segments {
		if err := hits.Search(ctx, w.Store, list, t, s); err != nil {
			return err
		}
	}
	mentions, err := w.FindMentions(ctx, list, t, &cmd.Delivery)
	if err != nil {
		return err
	}
	if len(hits.Rows) > 0 || mentions.Any() {
		return errors.Join(catalog.ErrErasedMeanwhile(), w.Store.RemoveDelivery(t.ID, cmd.Delivery.ID))
	}
	cmd.Delivery.Screened = list.Version
	return nil
}
