package pieces_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// log is a catalog of one node, which remembers every command.
type log struct {
	mu      sync.Mutex
	machine *catalog.Machine
	written []byte
}

func (l *log) Snapshot() *catalog.Snapshot           { return l.machine.Snapshot() }
func (*log) Barrier(context.Context) error           { return nil }
func (*log) WaitIndex(context.Context, uint64) error { return nil }
func (*log) IsLeader() bool                          { return true }

func (l *log) Propose(_ context.Context, c catalog.Command) (catalog.Result, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.written = append(l.written, catalog.Encode(c)...)
	return l.machine.Apply(catalog.Encode(c))
}

func newLog(t *testing.T) *log {
	l := &log{machine: catalog.New()}
	if _, err := l.Propose(t.Context(), catalog.RaiseLevel(catalog.LevelKinds)); err != nil {
		t.Fatal(err)
	}
	return l
}

// process runs a node whose one kind of job sums a step over ten pieces, until stop is called.
func process(t *testing.T, cfg pieces.Config, run func(context.Context, int) (int, error)) (_ *pieces.Runner, stop func()) {
	r := pieces.New(cfg)
	step := pieces.NewStep(r, "step", run)
	r.Define("sum", func(ctx context.Context, _ json.RawMessage) (any, error) {
		all, sum := make([]pieces.Piece[int], 10), 0
		for i := range all {
			all[i].Input = i
		}
		err := step.Each(ctx, "summing", all, func(_, n int, err error) error { sum += n; return err })
		return sum, err
	})

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { r.Run(ctx) })
	t.Cleanup(running.Wait)
	return r, func() { cancel(); running.Wait() }
}

func await(t *testing.T, r *pieces.Runner, id schema.ID, holds func(pieces.Job) bool) pieces.Job {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if j, _ := r.Get(id); holds(j) {
			return j
		} else if time.Now().After(deadline) {
			t.Fatalf("the job stays at %+v", j)
		}
	}
}

func ended(j pieces.Job) bool { return !j.Ended.IsZero() }

func TestFinishedPiecesSurviveARestart(t *testing.T) {
	l := newLog(t)
	cfg := pieces.Config{Node: "n1", Catalog: l, Dir: t.TempDir()}
	first, stop := process(t, cfg, func(ctx context.Context, n int) (int, error) {
		if n >= 6 {
			<-ctx.Done()
		}
		return n, ctx.Err()
	})
	j, err := first.Start(t.Context(), pieces.Spec{Kind: "sum", Key: "k", Private: true}, "Patient4711")
	if err != nil {
		t.Fatal(err)
	}
	await(t, first, j.ID, func(j pieces.Job) bool { return j.Done == 6 && j.Total == 10 && j.Remaining > 0 })
	if _, err := first.Start(t.Context(), j.Spec, nil); !errs.Is(err, errs.Conflict) {
		t.Errorf("the same job starts twice: %v", err)
	}
	stop()

	second, stop := process(t, cfg, func(_ context.Context, n int) (int, error) {
		if n < 6 {
			t.Errorf("piece %d runs again", n)
		}
		return n, nil
	})
	if j = await(t, second, j.ID, ended); string(j.Result) != "45" || j.Runs != 2 {
		t.Errorf("the job ends as %+v", j)
	}
	if stop(); bytes.Contains(l.written, []byte("Patient4711")) {
		t.Error("the catalog's log has the private input")
	}
}

