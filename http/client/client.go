// Package client is the Go client for the HTTP API. Start with New, then use Client.Run for SQL, Client.Load or
// Client.Resume for files, and Client.Call or List for any other endpoint, with the types of http/api.
//
// A Client is safe for concurrent use and starts no goroutines of its own.
package client

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
)

// Client calls one server, or the nodes of one cluster.
type Client struct {
	base    string // the first address; send redirects each request to the current server
	servers *servers
	token   string
	http    *http.Client

	// OnWarning, if set, receives the warnings of the responses to Call.
	OnWarning func(text string)
	// Dialect, if set, replaces the user's default dialect. A program that writes its own SQL should set it.
	Dialect string
	// Study, if set, names the study in which a member works.
	Study string
	// ShowsWarnings tells the server that the program shows the warnings of answers, which are then never errors.
	ShowsWarnings bool
}

// New returns a client for the server at base, such as http://127.0.0.1:8080. Given several comma-separated addresses,
// it fails over from one to the next. The token may be empty.
func New(base, token string) (*Client, error) {
	s, err := parseServers(base)
	if err != nil {
		return nil, err
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.DisableCompression = true                    // locally, compression costs more than it saves
	transport.MaxIdleConnsPerHost = transport.MaxIdleConns // the default of 2 makes concurrent requests redial
	transport.ExpectContinueTimeout = 2 * time.Second
	transport.DialContext = (&net.Dialer{Timeout: 10 * time.Second}).DialContext
	return &Client{base: s.all[0], servers: s, token: token, http: &http.Client{Transport: transport}}, nil
}

// Close closes idle connections. The client remains usable.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Problem is an error response from the server (RFC 9457).
type Problem struct {
	Title       string      `json:"title"`
	Status      int         `json:"status"`
	Detail      string      `json:"detail"`
	Code        string      `json:"code"`
	Hint        string      `json:"hint"`
	SQL         *Position   `json:"sql"`
	Suggestions []string    `json:"suggestions"`
	Doubts      []api.Doubt `json:"doubts"`
	Docs        string      `json:"docs,omitempty"` // a path in the server's manual

	RetryAfter time.Duration `json:"-"` // 0 if the server sent no Retry-After

	upload  string // path of the upload concerned, if any
	outcome []byte // the response or job result, which may list the parts of a split
}

// Position is a location in a statement. Line and Column start at 1.
type Position struct {
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	Offset  int    `json:"offset"`
	Length  int    `json:"length"`
	Excerpt string `json:"excerpt"`
}

// Error returns the detail together with the position, suggestions and hint.
func (p *Problem) Error() string {
	s := p.Detail
	if s == "" {
		s = fmt.Sprintf("the server responded with %d %s", p.Status, p.Title)
	}
	if p.SQL != nil && p.SQL.Line > 0 {
		s = fmt.Sprintf("line %d, column %d: %s", p.SQL.Line, p.SQL.Column, s)
	}
	if len(p.Suggestions) > 0 {
		s += "; did you mean " + strings.Join(p.Suggestions, ", ") + "?"
	}

	if p.Hint != "" {
		s += " (" + p.Hint + ")"
	}
	return s
}

// Unreachable reports that the server did not respond.
type Unreachable struct {
	Base string
	Err  error
}

func (u *Unreachable) Error() string {
	return fmt.Sprintf("no response from %s: %v", u.Base, u.Err)
}

// Unwrap returns the transport error.
func (u *Unreachable) Unwrap() error { return u.Err }

// maxErrorBytes limits how much of an error response is read. That of a split has a receipt for each part.
const maxErrorBytes = 16 << 20

// do sends an authenticated request. A status of 400 or above becomes a Problem.
func (c *Client) do(req *http.Request) (*http.Response, error) {
	if c.token != "" {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	if c.Study != "" {
		req.Header.Set(api.StudyHeader, c.Study)
	}
	if c.ShowsWarnings {
		req.Header.Set(api.WarningsHeader, "shown")
	}
	if c.Dialect != "" {
		req.Header.Set(api.DialectHeader, c.Dialect)
	}
	return c.send(req)
}

// sendOnce sends a request to one server, without failover.
func (c *Client) sendOnce(req *http.Request, base string) (*http.Response, error) {
	resp, err := c.http.Do(req)
	if err != nil {
		if ctx := req.Context().Err(); ctx != nil {
			return nil, ctx
		}
		if ue, ok := errors.AsType[*url.Error](err); ok {
			err = ue.Err
		}
		if errors.As(err, new(x509.UnknownAuthorityError)) {
			err = fmt.Errorf("%w (if the cluster has its own, set SSL_CERT_FILE to its ca.crt)", err)
		}
		return nil, &Unreachable{Base: base, Err: err}
	}

	if resp.StatusCode < 400 {
		return resp, nil
	}
	defer resp.Body.Close()

	p := &Problem{Status: resp.StatusCode, Title: http.StatusText(resp.StatusCode)}
	raw, _ := io.ReadAll(io.LimitReader(resp.Body, maxErrorBytes))
	if json.Unmarshal(raw, p) != nil {
		p.Detail, p.Hint = "", proxyHint(resp.StatusCode)
		if bytes.Contains(raw, []byte("HTTP request to an HTTPS server")) { // the words of Go's server
			p.Detail = base + " takes only connections with TLS"
			p.Hint = "set ASSAY_URL to the node's https:// address; sudo keeps it only with -E"
		}
	}

	p.Status, p.outcome = resp.StatusCode, raw
	if seconds, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil && seconds > 0 {
		p.RetryAfter = time.Duration(seconds) * time.Second
	}
	return nil, p
}

// proxyHint explains a refusal that does not come from Assay.
func proxyHint(status int) string {
	switch status {
	case http.StatusRequestEntityTooLarge:
		return "a proxy limits the size of requests; in nginx, set client_max_body_size 0"
	case http.StatusBadGateway:
		return "a proxy lost its connection to the node; a change may still have taken effect"
	case http.StatusGatewayTimeout:
		return "a proxy gave up waiting, so raise its timeout; a change may still have taken effect"
	}
	return ""
}

// Call sends in as JSON and decodes the response into out. Either may be nil.
func (c *Client) Call(ctx context.Context, method, path string, in, out any) error {
	return c.call(ctx, method, path, in, out, nil)
}

// call asks for a job if job is not nil, and fills that instead of out if the server has started one.
func (c *Client) call(ctx context.Context, method, path string, in, out any, job *Job) error {
	var body io.Reader
	if in != nil {
		text, err := marshalText(in)
		if err != nil {
			return fmt.Errorf("encode the request: %w", err)
		}
		body = bytes.NewReader(text)
	}

	req, err := http.NewRequestWithContext(ctx, method, c.base+path, body)
	if err != nil {
		return fmt.Errorf("build request: %w", err)
	}
	if in != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if job != nil {
		req.Header.Set(api.PreferHeader, api.RespondAsync)
	}

	resp, err := c.do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	for _, text := range warningsIn(resp.Header) {
		if c.OnWarning != nil {
			c.OnWarning(text)
		}
	}
	if job != nil && resp.StatusCode == http.StatusAccepted {
		out = job
	}
	if out == nil {
		_, err = io.Copy(io.Discard, resp.Body)
		return err
	}
	if err := json.NewDecoder(resp.Body).Decode(out); err != nil {
		return fmt.Errorf("read response from %s: %w", path, err)
	}
	return nil
}

// Download copies the response body of a GET to w.
func (c *Client) Download(ctx context.Context, path string, w io.Writer) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+path, nil)
	if err != nil {
		return fmt.Errorf("build request: %w", err)
	}

	resp, err := c.do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	if _, err := io.Copy(w, resp.Body); err != nil {
		return fmt.Errorf("the response from %s was truncated: %w", path, err)
	}
	return nil
}

// List reads all pages of a list.
func List[T any](ctx context.Context, c *Client, path string) ([]T, error) {
	return ListWhere[T](ctx, c, path, nil)
}

// ListWhere is like List with additional URL parameters.
func ListWhere[T any](ctx context.Context, c *Client, path string, where url.Values) ([]T, error) {
	more := ""
	if len(where) > 0 {
		more = "&" + where.Encode()
	}

	all, cursor := []T{}, ""
	for {
		var page api.Page[T]
		if err := c.Call(ctx, http.MethodGet, path+"?limit=1000&cursor="+url.QueryEscape(cursor)+more, nil,
			&page); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if page.NextCursor == nil {
			return all, nil
		}
		cursor = *page.NextCursor
	}
}

// replacedByte matches what json.Marshal writes for a byte that is not UTF-8. It never escapes the character U+FFFD.
var replacedByte = regexp.MustCompile(`[^\\](\\\\)*\\ufffd`)

// marshalText is json.Marshal, but refuses a string that is not UTF-8. The server could not tell that it was changed.
func marshalText(v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err == nil && replacedByte.Match(text) {
		return nil, errors.New("it has text that is not UTF-8")
	}
	return text, err
}
