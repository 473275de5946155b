package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/loop"
)

// Upload is one file to load. Open is called for every attempt.
type Upload struct {
	Table  string
	Name   string     // file name, used in messages and to detect .gz or .zst
	Values url.Values // source, period and the other parameters
	Open   func() (io.ReadCloser, error)
	Tries  int // maximum number of attempts; 0 means 5
	// Retrying, if set, is called before each retry.
	Retrying func(err error, wait time.Duration)
}

// Receipt has the most commonly used fields of a receipt. Raw is the complete JSON.
type Receipt struct {
	DeliveryID   string   `json:"delivery_id"`
	Table        string   `json:"table"`
	Source       string   `json:"source"`
	Period       string   `json:"period"`
	BytesIn      int64    `json:"bytes_in"`
	RecordsIn    int64    `json:"records_in"`
	Accepted     int64    `json:"accepted"`
	Rejected     int64    `json:"rejected"`
	Excluded     int64    `json:"excluded,omitempty"` // records of erased people
	CatalogIndex uint64   `json:"catalog_index"`
	Duplicate    bool     `json:"duplicate"`
	Rehearsal    bool     `json:"rehearsal"`
	Replaced     *string  `json:"replaced"`
	State        string   `json:"state"`
	HeldFor      string   `json:"held_for"`
	Warnings     []string `json:"warnings"`
	Notes        []string `json:"notes,omitempty"`
	Fixed        []string `json:"fixed,omitempty"`     // what a table's first load decided
	Aftermath    []string `json:"aftermath,omitempty"` // of a revert, for earlier statements
	Raw          []byte   `json:"-"`
}

// maxPause caps the retry delay, including one requested by the server.
const maxPause = 30 * time.Second

// Load sends a file and returns its receipt. Loading the same file twice is a no-op, so it is safe to retry after a
// lost response.
func (c *Client) Load(ctx context.Context, up Upload) (*Receipt, error) {
	tries := up.Tries
	if tries == 0 {
		tries = 5
	}

	for backoff := retryBackoff(); ; {
		receipt, err := c.loadOnce(ctx, up)
		tries--
		if err == nil || tries == 0 || !transient(err) {
			return receipt, err
		}

		pause := backoff.Next()
		if p := (*Problem)(nil); errors.As(err, &p) {
			pause = max(pause, min(p.RetryAfter, maxPause))
		}
		if up.Retrying != nil {
			up.Retrying(err, pause)
		}

		if !loop.Sleep(ctx, pause) {
			return nil, ctx.Err()
		}
	}
}

// transient reports whether the same request may succeed later.
func transient(err error) bool {
	if p, ok := errors.AsType[*Problem](err); ok {
		nodeDown := p.Status == http.StatusBadGateway && p.Code == "" // as a proxy reports it
		return nodeDown || p.Status == http.StatusTooManyRequests || p.Status == http.StatusServiceUnavailable
	}
	var u *Unreachable
	return errors.As(err, &u)
}

func (c *Client) loadOnce(ctx context.Context, up Upload) (*Receipt, error) {
	body, err := up.Open()
	if err != nil {
		return nil, err
	}
	defer body.Close()

	values := url.Values{}
	maps.Copy(values, up.Values)

	values.Set("filename", strings.ToValidUTF8(up.Name, "\ufffd")) // the name of a file can be any bytes
	path := "/v1/tables/" + url.PathEscape(up.Table) + "/load?" + values.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, c.base+path, body)
	if err != nil {
		return nil, fmt.Errorf("build request: %w", err)
	}

	req.ContentLength = lengthOf(body)
	req.Header.Set("Content-Type", "text/csv")
	req.Header.Set("Expect", "100-continue")
	resp, err := c.do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	raw, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, &Unreachable{Base: c.base, Err: fmt.Errorf("the receipt was truncated: %w", err)}
	}

	r := &Receipt{Raw: raw}
	if err := json.Unmarshal(raw, r); err != nil {
		return nil, fmt.Errorf("read the receipt (status %s): %w", strconv.Itoa(resp.StatusCode), err)
	}
	return r, nil
}

// lengthOf returns the bytes remaining in a regular file, or -1 if unknown. A known length lets the kernel copy the
// file straight to the socket; otherwise the body is chunked in user space.
func lengthOf(body io.Reader) int64 {
	f, ok := body.(*os.File)
	if !ok {
		return -1
	}

	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return -1
	}

	at, err := f.Seek(0, io.SeekCurrent)
	if err != nil || at >= info.Size() { // includes empty files: net/http treats a length of 0 as unknown
		return -1
	}
	return info.Size() - at
}

// retryBackoff paces the requests that follow a failure, and pollBackoff those that ask whether some work has ended.
func retryBackoff() loop.Backoff { return loop.Backoff{Min: time.Second, Max: maxPause} }

func pollBackoff() loop.Backoff { return loop.Backoff{Min: 50 * time.Millisecond, Max: time.Second} }

// ApproveIfHeld lets the rows of a load count, even if a finding has held them. The caller needs the right APPROVE.
func (c *Client) ApproveIfHeld(ctx context.Context, r *Receipt) error {
	if r.State != "held" || r.Rehearsal {
		return nil
	}
	return c.Call(ctx, http.MethodPost, "/v1/deliveries/"+r.DeliveryID+"/approve", nil, &Receipt{})
}
