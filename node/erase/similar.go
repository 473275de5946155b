package erase

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// The erasure of 7712 would report success while the patient 007712 stays. Erasing the similar number on a guess cannot
// be undone, so the request is refused until its author has corrected or confirmed it.

// findSimilar returns the stored numbers that are similar to those of the unconfirmed subjects who have no rows.
func (e *Eraser) findSimilar(
	ctx context.Context, snap *catalog.Snapshot, subjects []erasure.Subject, others []erasure.OtherNumber,
) (similar []erasure.SimilarNumber, _ error) {
	erased, err := e.erased.List(snap)
	if err != nil {
		return nil, err
	}
	hasOthers := map[int]bool{}
	for _, other := range others {
		hasOthers[other.Position] = true
	}

	var numbers []renumber.Patient
	positions, requested := map[renumber.Patient][]int{}, map[erasure.Number]bool{}
	for i, s := range subjects {
		n := numberOf(s)
		requested[n] = true
		if s.AsWritten || hasOthers[i+1] || wasErased(erased, n) { // the last two were somebody's numbers
			continue
		}
		p := renumber.Patient{Source: n.Source, Identifier: n.Identifier}
		numbers = append(numbers, p)
		positions[p] = append(positions[p], i+1)
	}

	lists := e.cfg.Writer.Lists(snap)
	search := roster.SimilarSearch{Lists: lists, BySource: true}
	search.Proves = func(t *schema.Table) bool { return isOriginal(lists, t) && !t.Reference }
	search.Tables = slices.DeleteFunc(snap.Tables(), func(t *schema.Table) bool {
		return !t.HasSubject() || t.IsAttached() || t.Subject.Hashes != "" || t.OnlyCarries()
	})
	found, err := search.Find(ctx, numbers)
	if err != nil { // the erasure itself waits for such a segment, or reports it
		e.cfg.Logger.Warn("an erasure could not search every segment for similar numbers", "error", err)
	}

	rights := e.cfg.Writer.Caller(ctx).ForUpkeep()
	for _, one := range found {
		stored := erasure.Number{Identifier: one.Stored.Identifier, Source: one.Given.Source}
		if requested[stored] || wasErased(erased, stored) { // it goes in any case
			continue
		}
		for _, position := range positions[one.Given] {
			n := erasure.SimilarNumber{Position: position}
			if readsInClear(rights, one.Table, one.Stored.Source) {
				n.Identifier = one.Stored.Identifier
			}
			if !slices.Contains(similar, n) {
				similar = append(similar, n)
			}
		}
	}
	slices.SortStableFunc(similar, func(a, b erasure.SimilarNumber) int { return a.Position - b.Position })
	return similar, ctx.Err()
}

// readsInClear reports whether somebody reads the numbers in all rows that a source has in a table.
func readsInClear(rights *access.Rights, t *schema.Table, source string) bool {
	view := rights.Table(t)
	return view.Whole() || view.Readable && slices.ContainsFunc(view.Parts, func(p access.Part) bool {
		return p.CoversRows(access.Part{Sources: []string{source}}) && p.ShowsInClear(t.Subject.Column)
	})
}

// errSimilar names no identifier, since errors are logged. The dry run does.
func errSimilar(similar []erasure.SimilarNumber) error {
	const maxListed = 10
	var positions []string
	for _, n := range similar {
		positions = append(positions, fmt.Sprint(n.Position))
	}
	positions = slices.Compact(positions)
	list := strings.Join(positions[:min(len(positions), maxListed)], ", ")
	if len(positions) > maxListed {
		list += " and others"
	}
	noun := plural.Pick(len(positions), "subject", "subjects")
	return errs.New(errs.Conflict, "similar-number", "nobody has the number of %s %s, but a stored number differs "+
		"from it only in leading zeros, case or blanks; nothing was erased", noun, list).
		WithHint(`see the dry run and correct the number, or confirm it with --as-written (over HTTP, ` +
			`"as_written": true in the subject)`)
}
