package repair

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

// downloadTries limits consecutive attempts that make no progress.
const downloadTries = 3

// download copies a peer's file to w, resuming after broken connections. It never switches peers, so a checksum
// mismatch identifies the bad replica.
func (s source) download(ctx context.Context, c *storage.Replica, w io.Writer) error {
	d := &download{source: s, c: c, size: -1}
	for tries := 0; ; {
		before := d.offset
		err := d.resume(ctx, w)
		if err == nil && d.offset == d.size {
			return nil
		}
		if d.offset > before {
			tries = 0
		}
		if tries++; tries == downloadTries || ctx.Err() != nil || err != nil && !errs.Is(err, errs.Unavailable) {
			return fmt.Errorf("fetch %s from %s, at byte %d: %w", c, s, d.offset, orShort(err))
		}
		sleep(ctx, debounceDelay)
	}
}

func orShort(err error) error {
	if err == nil {
		return errs.New(errs.Unavailable, "cut-off", "the connection was cut")
	}
	return err
}

// download is a resumable transfer from one peer.
type download struct {
	source
	c            *storage.Replica
	offset, size int64 // size is -1 until the first response
}

// resume copies from the current offset until the response ends.
func (d *download) resume(ctx context.Context, w io.Writer) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, fileURL(copyPath, d.c), nil)
	if err != nil {
		return err
	}
	if d.offset > 0 {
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
