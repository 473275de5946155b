package node

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/planner"
)

const (
	killPath     = "/queries/kill"
	killTimeout  = 3 * time.Second // how long a hung node can delay a KILL
	maxKillBytes = 4 << 10
)

// serveKill lets the other members stop this node's queries.
func (p *peers) serveKill(engine *planner.Engine) {
	if p == nil {
		return
	}
	p.port.Handle("POST "+killPath, func(w http.ResponseWriter, r *http.Request) error {
		var req planner.KillRequest
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxKillBytes)).Decode(&req); err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(engine.Kill(req))
	})
}

// Kill implements planner.Peers. A node of a release without this route counts as one that does not answer.
func (p *peers) Kill(ctx context.Context, req planner.KillRequest) (int, error) {
	if p == nil {
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, killTimeout)
	defer cancel()

	var total atomic.Int64
	var calls errgroup.Group
	for _, node := range p.live() {
		calls.Go(func() error {
			var matches int64
			err := p.postJSON(ctx, node, killPath, req, &matches)
			total.Add(matches)
			return err
		})
	}
	err := calls.Wait()
	return int(total.Load()), err
}

// postJSON sends a request to a member, and decodes its answer.
func (p *peers) postJSON(ctx context.Context, node, path string, request, answer any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, path, bytes.NewReader(body))
	if err != nil {
		return err
	}

	resp, err := p.port.Call(ctx, node, r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body) // to its end, so that the connection can be used again
	if err != nil {
		return err
	}
	return json.Unmarshal(text, answer)
}
