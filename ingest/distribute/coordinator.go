package distribute

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/storage/errs"
)

// Workers reaches the other nodes; *share.Client implements it. It must be safe for concurrent use.
type Workers interface {
	// Ready lists the nodes that can accept work.
	Ready() []string
	// Convert streams a request to a node's Worker and returns the response, which starts before the request ends.
	// Canceling ctx aborts both.
	Convert(ctx context.Context, node string, work io.ReadCloser) (io.ReadCloser, error)
}

// Limits on distribution.
const (
	// DefaultThreshold is how much of an upload is always converted on the receiving node.
	DefaultThreshold = 256 << 20
	// DefaultRunBytes is the size of a run. Large runs make large segments.
	DefaultRunBytes = 512 << 20

	maxWorkers     = 8                // per upload
	maxRuns        = 2                // outstanding per node: it starts one while writing the other
	maxBacklog     = 16 << 20         // backpressure: unsent bytes per node
	readyEvery     = time.Second      // how often the list of workers is refreshed
	minWait        = 20 * time.Second // for results, once this node is done
	maxRunSegments = 512              // per run; so many partitions are better sorted in one place
)

// Coordinator is the Distributor that uses other nodes. Workers have priority, because this node is busy scanning; it
// converts only the chunks that they have no capacity for.
type Coordinator struct {
	cfg    Config
	load   Load
	spec   []byte // encoded; starts every request
	ctx    context.Context
	cancel context.CancelCauseFunc
	group  sync.WaitGroup

	// Owned by the scanning goroutine until EndInput.
	began     time.Time
	nodes     []string
	refreshed time.Time
	open      map[string]*run
	charset   dialect.CharsetEvidence // of the offloaded chunks

	mu          sync.Mutex
	runs        []*run
	outstanding map[string]int  // runs without a result, per node
	failed      map[string]bool // nodes that get no more work
	stopped     bool
	newResult   bool // since the last PollEvidence
}

// NewCoordinator returns a Coordinator for a load that the protocol Supports.
func NewCoordinator(ctx context.Context, cfg Config, load Load) (*Coordinator, error) {
	spec, err := encodeSpec(&load)
	if err != nil {
		return nil, err
	}
	c := &Coordinator{
		cfg: cfg, load: load, spec: spec,
		open: map[string]*run{}, outstanding: map[string]int{}, failed: map[string]bool{},
	}
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	return c, nil
}

// Offload implements rows.Offloader.
func (c *Coordinator) Offload(ch *rows.Chunk) bool {
	if len(ch.Records) == 0 || c.load.File.BaseOffset+ch.Records[0].Offset < c.cfg.Threshold || !selfContained(ch) {
		return false
	}
	r := c.pickRun()
	if r == nil {
		return false
	}

	if err := r.appendChunk(ch, c.load.File); err != nil {
		c.cfg.Logger.Warn("stopped distributing upload", "delivery", c.load.Delivery, "error", err)
		c.stop()
		return false
	}
	if c.load.Speculative {
		c.charset.Observe(&ch.Chunk)
	}
	if r.size >= c.cfg.RunBytes {
		r.end()
		delete(c.open, r.node)
	}
	return true
}

// pickRun returns the run with the smallest backlog, or nil if all workers are saturated.
func (c *Coordinator) pickRun() (best *run) {
	if time.Since(c.refreshed) > readyEvery {
		c.nodes, c.refreshed = c.cfg.Workers.Ready(), time.Now()
		c.nodes = c.nodes[:min(len(c.nodes), maxWorkers)]
	}

	least := int64(maxBacklog)
	for _, node := range c.nodes {
		r, backlog := c.open[node], int64(0)
		if r != nil {
			backlog = r.backlog()
		}
		if backlog < least && c.admits(node, r) {
			best, least = r, backlog
			if r == nil {
				return c.startRun(node)
			}
		}
	}
	return best
}

// admits reports whether a node may receive more data for run r, or for a new run if r is nil.
func (c *Coordinator) admits(node string, r *run) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.stopped && !c.failed[node] && (r != nil || c.outstanding[node] < maxRuns)
}

func (c *Coordinator) startRun(node string) *run {
	r, err := c.newRun(node)
	if err != nil {
		c.cfg.Logger.Warn("cannot distribute upload", "delivery", c.load.Delivery, "error", err)
		c.stop()
		return nil
	}
	if c.began.IsZero() {
		c.began = time.Now()
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		r.remove()
		return nil
	}

	c.open[node], c.runs = r, append(c.runs, r)
	c.outstanding[node]++
	c.group.Go(func() { c.await(r) })
	return r
}

func (c *Coordinator) await(r *run) {
	res, err := c.runRemotely(r)
	c.mu.Lock()
	defer c.mu.Unlock()

	c.outstanding[r.node]--
	c.newResult = c.newResult || res != nil
	if r.result = res; err != nil {
		c.failed[r.node] = true
		if c.ctx.Err() == nil || !errors.Is(err, context.Canceled) {
			c.cfg.Logger.Warn("worker failed; converting its run locally",
				"delivery", c.load.Delivery, "node", r.node, "error", err)
		}
	} else if c.load.Roles != nil && res.Roles == nil { // its runs must be converted again; see adopt
		c.failed[r.node] = true
	} else if len(res.files) > maxRunSegments {
		c.stopped = true
	}
}

// stop prevents further offloading.
func (c *Coordinator) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stopped = true
}

// EndInput closes all open runs.
func (c *Coordinator) EndInput() {
	for _, r := range c.open {
		r.end()
	}
}

// Cancel aborts the work on other nodes. The runs remain readable.
func (c *Coordinator) Cancel() {
	c.stop()
	c.cancel(context.Canceled)
	c.mu.Lock()
	for _, r := range c.runs {
		_ = r.reader.Close() // never fails
	}
	c.mu.Unlock()
	c.group.Wait()
}

// Close cancels all work and removes the temporary files. The scan must have ended.
func (c *Coordinator) Close() {
	c.Cancel()
	for _, r := range c.runs {
		r.remove()
	}
}

// Wait waits for all results. Stragglers get as much time again as distribution has taken so far.
func (c *Coordinator) Wait(ctx context.Context) error {
	late := time.AfterFunc(max(minWait, time.Since(c.began)), func() {
		c.cancel(errs.New(errs.Timeout, "slow-node", "the worker is much slower than this node"))
	})
	defer late.Stop()
	c.group.Wait()
	return ctx.Err()
}

// selfContained reports whether a chunk scans the same in isolation. An unclosed quote depends on later bytes, and a
// leading LF may complete the previous chunk's CRLF. Workers do not repair records.
func selfContained(ch *rows.Chunk) bool {
	for i := range ch.Records {
		if f := ch.Records[i].Fault; f != csvscan.NoFault && f != csvscan.FaultStrayQuote {
			return false
		}
	}
	return ch.Contiguous && ch.Data[0] != '\n'
}
