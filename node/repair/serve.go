package repair

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The calls between nodes. A file is at copyPath + TABLE/DELIVERY/NAME.
const (
	copyPath      = "/copies/file/"
	doubtPath     = "/copies/doubt/"
	keepPath      = "/copies/keep"
	reportPath    = "/copies/report"
	remainingPath = "/copies/remaining"
)

const filePattern = "{table}/{delivery}/{name}"

// Handler answers a call of another node.
type Handler = func(w http.ResponseWriter, r *http.Request) error

// Handlers are what other nodes call, by pattern of http.ServeMux.
func (r *Repair) Handlers() map[string]Handler {
	return map[string]Handler{
		"GET " + copyPath + filePattern:   r.serveFile,
		"PUT " + copyPath + filePattern:   r.receiveFile,
		"POST " + doubtPath + filePattern: r.serveDoubt,
		"POST " + keepPath:                r.serveKeep,
		"GET " + reportPath:               r.serveReport,
		"GET " + remainingPath:            r.serveRemaining,
	}
}

// call sends a request to a node.
func (r *Repair) call(ctx context.Context, node, method, url string, body io.Reader) (*http.Response, error) {
	q, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return nil, fmt.Errorf("ask node %s: %w", node, err)
	}
	return r.cfg.Call.Call(ctx, node, q)
}

// fileURL is where a file is found below a path.
func fileURL(path string, c *storage.Replica) string {
	return fmt.Sprintf("%s%d/%s/%s", path, c.Table, c.Delivery, url.PathEscape(c.Name()))
}

// fileOf reads which file a request is about.
func fileOf(r *http.Request) (c storage.Replica, err error) {
	table, err := strconv.ParseUint(r.PathValue("table"), 10, 32)
	if err != nil {
		return c, errs.New(errs.Invalid, "bad-path", "%q is no table id", r.PathValue("table"))
	}
	c.Table = uint32(table)
	if c.Delivery, err = schema.ParseID(r.PathValue("delivery")); err != nil {
		return c, err
	}
	c.File = r.PathValue("name")
	if id, ok := strings.CutSuffix(c.File, ".parquet"); ok {
		c.File = ""
		c.Segment, err = schema.ParseID(id)
	}
	return c, err
}

// serveFile gives a file's bytes, or a range of them.
func (r *Repair) serveFile(w http.ResponseWriter, q *http.Request) error {
	c, err := fileOf(q)
	if err != nil {
		return err
	}
	f, err := r.cfg.Store.OpenReplica(c)
	if err != nil {
		return err
	}
	defer f.Close()
	w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeContent(w, q, "", time.Time{}, f)
	return nil
}

// receiveFile takes a file that another node sends. The answer comes once it is durable.
func (r *Repair) receiveFile(w http.ResponseWriter, q *http.Request) error {
	c, err := fileOf(q)
	if err != nil {
		return err
	}
	query := q.URL.Query()
	if c.Bytes, err = strconv.ParseInt(query.Get("bytes"), 10, 64); err != nil || c.Bytes < 0 {
		return errs.New(errs.Invalid, "bad-size", "%q is no size of a file", query.Get("bytes"))
	}
	if err := c.SHA256.UnmarshalText([]byte(query.Get("sha256"))); err != nil {
		return err
	}
	if err := r.cfg.Store.Receive(q.Context(), c, q.Body); err != nil {
		return err
	}
	r.book.lookAgain(&c)
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func receiveURL(c *storage.Replica) string {
	return fmt.Sprintf("%s?bytes=%d&sha256=%s", fileURL(copyPath, c), c.Bytes, c.SHA256)
}

// serveReport tells the news, or waits for some.
func (r *Repair) serveReport(w http.ResponseWriter, q *http.Request) error {
	heard, err := cursorOf(q.URL.Query())
	if err != nil {
		return err
	}
	news, fresh := r.book.report(heard)
	if fresh != nil {
		wait := time.NewTimer(hearFor)
		defer wait.Stop()
		select {
		case <-fresh:
		case <-wait.C:
			w.WriteHeader(http.StatusNoContent)
			return nil
		case <-q.Context().Done():
			return q.Context().Err()
		}
		pause(q.Context(), hearGather) // more may follow at once
		if news, fresh = r.book.report(heard); fresh != nil {
			w.WriteHeader(http.StatusNoContent)
			return nil
		}
	}
	news.free = r.cfg.Free()
	w.Header().Set("Content-Type", "application/octet-stream")
	_, err = w.Write(news.append(nil))
	return err
}

func cursorOf(query url.Values) (c cursor, err error) {
	for name, to := range map[string]*uint64{"run": &c.run, "version": &c.version, "mark": &c.mark, "index": &c.index} {
		if *to, err = strconv.ParseUint(query.Get(name), 10, 64); err != nil {
			return c, errs.New(errs.Invalid, "bad-cursor", "%s=%q is no number", name, query.Get(name))
		}
	}
	return c, nil
}

func writeJSON(w http.ResponseWriter, v any) error {
	w.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(w).Encode(v)
}

// askJSON calls a node and reads its answer.
func (r *Repair) askJSON(ctx context.Context, node, method, url string, body io.Reader, into any) error {
	resp, err := r.call(ctx, node, method, url, body)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(into); err != nil {
		return fmt.Errorf("read the answer of node %s: %w", node, err)
	}
	return nil
}
