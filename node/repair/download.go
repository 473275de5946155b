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

// downloadTries is how often a download that was cut goes on without having got any further.
const downloadTries = 3

// download writes a file of another node to w, going on where a cut connection left off. It stays with one node: bytes of two would leave nobody
// to blame when the whole does not match.
func (s source) download(ctx context.Context, c *storage.Replica, w io.Writer) error {
	d := &download{source: s, c: c, size: -1}
	for tries := 0; ; {
		before := d.at
		err := d.piece(ctx, w)
		if err == nil && d.at == d.size {
			return nil
		}
		if d.at > before {
			tries = 0
		}
		if tries++; tries == downloadTries || ctx.Err() != nil || err != nil && !errs.Is(err, errs.Unavailable) {
			return fmt.Errorf("fetch %s from %s, at byte %d: %w", c, s, d.at, orShort(err))
		}
		pause(ctx, hearGather)
	}
}

func orShort(err error) error {
	if err == nil {
		return errs.New(errs.Unavailable, "cut-off", "the connection was cut")
	}
	return err
}

// download is one on its way.
type download struct {
	source
	c        *storage.Replica
	at, size int64 // size is -1 until the first answer
}

// piece reads on from where the last one ended for as long as it goes.
func (d *download) piece(ctx context.Context, w io.Writer) error {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, fileURL(copyPath, d.c), nil)
	if err != nil {
		return err
	}
	if d.at > 0 {
		q.Header.Set("Range", fmt.Sprintf("bytes=%d-", d.at))
	}
	resp, err := d.repair.cfg.Call.Call(ctx, d.node, q)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if err := d.sized(resp); err != nil {
		return err
	}
	out := &sink{w: w}
	n, err := io.Copy(out, resp.Body)
	d.at += n
	if out.err != nil {
		return out.err // our own disk's, which another try would meet again
	}
	if err != nil && errs.As(err) == nil {
		err = errs.New(errs.Unavailable, "cut-off", "the connection was cut: %w", err)
	}
	return err
}

// sized takes the file's size from the answer, and holds the answer against what was asked.
func (d *download) sized(resp *http.Response) error {
	size := resp.ContentLength
	if resp.StatusCode == http.StatusPartialContent {
		_, total, _ := strings.Cut(resp.Header.Get("Content-Range"), "/")
		size, _ = strconv.ParseInt(total, 10, 64) // 0 is refused below
	}
	if size < 0 || d.size >= 0 && size != d.size || d.at > 0 && resp.StatusCode != http.StatusPartialContent {
		return errs.New(errs.Corrupt, "bad-answer", "%s answers with another file than before", d.source)
	}
	d.size = size
	return nil
}

// sink tells errors of writing from those of reading.
type sink struct {
	w   io.Writer
	err error
}

// Write passes bytes on.
func (s *sink) Write(p []byte) (int, error) {
	n, err := s.w.Write(p)
	if err != nil {
		s.err = err
	}
	return n, err
}
