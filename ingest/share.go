package ingest

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

// Helpers are other nodes that convert some of a large upload: a *share.Client. It must be safe for concurrent use.
type Helpers interface {
	// Ready lists the nodes that could help now.
	Ready() []string
	// Help has a node's Loader.Help do some work, and returns its answer, which begins before all of the work was read. Ending ctx ends both.
	Help(ctx context.Context, node string, work io.ReadCloser) (io.ReadCloser, error)
}

// Limits of what goes to other nodes.
const (
	// DefaultShareFrom is how much text of an upload is converted where it arrives, whatever others could do.
	DefaultShareFrom = 256 << 20
	// DefaultRunBytes is the text that a node converts into segments of their own.
	DefaultRunBytes = 512 << 20

	maxHelpers   = 8                // of one upload; each has up to two runs in files here
	maxRuns      = 2                // of one node whose parts are not here yet: it begins the next while it writes the last
	maxBehind    = 16 << 20         // bytes that wait for a node, beyond which it gets no more
	readyEvery   = time.Second      // how often it is asked who could help
	leastWait    = 20 * time.Second // for parts, once this node has nothing left to do
	manySegments = 512              // of one run: rows that fall into so many partitions are better sorted in one place
)

// sharing gives chunks of a text to other nodes and takes in what they make of them. They come first: this node has the text to decode, hash and
// scan, which nobody else can, and converts what they have no room for. A nil sharing gives nothing away.
type sharing struct {
	ld     *load
	txt    *text
	draft  *storage.Draft
	order  []byte
	infer  bool // the conversion is a forecast
	ctx    context.Context
	cancel context.CancelCauseFunc
	group  sync.WaitGroup
	began  time.Time
	gone   atomic.Int64 // bytes of text that were given away

	// Of the goroutine that scans, until the feed has ended.
	nodes []string
	asked time.Time
	open  map[string]*run
	utf8  bool // characters beyond ASCII went away that are UTF-8, or no Windows-1252

	mu    sync.Mutex
	runs  []*run
	busy  map[string]int  // runs whose parts are not here
	out   map[string]bool // nodes that are not asked again
	full  bool            // nobody is
	fresh bool            // a part has come
}

// share returns what spreads the conversion of a text to a target over nodes; nil when it stays here.
func (ld *load) share(ctx context.Context, txt *text, t *target, draft *storage.Draft, infer bool) (*sharing, error) {
	if ld.l.cfg.Helpers == nil || !ld.spread || txt.dialect.Format != "" || txt.width > manyColumns {
		return nil, nil
	}
	if txt.emptyLinesAreNull() { // an order cannot say so
		return nil, nil
	}
	order, err := newOrder(ld, txt, t, infer)
	if err != nil {
		return nil, err
	}
	s := &sharing{ld: ld, txt: txt, draft: draft, order: order, infer: infer, open: map[string]*run{}, busy: map[string]int{}, out: map[string]bool{}}
	s.ctx, s.cancel = context.WithCancelCause(ctx)
	return s, nil
}

// take gives a chunk away; false when it is to be converted here. What the scanner makes of a quote that is not closed depends on the bytes behind the
// chunk, so that stays; and so does a chunk whose first byte could be the second half of the line end before it.
func (s *sharing) take(j *job) bool {
	ch, txt := &j.chunk, s.txt
	if j.first+j.behind > 0 || len(ch.Records) == 0 || txt.base+ch.Records[0].Offset < s.ld.l.cfg.ShareFrom || ch.Data[0] == '\n' {
		return false
	}
	for i := range ch.Records {
		if f := ch.Records[i].Fault; f != csvscan.NoFault && f != csvscan.FaultStrayQuote {
			return false
		}
	}
	r := s.run()
	if r == nil {
		return false
	}
	if s.infer && !s.utf8 && ch.High {
		s.utf8 = speaksAgainst1252(ch.Data)
	}
	if err := r.put(ch, txt); err != nil {
		s.ld.l.cfg.Logger.Warn("an upload is not shared any more", "delivery", s.ld.id, "error", err)
		s.stop()
		return false
	}
	s.gone.Add(spanOf(ch))
	if r.given >= s.ld.l.cfg.RunBytes {
		r.end()
		delete(s.open, r.node)
	}
	return true
}

