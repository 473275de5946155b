package upload

import (
	"context"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/schema"
)

// parseParams parses those of a commit. The options are nil unless the upload is to be split.
func parseParams(params map[string]string) (*ingest.Request, *ingest.SplitOptions, error) {
	get := func(name string) string { return params[storedName(name)] }
	req, err := ingest.ParseRequest(get)
	if err != nil {
		return nil, nil, err
	}
	split, err := ingest.ParseSplit(req, get)
	return req, split, err
}

// mayProgress reports whether a rehearsal has ended, or a split with parts still to load. What they meet depends on
// the table and its other deliveries, so the same parameters deserve a new job.
func (c *commit) mayProgress(j job.Job) bool {
	rehearsal, _ := strconv.ParseBool(c.Params[storedDryRun])
	return (rehearsal || c.Params["split"] != "") && j.State.Ended() && !c.loaded()
}

// loadSplit keeps the upload's bytes until every part is in. It records no intents: after a crash it runs again, and
// finds the parts that went in to be duplicates.
func (s *Store) loadSplit(
	ctx context.Context, u *upload, req *ingest.Request, opts *ingest.SplitOptions,
) (*ingest.Split, error) {
	opts.After = s.rehearsedBefore(u)
	split, err := s.cfg.Loader.LoadSplit(ctx, req, opts)
	if split == nil {
		return nil, err
	}

	s.mu.Lock()
	u.rehearsed = split.Rehearsed()
	s.mu.Unlock()

	parts := abridge(split)
	if err != nil || req.Rehearse || len(parts) == 0 {
		return split, err
	}
	return split, s.markLoaded(u, parts[len(parts)-1], parts...)
}

// rehearsedBefore returns what the same user has rehearsed in the uploads that after_uploads= names. It passes over one
// that is gone or on another node, since the load compares the periods in any case.
func (s *Store) rehearsedBefore(u *upload) (parts []check.Rehearsed) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, other := range s.uploads {
		named := strings.Contains(u.Commit.Params["after_uploads"], id.String())
		if named && other != u && other.Commit != nil && other.Commit.By.UserID == u.Commit.By.UserID {
			parts = append(parts, other.rehearsed...)
		}
	}
	return parts
}

// abridge drops what grows with the table's width, so that the outcome fits into a job. It returns the deliveries.
func abridge(split *ingest.Split) (deliveries []schema.ID) {
	for _, r := range split.Receipts() {
		r.Columns, r.Segments = []receipt.Column{}, []receipt.Segment{}
		deliveries = append(deliveries, r.DeliveryID)
	}
	return deliveries
}

// recoverOutcome returns the result of a job whose work was done before a crash, or nil.
func (s *Store) recoverOutcome(ctx context.Context, u *upload) (any, error) {
	if len(u.Commit.Parts) == 0 {
		receipt, err := s.recoverReceipt(ctx, u)
		if receipt == nil {
			return nil, err
		}
		return receipt, err
	}

	var receipts []*ingest.Receipt
	for _, id := range u.Commit.Parts {
		r, err := s.cfg.Loader.Receipt(ctx, id)
		if err != nil {
			return nil, err
		}
		receipts = append(receipts, r)
	}
	split := ingest.SplitOf(receipts)
	abridge(split)
	return split, nil
}
