package repair_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
)

const remoteRows = 50_000

// remoteSegment is a real segment on two of three nodes. It is also their mirror, and counts what they transfer.
type remoteSegment struct {
	silentMirror // a whole file never arrives

	segment     schema.Segment
	body        []byte
	holders     []*node
	reader      *node
	transferred atomic.Int64
}

func (*remoteSegment) IsCold(*schema.Segment) bool { return false }

func (r *remoteSegment) Ranges(*schema.Segment) storage.RangeReader {
	return func(_ context.Context, p []byte, offset int64) error {
		r.transferred.Add(int64(copy(p, r.body[offset:])))
		return nil
	}
}

// meteredCaller counts the bytes of the files that a node receives.
type meteredCaller struct {
	repair.Caller
	bytes *atomic.Int64
}

func (c meteredCaller) Call(ctx context.Context, to string, req *http.Request) (*http.Response, error) {
	resp, err := c.Caller.Call(ctx, to, req)
	if err == nil && strings.Contains(req.URL.Path, "/file/") {
		c.bytes.Add(resp.ContentLength)
	}
	return resp, err
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func withRemoteSegment(t *testing.T, mirrored bool, test func(*testing.T, *remoteSegment)) {
	store := newStore(t)
	draft, err := store.Begin(t.Context(), schema.NewID(), storagetest.Table(), storage.DraftOptions{})
	check(t, err)
	rows := storagetest.Source(storagetest.Rows("H1", 0, remoteRows))
	check(t, draft.Write(t.Context(), []schema.Value{schema.TextValue("H1")}, rows))
	sealed, err := draft.Seal(t.Context())
	check(t, err)

	r := &remoteSegment{segment: sealed.Segments[0]}
	r.body, err = os.ReadFile(store.SegmentPath(&r.segment))
	check(t, err)
	configure := func(c *repair.Config) {
		c.Call = meteredCaller{c.Call, &r.transferred}
		if mirrored {
			c.Mirror = r
		}
	}
	inWorld(t, 3, 0, configure, func(t *testing.T, w *world) {
		for _, n := range w.nodes {
			if !slices.Contains(n.repair.Holders(r.segment.ID), n.id) {
				r.reader = n
				continue
			}
			r.holders = append(r.holders, n)
			check(t, n.store.Receive(t.Context(), storage.SegmentReplica(&r.segment), bytes.NewReader(r.body)))
		}
		slices.SortFunc(r.holders, func(a, b *node) int { return strings.Compare(a.id, b.id) })
		test(t, r)
	})
}

// sumInPlace adds up the column n on the node that lacks the segment.
func (r *remoteSegment) sumInPlace(ctx context.Context) (sum int64, err error) {
	s, err := r.reader.store.Scan(ctx, &scan.Request{
		Table: storagetest.Table(), Segments: []schema.Segment{r.segment}, Columns: []uint32{2}, Output: 1,
		InPlace: true,
	})
	if err != nil {
		return 0, err
	}
	defer s.Close()

	for rows := s.Reader(); ; {
		b, err := rows.Next(ctx)
		if b == nil || err != nil {
			return sum, err
		}
		for row := range b.Len {
			sum += b.Cols[0].Int64(row)
		}
	}
}

func (r *remoteSegment) checkSum(t *testing.T) {
	t.Helper()
	if sum, err := r.sumInPlace(t.Context()); err != nil || sum != remoteRows*(remoteRows-1)/2 {
		t.Fatalf("the sum is %d: %v", sum, err)
	}
}

func TestScanReadsOnlyRangesOfARemoteSegment(t *testing.T) {
	for name, fail := range map[string]func(first, second *node){
		"both holders live": func(_, _ *node) {},
		"one is dead":       func(first, _ *node) { first.halt(false) },
		"one hangs":         func(first, _ *node) { first.do(func() { first.paused = true }) },
		"only the mirror is left": func(first, second *node) {
			first.halt(false)
			second.halt(false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRemoteSegment(t, true, func(t *testing.T, r *remoteSegment) {
				fail(r.holders[0], r.holders[1])
				r.checkSum(t)
				if got := r.transferred.Load(); got == 0 || got > r.segment.Bytes/5 {
					t.Errorf("one narrow column has taken %d of %d bytes", got, r.segment.Bytes)
				}
			})
		})
	}
}

func TestDamagedRangesGiveNoWrongAnswer(t *testing.T) {
	damage := func(t *testing.T, r *remoteSegment, holder *node) {
		spoiled := bytes.Clone(r.body)
		clear(spoiled[4 : len(spoiled)/2]) // the pages, but not the index
		replica := storage.SegmentReplica(&r.segment)
		replica.SHA256 = sha256.Sum256(spoiled)
		check(t, holder.store.RemoveDelivery(replica.Table, replica.Delivery))
		check(t, holder.store.Receive(t.Context(), replica, bytes.NewReader(spoiled)))
	}
	for holder := range 2 {
		withRemoteSegment(t, false, func(t *testing.T, r *remoteSegment) {
			damage(t, r, r.holders[holder])
			r.checkSum(t)
		})
	}
	withRemoteSegment(t, false, func(t *testing.T, r *remoteSegment) {
		damage(t, r, r.holders[0])
		damage(t, r, r.holders[1])
		if _, err := r.sumInPlace(t.Context()); !errs.Is(err, errs.Corrupt) {
			t.Errorf("without an intact copy: %v", err)
		}
	})
}