// run returns the one with the least that waits to be sent, if any has room.
func (s *sharing) run() (best *run) {
	if time.Since(s.asked) > readyEvery {
		s.nodes, s.asked = s.ld.l.cfg.Helpers.Ready(), time.Now()
		s.nodes = s.nodes[:min(len(s.nodes), maxHelpers)]
	}
	least := int64(maxBehind)
	for _, node := range s.nodes {
		r, behind := s.open[node], int64(0)
		if r != nil {
			behind = r.behind()
		}
		if behind < least && s.admits(node, r) {
			best, least = r, behind
			if r == nil {
				return s.start(node)
			}
		}
	}
	return best
}

// admits reports whether a node may get more, into a run or, if that is nil, into a new one.
func (s *sharing) admits(node string, r *run) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.full && !s.out[node] && (r != nil || s.busy[node] < maxRuns)
}

func (s *sharing) start(node string) *run {
	r, err := s.ld.newRun(node, s.order, s.txt)
	if err != nil {
		s.ld.l.cfg.Logger.Warn("an upload is not shared", "delivery", s.ld.id, "error", err)
		s.stop()
		return nil
	}
	if s.began.IsZero() {
		s.began = time.Now()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.full {
		r.remove()
		return nil
	}
	s.open[node], s.runs = r, append(s.runs, r)
	s.busy[node]++
	s.group.Go(func() { s.await(r) })
	return r
}

func (s *sharing) await(r *run) {
	part, err := s.ask(r)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.busy[r.node]--
	s.fresh = s.fresh || part != nil
	if r.part = part; err != nil {
		s.out[r.node] = true
		if s.ctx.Err() == nil || !errors.Is(err, context.Canceled) {
			s.ld.l.cfg.Logger.Warn("another node did not convert its share of an upload; it is done here", "delivery", s.ld.id, "node", r.node, "error", err)
		}
	} else if len(part.files) > manySegments {
		s.full = true
	}
}

// stop gives nothing away any more.
func (s *sharing) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.full = true
}

// elsewhere is the bytes of text that other nodes were given, for progress reports while the feed runs.
func (s *sharing) elsewhere() int64 {
	if s == nil {
		return 0
	}
	return s.gone.Load()
}

// end says that the text was scanned to its end, or will not be.
func (s *sharing) end() {
	if s == nil {
		return
	}
	for _, r := range s.open {
		r.end()
	}
}

// used tells, once the feed has ended, whether anything was given away.
func (s *sharing) used() bool { return s != nil && len(s.runs) > 0 }

// halt ends what other nodes do. The runs are all there still.
func (s *sharing) halt() {
	if s == nil {
		return
	}
	s.stop()
	s.cancel(context.Canceled)
	s.mu.Lock()
	for _, r := range s.runs {
		_ = r.reader.Close() // it only read
	}
	s.mu.Unlock()
	s.group.Wait()
}

// close removes the files too, once the feed has ended.
func (s *sharing) close() {
	if s == nil {
		return
	}
	s.halt()
	for _, r := range s.runs {
		r.remove()
	}
}

// wait returns when all other nodes have answered, or have had as long again as the sharing took until now.
func (s *sharing) wait(ctx context.Context) error {
	late := time.AfterFunc(max(leastWait, time.Since(s.began)), func() {
		s.cancel(errs.New(errs.Timeout, "slow-node", "it takes much longer than this node did"))
	})
	defer late.Stop()
	s.group.Wait()
	return ctx.Err()
}

// gather takes in what the other nodes converted, and does here what they did not.
func (w *writing) gather(ctx context.Context) error {
	s := w.sharing
	if !s.used() {
		return nil
	}
	if err := s.wait(ctx); err != nil {
		return err
	}
	for _, r := range s.runs {
		err := error(errs.New(errs.Corrupt, "no-part", "nothing came of it"))
		if r.part != nil {
			err = w.join(s, r)
		}
		if errs.Is(err, errs.Corrupt) {
			if err = s.here(ctx, r); err == nil {
				err = w.join(s, r)
			}
		}
		if err != nil {
			return err
		}
	}
	if s.draft.Partitions() > MaxLoadPartitions {
		return tooManyPartitions(w.target.table)
	}
	return nil
}

// join adds a part to the load's books and segments.
func (w *writing) join(s *sharing, r *run) error {
	p := r.part
	if err := p.check(r, len(w.hashes)); err != nil {
		return err
	}
	if err := s.draft.Adopt(p.written, p.files); err != nil {
		return err
	}
	for i := range w.hashes {
		w.hashes[i].Add(p.Hashes[i])
		w.nulls[i] += p.Nulls[i]
	}
	w.rows += p.Rows
	w.profile.join(p.Codes)
	w.ledger.join(p)
	return nil
}
