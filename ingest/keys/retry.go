package keys

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// maxAttempts bounds the comparisons of one change. Each attempt that fails has let another change through.
const maxAttempts = 50

// IsOvertaken reports whether a commit was refused because the rows that it had read have changed.
func IsOvertaken(err error) bool {
	return errcode.Is(err, errcode.RowsChanged)
}

// AwaitNextAttempt reports whether to compare again after an attempt, counted from 1, has ended with err. It pauses for
// a random time first, so that two nodes do not collide in step.
func AwaitNextAttempt(ctx context.Context, err error, attempt int) bool {
	return IsOvertaken(err) && attempt < maxAttempts && loop.Sleep(ctx, rand.N(20*time.Millisecond))
}

// BlameErasure turns a failure to read the files of a snapshot into an error that satisfies IsOvertaken, if an erasure
// has replaced files of the table since. Unlike other changes, an erasure deletes the old files at once.
func (k *Comparer) BlameErasure(snap *catalog.Snapshot, table uint32, err error) error {
	if err != nil && k.writer.Snapshot().PatchedAt(table) > snap.PatchedAt(table) {
		return errs.New(errs.Conflict, errcode.RowsChanged, "an erasure changed the table while its keys were read").
			WithHint("try again")
	}
	return err
}
