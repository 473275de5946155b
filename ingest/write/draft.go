package write

import (
	"context"

	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Spec says what a draft is for. Only Table and ID are required.
type Spec struct {
	Table          *schema.Table
	ID             schema.ID // of the delivery or compaction that gets the files
	Source, Period string
	Labels         segment.Labels // instead of Source and Period, if the rows are of several deliveries

	Intake     *Intake    // nil screens the rows against everybody who has been erased so far
	Quota      *Quota     // nil leaves the check to the commit, which lets a DELETE pass in a full database
	Durability Durability // the zero value asks for the node's default

	// Cold sends the segments to the mirror alone; see Writer.StaysCold.
	Cold bool
	// Final says that the change cannot be reverted, like an erasure or a retype. A restore that lacked the new files
	// could not go back to the old ones, so they reach the mirror before the commit, whatever the Durability.
	Final bool
	// Speculative says that a later cell may invalidate the segments, so none is replicated before the draft is sealed.
	Speculative bool

	joins bool // see AddFiles
}

// Draft is a set of files that are being written. Every row in Files must have passed through the Intake.
type Draft struct {
	*Intake
	Files *storage.Draft

	writer *Writer
	spec   Spec
	early  earlyReplicas
}

// Begin opens a draft. The caller must call Abort in the end.
func (w *Writer) Begin(ctx context.Context, spec Spec) (_ *Draft, err error) {
	if spec.Durability.Ack == AckDefault {
		if spec.Durability, err = w.Durability(AckDefault); err != nil {
			return nil, err
		}
	}
	if spec.Intake == nil {
		if spec.Intake, err = w.NewIntake(spec.Table, spec.Source); err != nil {
			return nil, err
		}
	}

	d := &Draft{Intake: spec.Intake, writer: w, spec: spec}
	d.Files, err = w.Store.Begin(ctx, spec.ID, spec.Table, storage.DraftOptions{
		Source: spec.Source, Period: spec.Period, Labels: spec.Labels, Joins: spec.joins,
		OnDurable: d.withinQuota(d.replicateEarly()),
	})
	if err != nil {
		return nil, err
	}
	return d, nil
}

// Write screens rows, and partitions and sorts them as the table says. A row whose status withdraws its result goes to
// schema.Withdrawn.
func (d *Draft) Write(ctx context.Context, rows storage.Stream) error {
	return supersede.Write(ctx, d.writer.Sort, d.Files, d.spec.Table, d.Totals.Track(d.WithoutErased(rows)))
}

// Verify ends the writing of rows, and returns the segments. It fails unless the rows read back from disk have the
// count and the hashes of the Intake. Side files may still be added. A second call reads nothing again.
func (d *Draft) Verify(ctx context.Context) ([]schema.Segment, error) {
	return d.Totals.Verify(ctx, d.spec.ID, d.Files)
}

// Seal verifies the draft, and durably moves its files to their final place. If they exceed the quota, it removes them
// and fails, so that they are not copied to other nodes.
func (d *Draft) Seal(ctx context.Context) (*storage.Sealed, error) {
	if _, err := d.Verify(ctx); err != nil {
		return nil, err
	}
	sealed, err := d.Files.Seal(ctx)
	if err != nil {
		return nil, err
	}
	return sealed, d.checkSealed(sealed)
}

// Abort removes the draft's files, unless it is sealed.
func (d *Draft) Abort() { d.Files.Abort() }

// AddFiles adds the files that fill writes to the directory of spec.ID, and replicates them. The directory may exist,
// and several nodes may add to one delivery at once.
func (w *Writer) AddFiles(ctx context.Context, spec Spec, fill func(*Draft) error) (*storage.Sealed, error) {
	spec.joins = true
	d, err := w.Begin(ctx, spec)
	if err != nil {
		return nil, err
	}
	defer d.Abort()

	if err := fill(d); err != nil {
		return nil, err
	}
	failpoint.Hit("patch/written")
	sealed, err := d.Seal(ctx)
	if err != nil {
		return nil, err
	}
	failpoint.Hit("patch/sealed")
	return sealed, d.Replicate(ctx, sealed)
}
