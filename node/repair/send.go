package repair

import (
	"context"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

const (
	sendQuiet = 3 * time.Second        // without a byte taken or an answer, until another node is asked as well
	sendGrace = 2 * time.Second        // for the other holders, once one has the file: what they lack they fetch
	sendLook  = 250 * time.Millisecond // how often that is looked at
)

// Others is how many other members hold segments, and how many copies of each the catalog wants.
func (r *Repair) Others() (others, wanted int) {
	now := r.rules.Load().now()
	for _, id := range now.IDs() {
		others += order(id != r.cfg.Node)
	}
	return others, now.Wanted()
}

// Send puts a file that is durable here on another node too, before the catalog names it: on all members that should hold it, if they
// answer, else on any other, so that two nodes have it when Send returns nil. It fails with Unavailable when no other node takes it.
func (r *Repair) Send(ctx context.Context, c storage.Replica, body io.ReaderAt) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	holders, spares := r.takers(&c)
	s := &sending{repair: r, c: &c, body: body, spares: spares, active: map[string]bool{}, results: make(chan pushed, len(holders)+len(spares))}
	for _, node := range holders {
		s.start(ctx, node)
	}
	if len(s.active) == 0 && !s.another(ctx) {
		return errs.New(errs.Unavailable, "no-second-node", "%s cannot be put on a second node: there is none", &c)
	}
	return s.wait(ctx)
}

// takers lists the other members to send a file to: the living ones that should hold it, then the rest in the order in which they are
// asked when those do not take it.
func (r *Repair) takers(c *storage.Replica) (holders, spares []string) {
	now := r.rules.Load().now()
	for _, id := range now.Holders(c.PlacementKey(), nil) {
		if id != r.cfg.Node && r.takes(id) {
			holders = append(holders, id)
		}
	}
	for _, id := range now.IDs() {
		if id != r.cfg.Node && !slices.Contains(holders, id) {
			spares = append(spares, id)
		}
	}
	rand.Shuffle(len(spares), func(i, j int) { spares[i], spares[j] = spares[j], spares[i] })
	slices.SortStableFunc(spares, func(a, b string) int { return order(r.takes(b)) - order(r.takes(a)) })
	return holders, spares
}

// sending is one file on its way to other nodes.
type sending struct {
	repair  *Repair
	c       *storage.Replica
	body    io.ReaderAt
	spares  []string
	active  map[string]bool // nodes that have not answered; whether others were asked in their place
	results chan pushed
	moved   atomic.Int64 // when a byte was taken last, in nanoseconds
}

// pushed is what became of a file at one node.
type pushed struct {
	node string
	err  error
}

func (s *sending) start(ctx context.Context, node string) {
	s.active[node] = false
	s.moved.Store(time.Now().UnixNano())
	go func() { s.results <- pushed{node, s.push(ctx, node)} }()
}

// another asks one more node.
func (s *sending) another(ctx context.Context) bool {
	if len(s.spares) == 0 {
		return false
	}
	node := s.spares[0]
	s.spares = s.spares[1:]
	s.start(ctx, node)
	return true
}

// wait returns once another node has the file and the others had their time, or when nobody is left to ask.
func (s *sending) wait(ctx context.Context) error {
	tick := time.NewTicker(sendLook)
	defer tick.Stop()
	var arrived time.Time
	var failed error
	for len(s.active) > 0 {
		select {
		case p := <-s.results:
			delete(s.active, p.node)
			if p.err == nil && arrived.IsZero() {
				arrived = time.Now()
			}
			if p.err != nil {
				failed = p.err
				s.repair.log.Warn("another node did not take a copy", "file", s.c.String(), "error", p.err)
			}
			if len(s.active) == 0 && arrived.IsZero() {
				s.another(ctx)
			}
			if !arrived.IsZero() && s.allHang() {
				return nil
			}
		case <-tick.C:
			if !arrived.IsZero() && time.Since(arrived) > sendGrace {
				return nil
			}
			if arrived.IsZero() && time.Since(time.Unix(0, s.moved.Load())) > sendQuiet {
				s.passOver()
				s.another(ctx)
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if arrived.IsZero() {
		return errs.New(errs.Unavailable, "no-second-node", "%s cannot be put on a second node: %w", s.c, failed).
			WithHint("wait until another node is up, or load with ack=local and let repair copy it later")
	}
	return nil
}

// passOver notes that the nodes asked so far hang: their disks, most of the time, for the rest of them answers.
func (s *sending) passOver() {
	for node := range s.active {
		s.active[node] = true
		s.repair.hanging.note(node)
	}
}

// allHang reports whether nobody is left who could answer soon.
func (s *sending) allHang() bool {
	for _, hangs := range s.active {
		if !hangs {
			return false
		}
	}
	return true
}

func (s *sending) push(ctx context.Context, node string) error {
	body := &taken{SectionReader: io.NewSectionReader(s.body, 0, s.c.Bytes), moved: &s.moved}
	q, err := http.NewRequestWithContext(ctx, http.MethodPut, receiveURL(s.c), io.NopCloser(body))
	if err != nil {
		return err
	}
	q.ContentLength = s.c.Bytes
	if s.c.Bytes == 0 {
		q.Body = http.NoBody
	}
	resp, err := s.repair.cfg.Call.Call(ctx, node, q)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

// taken notes when bytes are taken.
type taken struct {
	*io.SectionReader
	moved *atomic.Int64
}

// Read reads on.
func (t *taken) Read(p []byte) (int, error) {
	t.moved.Store(time.Now().UnixNano())
	return t.SectionReader.Read(p)
}
