package repair

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// downloadTries limits consecutive attempts that make no progress, so it does not depend on the size of a file.
const downloadTries = 3

// failoverTimeout is how long a peer may be silent before the next source is tried. The kernel of a hung process still
// accepts connections, so no error would arrive. A silent peer is remembered, so it costs this once in stallPenalty.
const failoverTimeout = 500 * time.Millisecond

// download copies a peer's file to w, resuming after broken connections. It never switches peers, so a checksum
// mismatch identifies the bad replica.
func (s source) download(ctx context.Context, c *storage.Replica, w io.Writer) error {
	d := &download{source: s, c: c, size: -1}
	return d.run(ctx, w)
}

// run writes the rest of the file or range to w.
func (d *download) run(ctx context.Context, w io.Writer) error {
	s := d.source
	for tries := 0; ; {
		before := d.offset
		err := d.resume(ctx, w)
		if err == nil && d.offset == cmp.Or(d.end, d.size) {
			s.repair.slowSources.remove(s.node)
			return nil
		}
		if d.offset > before {
			tries = 0
		}

		// With nothing to resume, the other sources come before a retry.
		if errs.Is(err, errs.Unavailable) && s.deferred != nil && (d.silent.Load() || d.size < 0) {
			return s.failOver(err)
		}
		hopeless := !s.repair.alive(s.node) || err != nil && !errs.Is(err, errs.Unavailable)
		if tries++; tries == downloadTries || ctx.Err() != nil || hopeless {
			return fmt.Errorf("fetch %s from %s, at byte %d: %w", d.c, s, d.offset, orTruncated(err))
		}
		loop.Sleep(ctx, debounceDelay)
	}
}

// failOver defers a peer until the other sources have been tried. The result is NotFound only because its attempt as a
// last resort will give the verdict.
func (s source) failOver(cause error) error {
	s.repair.slowSources.add(s.node)
	if !s.repair.alive(s.node) {
		return cause
	}
	*s.deferred = append(*s.deferred, s.node)
	return errs.New(errs.NotFound, "deferred", "%s will be tried last: %w", s, cause)
}

func orTruncated(err error) error {
	if err == nil {
		return errs.New(errs.Unavailable, "cut-off", "the connection was cut")
	}
	return err
}

// download is a resumable transfer from one peer.
type download struct {
	source
	c            *storage.Replica
	offset, size int64       // size is -1 until the first response
	end          int64       // of a range; 0 for the whole file
	silent       atomic.Bool // the peer exceeded failoverTimeout
}

// resume copies from the current offset until the response ends.
func (d *download) resume(ctx context.Context, w io.Writer) error {
	if d.deferred == nil && d.repair.alive(d.node) {
		return d.request(ctx, w)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	idle := time.AfterFunc(failoverTimeout, func() { d.silent.Store(true); cancel() })
	defer idle.Stop()

	err := d.request(ctx, idleWriter{w, idle})
	if err != nil && d.silent.Load() {
		return errs.New(errs.Unavailable, "node-silent", "%s stopped responding", d.source)
	}
	return err
}

// idleWriter restarts a timer after each write. Time spent writing is not the peer's fault.
type idleWriter struct {
	w    io.Writer
	idle *time.Timer
}

// Write implements io.Writer.
func (w idleWriter) Write(p []byte) (int, error) {
	w.idle.Stop()
	defer w.idle.Reset(failoverTimeout)
	return w.w.Write(p)
}

func (d *download) request(ctx context.Context, w io.Writer) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, fileURL(copyPath, d.c), nil)
	if err != nil {
		return err
	}
	if d.end > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", d.offset, d.end-1))
	} else if d.offset > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=%d-", d.offset))
	}

	resp, err := d.repair.cfg.Call.Call(ctx, d.node, req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	if err := d.checkResponse(resp); err != nil {
		return err
	}

	out := &errorWriter{w: w}
	n, err := io.Copy(out, resp.Body)
	d.offset += n
	if out.err != nil {
		return out.err // a local write error; retrying would not help
	}
	if err != nil && errs.As(err) == nil {
		err = errs.New(errs.Unavailable, "cut-off", "the connection was cut: %w", err)
	}
	return err
}

// checkResponse records the file size and verifies that resp continues the same file.
func (d *download) checkResponse(resp *http.Response) error {
	size := resp.ContentLength
	if resp.StatusCode == http.StatusPartialContent {
		_, total, _ := strings.Cut(resp.Header.Get("Content-Range"), "/")
		size, _ = strconv.ParseInt(total, 10, 64) // 0 is refused below
	}
	if size < 0 || d.size >= 0 && size != d.size || d.offset > 0 && resp.StatusCode != http.StatusPartialContent {
		return errs.New(errs.Corrupt, "bad-answer", "%s resumed with a different file", d.source)
	}
	d.size = size
	return nil
}

// errorWriter records write errors, to distinguish them from read errors after io.Copy.
type errorWriter struct {
	w   io.Writer
	err error
}

// Write implements io.Writer.
func (s *errorWriter) Write(p []byte) (int, error) {
	n, err := s.w.Write(p)
	if err != nil {
		s.err = err
	}
	return n, err
}
