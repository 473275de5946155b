package server

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/assaydb/assay/http/server/encode"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (s *Server) handleStartQuery(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	req, err := s.statement(r, q)
	if err != nil {
		return err
	}
	// Writes must go through /v1/sql, where the caller waits for the outcome.
	req.ReadOnly, req.Detached = true, true
	v, err := s.queries.Submit(req)
	if err != nil {
		return err
	}
	w.Header().Set("Location", "/v1/queries/"+v.ID.String())
	return writeJSON(w, http.StatusAccepted, v)
}

func (s *Server) handleQueries(w http.ResponseWriter, r *http.Request) error {
	own := listOf(s, s.queries.List(principalOf(r)), func(v Status) string { return v.ID.String() }, func(v Status) any { return v })
	return s.writeEverywhere(w, r, own, newestFirst)
}

func (s *Server) handleQuery(w http.ResponseWriter, r *http.Request) error {
	id, err := schema.ParseID(r.PathValue("id"))
	if err != nil {
		return err
	}
	v, err := s.queries.Get(id, principalOf(r))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

func (s *Server) handleCancelQuery(w http.ResponseWriter, r *http.Request) error {
	id, err := schema.ParseID(r.PathValue("id"))
	if err != nil {
		return err
	}
	if q := s.runs(id); q != nil && q.Principal == principalOf(r) {
		s.deps.Engine.Cancel(id)
		return writeJSON(w, http.StatusOK, Status{ID: id, State: StateCanceled, Principal: q.Principal, Created: q.Started})
	}
	v, err := s.queries.Cancel(id, principalOf(r))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, v)
}

// findRunning looks up a statement on this node by its Assay-Query-Id.
func (s *Server) runs(id schema.ID) *planner.Running {
	for _, q := range s.deps.Engine.Running() {
		if q.ID == id {
			return &q
		}
	}
	return nil
}

// results serves a stored result, with support for Range and ETag.
func (s *Server) handleResults(w http.ResponseWriter, r *http.Request) error {
	q := paramsOf(r)
	id, err := schema.ParseID(r.PathValue("id"))
	if err != nil {
		return err
	}
	format, err := negotiateFormat(r, q)
	if err != nil {
		return err
	}
	v, err := s.queries.Get(id, principalOf(r))
	if err != nil {
		return err
	}
	if err := v.CheckResult(); err != nil {
		return err
	}
	defuse := q.text("download") != ""
	f, err := s.queries.OpenResult(r.Context(), v, format, defuse)
	if err != nil {
		return err
	}
	defer f.Close()
	h := w.Header()
	h.Set("Content-Type", format.ContentType())
	h.Set("ETag", fmt.Sprintf("%q", fmt.Sprintf("%s-%s-%t", v.ID, format, defuse)))
	setWarnings(h, v.Warnings)
	if defuse {
		h.Set("Content-Disposition", disposition(q.text("download"), format))
	}
	http.ServeContent(w, r, "", v.Ended.Truncate(time.Second), f)
	return nil
}

// CheckResult returns the reason why the query has no result to read, or nil.
func (v *Status) CheckResult() error {
	switch {
	case v.Expired:
		return errs.New(errs.Gone, "result-expired", "the result of query %s has expired", v.ID).WithHint("run the query again")
	case !v.ended():
		return errs.New(errs.Conflict, "query-running", "query %s is %s: there is no result yet", v.ID, v.State)
	case v.State != StateSucceeded:
		return errs.New(errs.Conflict, "query-failed", "query %s is %s: there is no result", v.ID, v.State)
	}
	return nil
}

// saveResult writes a result as an Arrow stream of at most limit bytes.
func saveResult(ctx context.Context, name string, res *planner.Result, limit int64) (rows, size int64, err error) {
	f, err := os.Create(name)
	if err != nil {
		return 0, 0, fmt.Errorf("create the result: %w", err)
	}
	defer f.Close()
	out := &limitedWriter{w: f, limit: limit}
	first, err := res.Next(ctx)
	if err != nil {
		return 0, 0, err
	}
	rows, err = copyRows(ctx, out, res, first, encode.Arrow, encode.Options{}, func() error { return nil })
	if err != nil {
		return rows, out.size, err
	}
	return rows, out.size, f.Close()
}

// limitedWriter fails after more than limit bytes.
type limitedWriter struct {
	w           io.Writer
	size, limit int64
}

func (c *limitedWriter) Write(p []byte) (int, error) {
	if c.size += int64(len(p)); c.size > c.limit {
		return 0, errs.New(errs.Limit, "result-too-large", "the result exceeds the storage limit of %d bytes", c.limit).WithHint("stream it from /v1/sql instead")
	}
	return c.w.Write(p)
}

// OpenResult opens a result in the given format. Each format is encoded to a file on first use, so that Range and ETag refer to stable bytes.
func (b *Runner) OpenResult(ctx context.Context, v Status, format encode.Format, defuse bool) (*os.File, error) {
	name := b.path(v.ID, "result"+format.Extension())
	if format == encode.Arrow {
		name = b.path(v.ID, resultFile)
	} else if defuse {
		name = b.path(v.ID, "result.defused"+format.Extension())
	}
	if f, err := os.Open(name); err == nil {
		return f, nil
	}
	select {
	case b.encoding <- struct{}{}:
		defer func() { <-b.encoding }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if f, err := os.Open(name); err == nil { // another request encoded it while we waited
		return f, nil
	}
	tmp := name + "." + schema.NewID().String() + ".tmp"
	defer os.Remove(tmp)
	if err := b.convert(ctx, v, tmp, format, encode.Options{Defuse: defuse}); err != nil {
		return nil, err
	}
	if err := os.Rename(tmp, name); err != nil {
		return nil, fmt.Errorf("store the result as %s: %w", format, err)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("open the result: %w", err)
	}
	return f, nil
}

// convert re-encodes the stored Arrow stream.
func (b *Runner) convert(ctx context.Context, v Status, name string, format encode.Format, opts encode.Options) error {
	in, err := os.Open(b.path(v.ID, resultFile))
	if err != nil {
		return errs.New(errs.Gone, "result-expired", "the result of query %s is gone: %w", v.ID, err)
	}
	defer in.Close()
	rows, err := encode.ReadArrow(bufio.NewReaderSize(in, 1<<20))
	if err != nil {
		return fmt.Errorf("read the result: %w", err)
	}
	defer rows.Close()
	f, err := os.Create(name)
	if err != nil {
		return fmt.Errorf("create the result as %s: %w", format, err)
	}
	defer f.Close()
	enc, err := encode.New(format, &limitedWriter{w: f, limit: 16 * b.cfg.MaxResult}, rows.Fields, opts)
	if err != nil {
		return err
	}
	for {
		batch, err := rows.Next(ctx)
		if err != nil {
			return err
		}
		if batch == nil {
			break
		}
		if err := enc.Batch(batch); err != nil {
			return err
		}
	}
	if err := enc.Finish(encode.Footer{Rows: v.Rows, Stats: marshal(v.Stats), Warnings: warningsJSON(v.Warnings)}); err != nil {
		return err
	}
	return f.Close()
}
