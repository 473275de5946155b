package repair

import (
	"context"
	"io"
	"iter"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// source is a peer or the mirror. It writes a whole file or fails.
type source struct {
	repair   *Repair
	node     string    // empty for the mirror
	deferred *[]string // collects the peers to try again as a last resort; nil during that attempt
}

var (
	_ storage.MultiFetcher = (*Repair)(nil)
	_ storage.Fetcher      = source{}
)

// sources yields the responsive peers that appear to have a file, then the other responsive ones, since reports may be
// stale, then the mirror, and then the rest. Asking 99 peers costs less than a miss in the mirror, which lists it.
//
// A source that stays silent is passed over. If no other has the file, it comes up again as a last resort, unless
// gossip considers it dead.
func (r *Repair) sources(c *storage.Replica) iter.Seq[source] {
	return func(yield func(source) bool) {
		rules, key, place := r.rules.Load(), c.Key(), c.PlacementKey()
		var likely, unlikely, slow, dead []string
		for _, m := range rules.members {
			switch {
			case m.ID == r.cfg.Node:
			case !r.alive(m.ID):
				dead = append(dead, m.ID)
			case r.slowSources.contains(m.ID):
				slow = append(slow, m.ID)
			case r.peers.has(rules, m.ID, key, place):
				likely = append(likely, m.ID)
			default:
				unlikely = append(unlikely, m.ID)
			}
		}

		rand.Shuffle(len(likely), func(i, j int) { likely[i], likely[j] = likely[j], likely[i] })
		switch {
		case r.cfg.Mirror == nil:
		case r.replicas.isCold(c): // no peer has a reason to have it
			likely = append(likely, "")
		default:
			unlikely = append(unlikely, "")
		}

		var deferred []string
		for _, node := range slices.Concat(likely, unlikely, slow, dead) {
			if !yield(source{r, node, &deferred}) {
				return
			}
		}

		// The mirror goes last. Gossip vouches for a slow peer, but nothing does for a silent store.
		slices.SortStableFunc(deferred, func(a, b string) int { return boolToInt(a == "") - boolToInt(b == "") })
		for _, node := range deferred {
			if !yield(source{repair: r, node: node}) {
				return
			}
		}
	}
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Sources implements storage.MultiFetcher. The store tries each source until one returns intact bytes.
func (r *Repair) Sources(c storage.Replica) iter.Seq[storage.Fetcher] {
	return func(yield func(storage.Fetcher) bool) {
		for s := range r.sources(&c) {
			if !yield(s) {
				return
			}
		}
	}
}

// Fetch implements storage.Fetcher using the first source that returns any bytes.
func (r *Repair) Fetch(ctx context.Context, seg *schema.Segment, w io.Writer) error {
	c := storage.SegmentReplica(seg)
	return r.fetchFrom(&c, w, func(s source, w io.Writer) error { return s.Fetch(ctx, seg, w) })
}

// FetchFile implements storage.Fetcher.
func (r *Repair) FetchFile(ctx context.Context, table uint32, delivery schema.ID, name string, w io.Writer) error {
	c := storage.Replica{Table: table, Delivery: delivery, File: name}
	return r.fetchFrom(&c, w, func(s source, w io.Writer) error { return s.FetchFile(ctx, table, delivery, name, w) })
}

func (r *Repair) fetchFrom(c *storage.Replica, w io.Writer, fetch func(source, io.Writer) error) error {
	err := errNoReplica(c)
	for s := range r.sources(c) {
		out := &countingWriter{w: w}
		got := fetch(s, out)
		if got == nil || out.n > 0 {
			return got
		}
		if !errs.Is(got, errs.NotFound) {
			err = got
		}
	}
	return err
}

type countingWriter struct {
	w io.Writer
	n int64
}

// Write implements io.Writer.
func (c *countingWriter) Write(p []byte) (int, error) {
	n, err := c.w.Write(p)
	c.n += int64(n)
	return n, err
}

// Fetch writes a segment's bytes.
func (s source) Fetch(ctx context.Context, seg *schema.Segment, w io.Writer) error {
	if s.node == "" {
		if err := s.checkLastResort(ctx, seg); err != nil {
			return err
		}
		return s.fromMirror(ctx, w, func(ctx context.Context, w io.Writer) error {
			return s.repair.cfg.Mirror.Fetch(ctx, seg, w)
		})
	}
	c := storage.SegmentReplica(seg)
	return s.download(ctx, &c, w)
}

// FetchFile writes a side file's bytes.
func (s source) FetchFile(ctx context.Context, table uint32, delivery schema.ID, name string, w io.Writer) error {
	if s.node == "" {
		return s.fromMirror(ctx, w, func(ctx context.Context, w io.Writer) error {
			return s.repair.cfg.Mirror.FetchFile(ctx, table, delivery, name, w)
		})
	}
	return s.download(ctx, &storage.Replica{Table: table, Delivery: delivery, File: name}, w)
}

// checkLastResort keeps a query from waiting for a store that is down once all peers have failed. Unlike a fetch, a
// read of a range gives up on such a store, and still waits for one that only asks to slow down.
func (s source) checkLastResort(ctx context.Context, seg *schema.Segment) error {
	mirror, hasRanges := s.repair.cfg.Mirror.(storage.ColdStore)
	if s.deferred != nil || !hasRanges {
		return nil
	}
	if err := mirror.Ranges(seg)(ctx, make([]byte, 1), 0); errs.Is(err, errs.Unavailable) {
		return errs.New(errs.Unavailable, "store-unavailable",
			"no running node has it, and the mirror does not respond").
			WithHint("start the stopped nodes, or bring the store back")
	}
	return nil
}

// mirrorFailoverTimeout is how long the mirror may take to begin a file while some peers have yet to answer. It allows
// for looking under several keys. The store's own retries would take half an hour to give up.
const mirrorFailoverTimeout = 3 * time.Second

// fromMirror runs a fetch from the mirror, and defers it like that from a silent peer if it does not begin in time.
func (s source) fromMirror(ctx context.Context, w io.Writer, fetch func(context.Context, io.Writer) error) error {
	if s.deferred == nil {
		return fetch(ctx, w)
	}

	attempt, cancel := context.WithCancel(ctx)
	defer cancel()
	out := &firstByteWriter{w: w, late: time.AfterFunc(mirrorFailoverTimeout, cancel)}
	defer out.late.Stop()

	err := fetch(attempt, out)
	wasLate := !out.begun && !out.late.Stop()
	if err == nil || !wasLate {
		return err
	}
	*s.deferred = append(*s.deferred, s.node)
	return errs.New(errs.NotFound, "deferred", "%s will be tried last: it does not respond", s)
}

// firstByteWriter stops a timer at its first write. If the timer has fired by then, it writes nothing.
type firstByteWriter struct {
	w     io.Writer
	late  *time.Timer
	begun bool
}

// Write implements io.Writer.
func (w *firstByteWriter) Write(p []byte) (int, error) {
	if !w.begun && !w.late.Stop() {
		return 0, context.Canceled
	}
	w.begun = true
	return w.w.Write(p)
}

// String names the source in messages.
func (s source) String() string {
	if s.node == "" {
		return "the object store"
	}
	return "node " + s.node
}
