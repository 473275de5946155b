package share

import (
	"context"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

const path = "/share"

// DefaultConcurrency is the number of runs that a node converts for others at once.
const DefaultConcurrency = 4

// Caller sends requests to peers; *peer.Network implements it. A non-2xx response is returned as the peer's error.
// Canceling ctx closes the connection.
type Caller interface {
	Call(ctx context.Context, node string, r *http.Request) (*http.Response, error)
}

// Client implements distribute.Workers and ingest.Cluster.
type Client struct {
	self  string
	to    Caller
	nodes func() []string
}

// NewClient returns a node's Client. nodes lists the live members that store segments, and may include self.
func NewClient(self string, to Caller, nodes func() []string) *Client {
	return &Client{self, to, nodes}
}

// Ready lists the nodes that can accept work.
func (c *Client) Ready() []string {
	return slices.DeleteFunc(slices.Clone(c.nodes()), func(id string) bool { return id == c.self })
}

// Convert sends a run to a node. The response ends with io.EOF only on success.
func (c *Client) Convert(ctx context.Context, node string, request io.ReadCloser) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, path, request)
	if err != nil {
		return nil, err
	}
	resp, err := c.to.Call(ctx, node, r)
	if err != nil {
		return nil, err
	}
	return resp.Body, nil
}

// Loader converts runs; *ingest.Loader implements it.
type Loader interface {
	ConvertRun(ctx context.Context, work io.ReadCloser, to io.Writer) error
}

// Server converts runs for other nodes.
type Server struct {
	loader    Loader
	semaphore chan struct{}
}

// NewServer returns a Server with the given concurrency, or DefaultConcurrency for 0. Excess runs are refused rather
// than queued, since the sender can convert them itself.
func NewServer(l Loader, concurrency int) *Server {
	if concurrency <= 0 {
		concurrency = DefaultConcurrency
	}
	return &Server{l, make(chan struct{}, concurrency)}
}

// Register adds the handler to the peer port.
func (s *Server) Register(handle func(pattern string, h func(w http.ResponseWriter, r *http.Request) error)) {
	handle("POST "+path, s.serve)
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) error {
	select {
	case s.semaphore <- struct{}{}:
		defer func() { <-s.semaphore }()
	default:
		return errs.New(errs.Busy, "too-much-help", "this node is at its limit of concurrent runs for other nodes (%d)",
			cap(s.semaphore))
	}
	control := http.NewResponseController(w)
	return s.loader.ConvertRun(r.Context(), requestBody{r.Body, control}, &flushWriter{w, control})
}

// requestBody can be closed during a read.
type requestBody struct {
	io.Reader
	control *http.ResponseController
}

// Close interrupts a blocked read, which makes the connection unusable.
func (b requestBody) Close() error { return b.control.SetReadDeadline(time.Unix(1, 0)) }

// flushWriter flushes after every write.
type flushWriter struct {
	w       io.Writer
	control *http.ResponseController
}

func (p *flushWriter) Write(b []byte) (int, error) {
	n, err := p.w.Write(b)
	if err == nil {
		err = p.control.Flush()
	}
	return n, err
}