// A node of release 0.6 answers like this if a piece's plan names a time zone.
func TestPieceThatANodeCannotDecodeRunsElsewhere(t *testing.T) {
	refusal, err := json.Marshal(pieces.Outcome{
		Failure: pieces.FailureOf(errs.New(errs.Corrupt, "bad-fragment", "trailing data of length 6")),
	})
	if err != nil {
		t.Fatal(err)
	}
	asked := make(chan struct{})
	markAsked := sync.OnceFunc(func() { close(asked) })
	peers := &pieces.Peers{
		Workers: func() []string { return []string{"n1", "old"} },
		Alive:   func(string) bool { return true },
		Holders: func(schema.ID) []string { return nil },
		Call: func(context.Context, string, *http.Request) (*http.Response, error) {
			markAsked()
			return &http.Response{Body: io.NopCloser(bytes.NewReader(refusal))}, nil
		},
	}

	cfg := pieces.Config{Node: "n1", Catalog: newLog(t), Peers: peers, Dir: t.TempDir(), Cores: 1}
	r, _ := process(t, cfg, func(ctx context.Context, n int) (int, error) {
		select { // this node must not finish all pieces before the other has got one
		case <-asked:
		case <-ctx.Done():
		}
		return n, ctx.Err()
	})
	j, err := r.Start(t.Context(), pieces.Spec{Kind: "sum", Key: "k"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if j = await(t, r, j.ID, ended); string(j.Result) != "45" {
		t.Errorf("the job ends as %+v", j)
	}
}

func TestPiecesYield(t *testing.T) {
	var running atomic.Int64
	cfg := pieces.Config{Catalog: newLog(t), Cores: 2, Busy: func(int) bool { return true }}
	r, _ := process(t, cfg, func(context.Context, int) (int, error) {
		defer running.Add(-1)
		defer time.Sleep(5 * time.Millisecond)
		return int(running.Add(1)), nil
	})
	j, _ := r.Start(t.Context(), pieces.Spec{Kind: "sum"}, nil)
	if j = await(t, r, j.ID, ended); string(j.Result) != "10" {
		t.Errorf("pieces overlap on a busy node: %+v", j)
	}
}

func TestLargeBusyNodeRunsSeveralPieces(t *testing.T) {
	var running, begun atomic.Int64
	cfg := pieces.Config{Catalog: newLog(t), Cores: 24, Busy: func(int) bool { return true }}
	r, _ := process(t, cfg, func(ctx context.Context, _ int) (int, error) {
		defer running.Add(-1)
		if n := running.Add(1); n > 3 {
			t.Errorf("%d pieces run at once", n)
		}
		for begun.Add(1); begun.Load() < 3 && ctx.Err() == nil; { // the job ends only if three overlap
			time.Sleep(time.Millisecond)
		}
		return 0, nil
	})
	j, _ := r.Start(t.Context(), pieces.Spec{Kind: "sum"}, nil)
	await(t, r, j.ID, ended)
}

func TestLargeCommandIsAssembled(t *testing.T) {
	l, large := newLog(t), &catalog.WriteRecords{}
	for i := range 6 {
		body := strings.Repeat("x", catalog.MaxDocumentBytes)
		large.Put = append(large.Put, catalog.Record{Kind: catalog.LostKind, Name: fmt.Sprint(i), Body: body})
	}
	spec := pieces.Spec{Kind: "large", Claim: &catalog.Claim{Patches: true}}
	err := pieces.New(pieces.Config{Catalog: l}).Do(t.Context(), spec, func(ctx context.Context) error {
		cmd, err := pieces.Of(ctx).Stage(ctx, large)
		if _, inParts := cmd.(*catalog.Assemble); inParts {
			_, err = l.Propose(ctx, cmd)
		}
		return err
	})
	_, applied := l.Snapshot().Records(catalog.LostKind).Get("5")
	_, _, left := l.Snapshot().Records(catalog.JobPieceKind).Last("")
	if err != nil || !applied || left || len(l.Snapshot().Claims()) > 0 {
		t.Errorf("applied: %t, parts left: %t, error: %v", applied, left, err)
	}
}

func TestJobWithADamagedRecordFails(t *testing.T) {
	for _, damaged := range []struct{ kind, body string }{
		{catalog.JobKind, ""}, {catalog.JobPieceKind, `"remembered"`}, {catalog.JobPieceKind, "7"},
	} {
		l := newLog(t)
		start := func() (_ *pieces.Runner, stop func()) {
			r := pieces.New(pieces.Config{Node: "n1", Catalog: l, Dir: t.TempDir()})
			step := pieces.NewStep(r, "step", func(_ context.Context, n int) (int, error) { return n, nil })
			r.Define("endless", func(ctx context.Context, _ json.RawMessage) (any, error) {
				pieces.Remember(ctx, "name", "remembered")
				err := step.Each(ctx, "first", []pieces.Piece[int]{{Input: 7}}, func(_, _ int, err error) error { return err })
				if err != nil {
					return nil, err
				}
				<-ctx.Done()
				return nil, ctx.Err()
			})
			ctx, cancel := context.WithCancel(t.Context())
			var running sync.WaitGroup
			running.Go(func() { r.Run(ctx) })
			return r, func() { cancel(); running.Wait() }
		}
		r, stop := start()
		j, err := r.Start(t.Context(), pieces.Spec{Kind: "endless"}, nil)
		if err != nil {
			t.Fatal(err)
		}
		await(t, r, j.ID, func(j pieces.Job) bool { return j.Done == 1 })
		stop()

		put := []catalog.Record{{Kind: catalog.JobClaimKind, Name: j.ID.String(), Body: "{"}}
		for name, body := range l.Snapshot().Records(damaged.kind).Prefix("") {
			if strings.HasPrefix(body, damaged.body) {
				put = append(put, catalog.Record{Kind: damaged.kind, Name: name, Body: "{"})
			}
		}
		if _, err := l.Propose(t.Context(), &catalog.WriteRecords{Put: put}); err != nil {
			t.Fatal(err)
		}
		r, stop = start()
		j = await(t, r, j.ID, func(j pieces.Job) bool { return ended(j) && len(l.Snapshot().Claims()) == 0 })
		stop()
		if !errs.Is(j.Failure.Err(), errs.Corrupt) {
			t.Errorf("%v: the job ends with %v", damaged, j.Failure)
		}
	}
}
