package repair

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// fetchAlways fetches what is lacking, one file after the other.
func (r *Repair) fetchAlways(ctx context.Context) {
	for ctx.Err() == nil {
		c, ok, more := r.book.next()
		if !ok {
			select {
			case <-more:
			case <-ctx.Done():
			}
			continue
		}
		err := r.fetch(ctx, &c)
		if err != nil && ctx.Err() == nil {
			if !wanted(r.cfg.Catalog.Snapshot(), &c) {
				r.book.forget(&c)
				continue
			}
			r.log.Debug("a file that belongs here could not be fetched and will be tried again", "file", c.String(), "error", err)
		}
		r.book.fetched(&c, err)
		r.note(err)
	}
}

// fetch brings one file here, from the first place that has a sound one.
func (r *Repair) fetch(ctx context.Context, c *storage.Replica) error {
	if c.Bytes >= largeFile {
		select {
		case r.large <- struct{}{}:
			defer func() { <-r.large }()
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	err := errNowhere(c)
	for s := range r.places(c) {
		got := r.receive(ctx, s, c)
		if got == nil {
			r.moved.fetched.Add(1)
			r.moved.fetchedBytes.Add(c.Bytes)
			return nil
		}
		if ctx.Err() != nil || errs.Is(got, errs.DiskFull) {
			return got
		}
		if errs.Is(got, errs.Corrupt) {
			r.ReportCorrupt(ctx, s, *c)
		}
		if !errs.Is(got, errs.NotFound) {
			err = got
		}
	}
	return err
}

// receive lets one source write to the store.
func (r *Repair) receive(ctx context.Context, s source, c *storage.Replica) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	body, to := io.Pipe()
	sent := make(chan error, 1)
	go func() {
		err := r.send(ctx, s, c, &limited{ctx: ctx, repair: r, w: to})
		to.CloseWithError(err) // always nil
		sent <- err
	}()
	err := r.cfg.Store.Receive(ctx, *c, body)
	body.CloseWithError(errEnough) // always nil
	cancel()
	if from := <-sent; err != nil && from != nil && !errors.Is(from, errEnough) {
		return from
	}
	return err
}

// errEnough stops a source whose bytes nobody wants any more.
var errEnough = errors.New("no more is wanted")

func (r *Repair) send(ctx context.Context, s source, c *storage.Replica, w io.Writer) error {
	if !c.Segment.IsZero() {
		return s.Fetch(ctx, r.segment(c), w)
	}
	return s.FetchFile(ctx, c.Table, c.Delivery, c.File, w)
}

// segment finds the catalog's entry: the object store keeps segments by partition.
func (r *Repair) segment(c *storage.Replica) *schema.Segment {
	for seg := range r.cfg.Catalog.Snapshot().SegmentsOf(c.Delivery) {
		if seg.ID == c.Segment {
			return seg
		}
	}
	return &schema.Segment{ID: c.Segment, Table: c.Table, Delivery: c.Delivery, Bytes: c.Bytes, SHA256: c.SHA256}
}

// limited writes no faster than repairs may fetch.
type limited struct {
	ctx    context.Context
	repair *Repair
	w      io.Writer
}

// Write waits for its turn.
func (l *limited) Write(p []byte) (n int, err error) {
	for len(p) > 0 {
		some := p[:min(len(p), limitBurst)]
		if err := l.repair.limit.WaitN(l.ctx, len(some)); err != nil {
			return n, fmt.Errorf("wait for bandwidth: %w", err)
		}
		k, err := l.w.Write(some)
		n += k
		if err != nil {
			return n, err
		}
		p = p[k:]
	}
	return n, nil
}

// note keeps the last error for the status, and has what failed tried again after a while.
func (r *Repair) note(err error) {
	r.trouble.Lock()
	defer r.trouble.Unlock()
	if err == nil {
		r.trouble.wait = 0
		return
	}
	r.trouble.last, r.trouble.at = err, time.Now()
	if r.trouble.timer == nil {
		r.trouble.wait = min(max(2*r.trouble.wait, retryFirst), retryMost)
		r.trouble.timer = time.AfterFunc(r.trouble.wait, r.again)
	}
}

// again makes ready what failed.
func (r *Repair) again() {
	r.trouble.Lock()
	if r.trouble.timer != nil {
		r.trouble.timer.Stop()
		r.trouble.timer = nil
	}
	r.trouble.Unlock()
	r.book.retry()
}

// ReportCorrupt implements storage.Several: a node that gave wrong bytes is told, so that it looks at its copy and heals it.
func (r *Repair) ReportCorrupt(ctx context.Context, from storage.Fetcher, c storage.Replica) {
	s, ok := from.(source)
	r.moved.refused.Add(1)
	r.log.Warn("a copy was refused: its bytes are not the right ones", "file", c.String(), "from", s.String())
	if !ok || s.node == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, callPatience)
	defer cancel()
	if resp, err := r.call(ctx, s.node, http.MethodPost, fileURL(doubtPath, &c), nil); err == nil {
		resp.Body.Close()
	}
}

// serveDoubt looks at a file that another node refused, and replaces it when it is damaged. Nobody waits for that.
func (r *Repair) serveDoubt(w http.ResponseWriter, q *http.Request) error {
	c, err := fileOf(q)
	if err != nil {
		return err
	}
	select {
	case r.doubted <- c:
	default: // a scan or a verification will find it
	}
	w.WriteHeader(http.StatusAccepted)
	return nil
}

// examine heals what others refused.
func (r *Repair) examine(ctx context.Context) {
	for {
		select {
		case c := <-r.doubted:
			if err := r.ensure(ctx, &c); err != nil && ctx.Err() == nil {
				r.log.Warn("a file that another node found damaged could not be replaced", "file", c.String(), "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

func (r *Repair) ensure(ctx context.Context, c *storage.Replica) error {
	view := r.cfg.Catalog.Snapshot()
	if !c.Segment.IsZero() {
		for seg := range view.SegmentsOf(c.Delivery) {
			if seg.ID == c.Segment {
				return r.cfg.Store.Ensure(ctx, seg)
			}
		}
		return nil
	}
	d, ok := view.Delivery(c.Delivery)
	if !ok {
		return nil
	}
	for _, f := range d.Files {
		if f.Name == c.File {
			return r.cfg.Store.EnsureFile(ctx, c.Table, c.Delivery, storage.FileRef(f))
		}
	}
	return nil
}
