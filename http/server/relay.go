package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Pattern is the path prefix of forwarded requests on the peer port.
const MemberPattern = "/api/"

const (
	hasPath         = MemberPattern + "has/" // followed by KIND/NAME; responds with a JSON boolean
	principalHeader = "Assay-Relayed-For"    // the principal, as authenticated by the first node
	statusHeader    = "Assay-Relayed-Status" // the real status; the peer port treats non-2xx as an error
)

// principalKey is the context key for the principal of a forwarded request.
type principalKey struct{}

// ServePeer answers the requests that other members pass on, below MemberPattern: the whole API, without asking for a token again, and
// without passing anything on once more. It must be served where members alone get in. A panic with http.ErrAbortHandler, by which a
// cut result is kept from looking whole, must reach net/http.
func (s *Server) ServePeer(w http.ResponseWriter, r *http.Request) error {
	if what, ok := strings.CutPrefix(r.URL.Path, hasPath); ok {
		kind, name, _ := strings.Cut(what, "/")
		return writeJSON(w, http.StatusOK, s.isLocal(Kind(kind), name))
	}
	r = r.WithContext(context.WithValue(r.Context(), principalKey{}, r.Header.Get(principalHeader)))
	u := *r.URL
	u.Path, u.RawPath = "/"+strings.TrimPrefix(u.Path, MemberPattern), strings.Replace(u.RawPath, MemberPattern, "/", 1)
	r.URL, r.RequestURI = &u, u.RequestURI()
	s.http.Handler.ServeHTTP(&statusTunnel{ResponseWriter: w}, r)
	return nil
}

// statusTunnel always responds with 200 and puts the real status in a header.
type statusTunnel struct {
	http.ResponseWriter
	wroteHeader bool
}

// Unwrap supports http.ResponseController.
func (w *statusTunnel) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *statusTunnel) WriteHeader(status int) {
	if status >= 200 && !w.wroteHeader {
		w.wroteHeader = true
		w.Header().Set(statusHeader, strconv.Itoa(status))
		w.ResponseWriter.WriteHeader(http.StatusOK)
	}
}

// FlushError supports http.ResponseController.
func (w *statusTunnel) FlushError() error {
	w.WriteHeader(http.StatusOK)
	return http.NewResponseController(w.ResponseWriter).Flush()
}

func (w *statusTunnel) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	return w.ResponseWriter.Write(p)
}

// hopHeaders lists the headers that are not forwarded: hop-by-hop headers, credentials and the relay's own.
func hopHeaders() []string {
	return []string{"Connection", "Keep-Alive", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding", "Upgrade", "Expect", "Authorization", "Cookie", statusHeader, principalHeader}
}

// Forward proxies a request to a member, streaming both bodies.
func (s *Server) Forward(w http.ResponseWriter, r *http.Request, node string) error {
	body := borrowBody(r, w)
	defer body.reclaim()
	ctx, stop := context.WithCancel(r.Context())
	defer stop()
	resp, err := s.deps.Members.Call(ctx, node, relayRequest(r, body))
	if err != nil {
		if r.Context().Err() != nil {
			return r.Context().Err()
		}
		return errs.New(errs.Unavailable, "node-unreachable", "the resource is on node %s, which is not responding: %w", node, err).
			WithHint("try again, or check assay cluster status")
	}
	defer resp.Body.Close()
	h := w.Header()
	for name, v := range resp.Header {
		h[name] = v
	}
	status, err := strconv.Atoi(resp.Header.Get(statusHeader))
	if err != nil {
		return errs.New(errs.Unavailable, "bad-answer", "node %s responded without a status", node)
	}
	for _, name := range hopHeaders() {
		h.Del(name)
	}
	if !body.reclaim() {
		h.Set("Connection", "close") // the rest of the request body will not be read
	}
	w.WriteHeader(status)
	if resp.Header.Get("Content-Type") != eventMedia {
		return copyFlushing(w, resp.Body)
	}
	// An event stream must not delay shutdown.
	defer context.AfterFunc(s.drained, stop)()
	if err := copyFlushing(w, resp.Body); s.drained.Err() == nil {
		return err
	}
	return nil
}

func relayRequest(r *http.Request, body *borrowedBody) *http.Request {
	out := r.Clone(r.Context())
	raw := r.URL.RawPath
	if raw != "" {
		raw = MemberPattern + strings.TrimPrefix(raw, "/")
	}
	out.URL = &url.URL{Path: MemberPattern + strings.TrimPrefix(r.URL.Path, "/"), RawPath: raw, RawQuery: r.URL.RawQuery}
	out.RequestURI, out.Host = "", ""
	if out.Body = body; r.ContentLength == 0 {
		out.Body = http.NoBody
	}
	for _, name := range hopHeaders() {
		out.Header.Del(name)
	}
	if out.Header.Get("Accept-Encoding") == "" {
		out.Header.Set("Accept-Encoding", "identity") // stop the transport from negotiating gzip on its own
	}
	out.Header.Set(principalHeader, principalOf(r))
	return out
}

// copyFlushing flushes after every read, so that events are not delayed.
func copyFlushing(w http.ResponseWriter, from io.Reader) error {
	control, buf := http.NewResponseController(w), make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if n > 0 {
			if _, err := w.Write(buf[:n]); err != nil {
				return abort{err}
			}
			if err := control.Flush(); err != nil {
				return abort{err}
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return abort{err}
		}
	}
}

// borrowedBody lends a request body to an HTTP client, which may continue reading after the response has arrived. After reclaim, the connection belongs to net/http again.
type borrowedBody struct {
	from    io.Reader
	control *http.ResponseController
	mu      sync.Mutex // held while reading
	err     error      // sticky read error
}

func borrowBody(r *http.Request, w http.ResponseWriter) *borrowedBody {
	b := &borrowedBody{from: r.Body, control: http.NewResponseController(w)}
	if r.ContentLength == 0 {
		b.err = io.EOF
	}
	return b
}

func (b *borrowedBody) Read(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.from.Read(p)
	b.err = err
	return n, err
}

// Close does nothing; the server closes the body.
func (b *borrowedBody) Close() error { return nil }

// reclaim stops further reads, interrupting a blocked one, and reports whether the body was fully read.
func (b *borrowedBody) reclaim() bool {
	for !b.mu.TryLock() {
		b.control.SetReadDeadline(time.Now()) //nolint:errcheck // fails only on test writers
		time.Sleep(time.Millisecond)
	}
	defer b.mu.Unlock()
	if b.err == nil {
		b.err = http.ErrBodyReadAfterClose
	}
	return errors.Is(b.err, io.EOF)
}
