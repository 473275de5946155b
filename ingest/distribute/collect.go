package distribute

import (
	"context"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/storage/errs"
)

// Collect implements Distributor. Runs without a valid result are converted locally.
func (c *Coordinator) Collect(ctx context.Context, totals *sink.Totals, rejects *reject.Log) error {
	if err := c.Wait(ctx); err != nil {
		return err
	}

	for _, r := range c.runs {
		if r.records == 0 {
			continue // its first chunk could not be written, and was converted here
		}
		err := c.adopt(r, totals, rejects)
		if errs.Is(err, errs.Corrupt) {
			if err = c.runLocally(ctx, r); err == nil {
				err = c.adopt(r, totals, rejects)
			}
		}
		if err != nil {
			return err
		}
	}

	if c.load.Draft.Partitions() > sink.MaxPartitions {
		return sink.TooManyPartitions(c.load.Target.Table)
	}
	return nil
}

// Retarget implements Distributor.
func (c *Coordinator) Retarget(target *infer.Target) (err error) {
	c.load.Target = target
	if c.spec, err = encodeSpec(&c.load); err != nil {
		return err
	}

	for _, r := range c.runs {
		r.result.remove()
		r.result = nil
		r.mu.Lock()
		r.spans[0] = span{head: c.spec}
		r.mu.Unlock()
	}
	return nil
}

// adopt validates a run's result and merges it into the load.
func (c *Coordinator) adopt(r *run, totals *sink.Totals, rejects *reject.Log) error {
	res := r.result
	if res == nil {
		return errs.New(errs.Corrupt, "no-part", "the run has no result")
	}
	if err := res.check(r, len(totals.Hashes)); err != nil {
		return err
	}
	if c.load.Roles != nil && res.Roles == nil { // the worker runs release 0.4
		return errs.New(errs.Corrupt, "bad-part", "the result from node %s is incomplete", r.node)
	}
	if err := c.load.Draft.Adopt(res.written, res.files); err != nil {
		return err
	}

	totals.Add(res.Rows, res.Hashes, res.Nulls)
	totals.Excluded += res.Excluded
	totals.Profile.Merge(res.Codes)
	totals.Dates.Merge(res.Dates)
	totals.Tests.Merge(res.Tests)
	c.load.Roles.Merge(res.Roles)
	rejects.Merge(&res.Rejects, res.rejects)
	return nil
}

// PollEvidence implements Distributor.
func (c *Coordinator) PollEvidence() (all []infer.Partial) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.newResult {
		return nil
	}
	c.newResult = false
	for _, r := range c.runs {
		if r.result != nil {
			all = append(all, r.result.Evidence)
		}
	}
	return all
}

// Evidence implements Distributor.
func (c *Coordinator) Evidence(ctx context.Context) ([]infer.Partial, error) {
	if len(c.runs) == 0 {
		return nil, nil
	}
	all := []infer.Partial{{Charset: c.charset}}
	for _, r := range c.runs {
		partial, err := r.evidence(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, partial)
	}
	return all, nil
}

// evidence returns the worker's type evidence, or examines the run locally if there is no result.
func (r *run) evidence(ctx context.Context) (infer.Partial, error) {
	if r.result != nil {
		return r.result.Evidence, nil
	}
	t, err := readTask(r.reopen())
	if err != nil {
		return infer.Partial{}, err
	}
	reader := rows.Scan(ctx, t.file)
	defer reader.Close()
	err = t.collector.Drain(reader, func() {})
	return t.collector.Partial(), err
}
