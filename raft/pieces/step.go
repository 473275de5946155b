package pieces

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Step is a function that any node can run for a piece. In and Out travel as JSON.
type Step[In, Out any] struct {
	runner *Runner
	name   string
	run    func(context.Context, In) (Out, error)
}

// NewStep registers a step. Its name is part of the peer protocol. When it runs, the node's catalog has all that the
// driver's had.
func NewStep[In, Out any](r *Runner, name string, run func(context.Context, In) (Out, error)) *Step[In, Out] {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.steps[name] = func(ctx context.Context, input json.RawMessage) (any, error) {
		var in In
		if err := json.Unmarshal(input, &in); err != nil {
			return nil, err
		}
		return run(ctx, in)
	}
	return &Step[In, Out]{runner: r, name: name, run: run}
}

// Path is where the peer port serves [Runner.Serve].
const Path = "/pieces/v1/"

const (
	codeNoWorker  = "worker-lost"
	maxInputBytes = 1 << 30
)

func errNoWorker(node string, err error) error {
	return errs.New(errs.Unavailable, codeNoWorker, "node %s did not finish a piece of the job: %v", node, err)
}

func (s *Step[In, Out]) runOn(ctx context.Context, node string, in In, urgent bool) (out Out, _ error) {
	r := s.runner
	if node == r.cfg.Node {
		return inTurn(ctx, r, urgent, func() (Out, error) { return s.run(ctx, in) })
	}

	body, err := json.Marshal(in)
	if err != nil {
		return out, err
	}
	target := fmt.Sprintf("%s%s?index=%d&urgent=%t", Path, s.name, r.cfg.Catalog.Snapshot().Index(), urgent)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, target, bytes.NewReader(body))
	if err != nil {
		return out, err
	}
	resp, err := r.cfg.Peers.Call(ctx, node, req)
	if err != nil { // which includes a node of an earlier release
		return out, errNoWorker(node, err)
	}
	defer resp.Body.Close()

	var answer Outcome
	if body, err = io.ReadAll(resp.Body); err == nil {
		err = json.Unmarshal(body, &answer)
	}
	if err != nil {
		return out, errNoWorker(node, err)
	} else if answer.Failure != nil {
		return out, answer.Failure.Err()
	}
	err = json.Unmarshal(answer.Result, &out)
	return out, err
}

// Serve runs a piece for another node. The piece is canceled if that node hangs up.
func (r *Runner) Serve(w http.ResponseWriter, req *http.Request) error {
	ctx, name := req.Context(), strings.TrimPrefix(req.URL.Path, Path)
	r.mu.Lock()
	step := r.steps[name]
	r.mu.Unlock()
	if step == nil || !r.started.Load() {
		return errs.New(errs.Unavailable, codeNoWorker, "this node cannot run the step %q now", name)
	}

	input, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxInputBytes))
	if err != nil {
		return err
	}
	index, _ := strconv.ParseUint(req.URL.Query().Get("index"), 10, 64)
	waiting, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	if err := r.cfg.Catalog.WaitIndex(waiting, index); err != nil {
		return err
	}

	result, err := inTurn(ctx, r, req.URL.Query().Get("urgent") == "true", func() (any, error) {
		return step(ctx, input)
	})
	if ctx.Err() != nil || err != nil && errs.As(err) == nil { // this node is at fault, not the piece
		return cmp.Or(ctx.Err(), err)
	}
	return json.NewEncoder(w).Encode(outcomeOf(result, err))
}
