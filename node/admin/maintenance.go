package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
)

const (
	workPath         = "/admin/upkeep/"
	progressInterval = 250 * time.Millisecond
)

// progress is one line of a maintenance response. The last line carries the result.
type progress struct {
	Done   int64           `json:"done"`
	Total  int64           `json:"total"`
	Result json.RawMessage `json:"result,omitempty"`
}

// serveWork runs a maintenance job for a peer. The job is canceled if the peer disconnects.
func (a *Admin) serveWork(w http.ResponseWriter, r *http.Request) error {
	do, ok := a.cfg.Work[r.PathValue("kind")]
	if !ok {
		return errs.New(errs.NotFound, "unknown-work", "node %s does not support %s", a.cfg.Node, r.PathValue("kind")).
			WithHint("it may run another version")
	}

	w.Header().Set("Content-Type", "application/x-ndjson")
	out := &progressWriter{enc: json.NewEncoder(w), control: http.NewResponseController(w)}
	result, err := do(r.Context(), out.report)
	if err != nil {
		return err
	}

	raw, err := json.Marshal(result)
	if err != nil {
		return fmt.Errorf("encode the result: %w", err)
	}
	return out.write(progress{Result: raw})
}

// progressWriter streams rate-limited progress lines.
type progressWriter struct {
	mu      sync.Mutex
	enc     *json.Encoder
	control *http.ResponseController
	last    time.Time
}

func (l *progressWriter) report(done, total int64) {
	l.mu.Lock()
	late := time.Since(l.last) > progressInterval
	l.mu.Unlock()
	if late {
		l.write(progress{Done: done, Total: total}) //nolint:errcheck // a disconnect cancels the context
	}
}

func (l *progressWriter) write(p progress) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = time.Now()
	if err := l.enc.Encode(p); err != nil {
		return err
	}
	return l.control.Flush()
}

// RunOnAll runs a maintenance job on every node and merges the results. Failed nodes are listed under "failed"; if
// all fail, it returns the first error.
func (a *Admin) RunOnAll(ctx context.Context, kind string, report func(done, total int64)) (json.RawMessage, error) {
	nodes := slices.DeleteFunc(a.memberIDs(), a.isSwitchedOff)
	sum, results, errors := &progressSum{report: report, parts: map[string][2]int64{}},
		make([]json.RawMessage, len(nodes)), make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, node := range nodes {
		wg.Go(func() {
			results[i], errors[i] = a.runOn(ctx, node, kind, func(done, total int64) { sum.update(node, done, total) })
		})
	}

	wg.Wait()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return MergeResults(nodes, results, errors)
}

// isSwitchedOff reports whether a node is a query node that is not running, which is no failure.
func (a *Admin) isSwitchedOff(node string) bool {
	m, _ := a.cfg.Catalog.Snapshot().Member(node)
	return m.Role == catalog.RoleQuery && a.cfg.Alive != nil && !a.cfg.Alive(node)
}

// memberIDs returns the sorted ids of all members, always including this node.
func (a *Admin) memberIDs() []string {
	ids := []string{a.cfg.Node}
	for _, m := range a.cfg.Catalog.Snapshot().Members() {
		if m.ID != a.cfg.Node {
			ids = append(ids, m.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// progressSum adds up the progress of several nodes.
type progressSum struct {
	mu     sync.Mutex
	parts  map[string][2]int64
	report func(done, total int64)
}

func (t *progressSum) update(node string, done, total int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.parts[node] = [2]int64{done, total}
	done, total = 0, 0
	for _, p := range t.parts {
		done, total = done+p[0], total+p[1]
	}
	t.report(done, total)
}

func (a *Admin) runOn(ctx context.Context, node, kind string, report func(done, total int64)) (json.RawMessage, error) {
	if node == a.cfg.Node {
		do, ok := a.cfg.Work[kind]
		if !ok {
			return nil, errs.New(errs.NotFound, "unknown-work", "this node does not support %s", kind)
		}
		result, err := do(ctx, report)
		if err != nil {
			return nil, err
		}
		return json.Marshal(result)
	}

	if a.cfg.Call == nil {
		return nil, a.fetchReport(ctx, node).err
	}

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, workPath+kind, nil)
	if err != nil {
		return nil, fmt.Errorf("make the request: %w", err)
	}

	resp, err := a.cfg.Call.Call(ctx, node, r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	for lines := json.NewDecoder(resp.Body); ; {
		var p progress
		if err := lines.Decode(&p); errors.Is(err, io.EOF) {
			return nil, errs.New(errs.Unavailable, "cut-off", "node %s stopped before it had a result", node)
		} else if err != nil {
			return nil, err
		}
		if p.Result != nil {
			return p.Result, nil
		}
		report(p.Done, p.Total)
	}
}

// NodeFailure records a node's failed job.
type NodeFailure struct {
	Node    string `json:"node"`
	Problem string `json:"problem"`
}

// MergeResults sums numbers and concatenates lists, tagging each item with its node, so the result has the same shape
// for one node or many. Per-node results are under "nodes".
func MergeResults(nodes []string, results []json.RawMessage, problems []error) (json.RawMessage, error) {
	if len(nodes) == 1 {
		return results[0], problems[0]
	}

	var lost []loss.Delivery
	sum, each, failed := map[string]any{}, map[string]json.RawMessage{}, []NodeFailure{}
	for i, node := range nodes {
		if problems[i] != nil {
			failed = append(failed, NodeFailure{node, problems[i].Error()})
			continue
		}
		var found map[string]any
		var losses struct{ Lost []loss.Delivery }
		if err := errors.Join(json.Unmarshal(results[i], &found), json.Unmarshal(results[i], &losses)); err != nil {
			return nil, fmt.Errorf("read the result of node %s: %w", node, err)
		}
		each[node], lost = results[i], loss.Merge(lost, losses.Lost)
		for _, name := range slices.Sorted(maps.Keys(found)) {
			sum[name] = mergeValue(sum[name], found[name], node)
		}
	}

	if len(failed) == len(nodes) {
		return nil, problems[0]
	}
	if len(lost) > 0 {
		sum["lost"] = lost // every holder of a file reports its loss
	}
	sum["nodes"], sum["failed"] = each, failed
	return json.Marshal(sum)
}

func mergeValue(sum, v any, node string) any {
	switch v := v.(type) {
	case float64:
		before, _ := sum.(float64)
		return before + v
	case []any:
		all, ok := sum.([]any)
		if !ok {
			all = []any{}
		}
		for _, item := range v {
			if o, ok := item.(map[string]any); ok {
				o["node"] = node
			}
			all = append(all, item)
		}
		return all
	case string:
		if before, _ := sum.(string); before != "" && before != v {
			return strings.Join([]string{before, v}, "; ")
		}
	}
	return v
}
