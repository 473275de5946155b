package upload

import (
	"context"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// JobKind is the kind of the jobs that load uploads.
const JobKind = "load"

// commit describes how to load an upload. It is recorded before the job starts and is the source of truth after a
// crash.
type commit struct {
	Job      schema.ID         `json:"job"`
	Table    string            `json:"table"`
	Params   map[string]string `json:"params"`          // for ingest.ParseRequest
	Tried    []schema.ID       `json:"tried,omitempty"` // deliveries that were about to be committed
	Delivery schema.ID         `json:"delivery"`        // zero until loaded; of a split, the last one
	Parts    []schema.ID       `json:"parts,omitempty"` // all deliveries of a split that is loaded
	At       time.Time         `json:"at"`
	By       permit.Owner      `json:"by,omitzero"`
}

// loaded reports whether the upload was loaded and its bytes released.
func (c *commit) loaded() bool { return c != nil && !c.Delivery.IsZero() }

// commitOf returns an upload's commit, or nil. Commits are replaced, never modified.
func (s *Store) commitOf(u *upload) *commit {
	s.mu.Lock()
	defer s.mu.Unlock()
	return u.Commit
}

func (c *commit) same(table string, params map[string]string) bool {
	return c.Table == table && maps.Equal(c.Params, params)
}

// Commit loads a complete upload as a job. A repeated call with the same parameters returns the same job, unless that
// failed transiently. Different parameters are accepted after a failure or a rehearsal.
func (s *Store) Commit(ctx context.Context, id schema.ID, table string, params map[string]string) (job.Job, error) {
	if err := schema.ValidateName("table", table); err != nil {
		return job.Job{}, err
	}
	params = storedParams(params)
	if _, _, err := parseParams(params); err != nil {
		return job.Job{}, err
	}

	u, err := s.lock(ctx, id, nil)
	if err != nil {
		return job.Job{}, err
	}
	defer s.unlock(u)

	if u.offset != u.Length {
		return job.Job{}, errs.New(errs.Conflict, "upload-incomplete", "the upload has %d of %d bytes",
			u.offset, u.Length).WithHint("send the rest first")
	}
	if c := s.commitOf(u); c != nil {
		j, done, err := s.previousJob(c, table, params)
		if done || err != nil {
			return j, err
		}
	}

	next := commit{Job: schema.NewID(), Table: table, Params: params, At: time.Now().UTC(), By: permit.OwnerOf(ctx)}
	if err := s.replaceCommit(u, next); err != nil {
		return job.Job{}, err
	}

	failpoint.Hit("upload/commit-recorded")
	j, err := s.start(u)
	failpoint.Hit("upload/job-begun")
	return j, err
}

// previousJob handles a repeated Commit. done is false if a new job may start.
func (s *Store) previousJob(c *commit, table string, params map[string]string) (j job.Job, done bool, err error) {
	j, err = s.cfg.Jobs.Get(c.Job)
	switch {
	case errs.Is(err, errs.NotFound) && c.loaded():
		return j, true, errs.New(errs.Gone, "job-forgotten",
			"the upload was loaded as delivery %s; its job is no longer remembered", c.Delivery)
	case errs.Is(err, errs.NotFound):
		return j, false, nil
	case err != nil:
		return j, true, err
	case c.same(table, params) && !retryable(j) && !c.mayProgress(j):
		return j, true, nil
	case !j.State.Ended():
		return j, true, errs.New(errs.Conflict, "upload-committed",
			"the upload is being loaded with other parameters by job %s", c.Job).WithHint("cancel that job first")
	case c.loaded():
		return j, true, errs.New(errs.Conflict, "upload-committed", "the upload was already loaded as delivery %s",
			c.Delivery)
	}
	return j, false, nil
}

// retryable reports whether a job was canceled, failed transiently or lacked a right.
func retryable(j job.Job) bool {
	if j.State == job.Canceled {
		return true
	}
	if j.State != job.Failed || j.Failure == nil {
		return false
	}
	switch j.Failure.Kind {
	case errs.Internal, errs.Unavailable, errs.Busy, errs.DiskFull, errs.Timeout, errs.Canceled, errs.Denied:
		return true
	}
	return j.Failure.Code == catalog.CodeOverQuota
}

// replaceCommit makes an upload's new commit durable, then visible.
func (s *Store) replaceCommit(u *upload, c commit) error {
	next := u.record
	next.Commit = &c
	if err := s.writeRecord(&next); err != nil {
		return diskError("record the upload", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	u.record, u.touched = next, time.Now()
	return nil
}

func (s *Store) subject(u *upload) map[string]string {
	out := map[string]string{"upload": u.ID.String(), "table": u.Commit.Table}
	for _, name := range []string{"source", "period", "amends", storedDryRun, "split"} {
		if v := u.Commit.Params[name]; v != "" {
			out[name] = v
		}
	}
	return out
}

func (s *Store) start(u *upload) (job.Job, error) {
	spec := job.Spec{ID: u.Commit.Job, Kind: JobKind, Resumable: true, Subject: s.subject(u), Owner: u.Commit.By}
	return s.cfg.Jobs.Start(spec, s.loadJob(u))
}

// Resume restarts interrupted loads. Call it once, when the catalog is ready.
func (s *Store) Resume() error {
	for _, u := range s.uploads {
		if u.Commit == nil {
			continue
		}
		_, err := s.cfg.Jobs.Resume(u.Commit.Job, s.loadJob(u))
		if errcode.Is(err, "unknown-job") {
			if u.Commit.loaded() {
				continue
			}
			_, err = s.start(u) // it does nothing, unless a crash came between recording the commit and the job
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// loadJob returns the work that loads an upload.
func (s *Store) loadJob(u *upload) job.Work {
	return func(ctx context.Context, r *job.Reporter) (any, error) {
		ctx = u.Commit.By.Context(ctx)
		if outcome, err := s.recoverOutcome(ctx, u); outcome != nil || err != nil {
			return outcome, err
		}
		r.Report(job.Progress{Phase: "queue"})
		release, err := s.cfg.Queue.Acquire(ctx, u.Commit.Table)
		if err != nil {
			return nil, err
		}
		defer release()
		return s.load(ctx, u, r)
	}
}

// recoverReceipt returns the receipt of a load that succeeded before a crash, even if it has since been superseded.
func (s *Store) recoverReceipt(ctx context.Context, u *upload) (*ingest.Receipt, error) {
	if u.Commit.loaded() {
		return s.cfg.Loader.Receipt(ctx, u.Commit.Delivery)
	}
	receipt, err := s.cfg.Loader.FindCommitted(ctx, u.Commit.Tried)
	if receipt == nil || err != nil {
		return nil, err
	}
	return receipt, s.markLoaded(u, receipt.DeliveryID)
}

// markLoaded records the delivery, then releases the upload's bytes.
func (s *Store) markLoaded(u *upload, delivery schema.ID, parts ...schema.ID) error {
	c := *u.Commit
	c.Delivery, c.Parts = delivery, parts
	if err := s.replaceCommit(u, c); err != nil {
		return err
	}

	failpoint.Hit("upload/spent")
	if err := os.Truncate(s.path(u.ID, dataSuffix), 0); err != nil {
		s.cfg.Logger.Warn("cannot truncate loaded upload", "upload", u.ID.String(), "error", err)
	}
	failpoint.Hit("upload/truncated")
	return nil
}

func (s *Store) load(ctx context.Context, u *upload, r *job.Reporter) (any, error) {
	f, err := os.Open(s.path(u.ID, dataSuffix))
	if err != nil {
		return nil, diskError("read the upload", err)
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil {
		return nil, diskError("read the upload", err)
	} else if missing := u.Length - info.Size(); missing > 0 {
		return nil, errs.New(errs.Corrupt, "upload-cut", "%d bytes of the upload are missing on disk", missing)
	}

	req, split, err := parseParams(u.Commit.Params)
	if err != nil {
		return nil, err
	}

	req.Table, req.Body = u.Commit.Table, io.NewSectionReader(f, 0, u.Length)
	if req.FileName == "" {
		req.FileName, _ = u.hints()
	}

	req.Progress = func(p ingest.Progress) {
		r.Report(job.Progress{
			Phase:      string(p.Phase),
			Bytes:      p.Bytes,
			BytesTotal: u.Length,
			Rows:       p.Rows,
			Rejects:    p.Rejects,
		})
	}
	if split != nil {
		return s.loadSplit(ctx, u, req, split)
	}
	req.Intent = func(delivery schema.ID) error {
		c := *u.Commit
		c.Tried = append(slices.Clip(c.Tried), delivery)
		err := s.replaceCommit(u, c)
		failpoint.Hit("upload/intent-noted")
		return err
	}
	receipt, err := s.cfg.Loader.Load(ctx, req)
	failpoint.Hit("upload/loaded")
	if err != nil || receipt.Rehearsal {
		return receipt, err
	}
	return receipt, s.markLoaded(u, receipt.DeliveryID)
}

// storedDryRun is the parameter dry_run in an upload's record and in its job's subject. After a step back, release 0.6
// would ignore any other name, and store the rows.
const storedDryRun = "rehearse"

func storedName(parameter string) string {
	if parameter == "dry_run" {
		return storedDryRun
	}
	return parameter
}

func storedParams(params map[string]string) map[string]string {
	stored := make(map[string]string, len(params))
	for name, value := range params {
		stored[storedName(name)] = value
	}
	return stored
}
