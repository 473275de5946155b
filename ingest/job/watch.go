package job

import (
	"context"
	"io"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Watcher iterates over the events of one job. It must be closed.
type Watcher struct {
	registry *Registry
	id       schema.ID
	after    uint64
}

// Watch follows a job after the given event, or from the start if that is 0. A slow watcher may miss progress updates,
// but never a phase or the outcome.
func (reg *Registry) Watch(id schema.ID, after uint64) (*Watcher, error) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if _, shared := reg.cfg.Cluster.Get(id); !shared && reg.jobs[id] == nil {
		return nil, ErrUnknown(id)
	}
	if reg.watching >= MaxWatchers {
		return nil, errs.New(errs.Busy, "too-many-watchers", "too many job watchers: the limit is %d", reg.watching)
	}
	reg.watching++
	return &Watcher{reg, id, after}, nil
}

// Next waits for the next event. It returns io.EOF after the last one, or if the job was dropped from history.
func (w *Watcher) Next(ctx context.Context) (Job, error) {
	for {
		j, changed, err := w.poll()
		if err != nil || changed == nil {
			return j, err
		}
		select {
		case <-changed:
		case <-w.registry.ctx.Done():
			return Job{}, errs.New(errs.Unavailable, "draining", "this node is shutting down")
		case <-ctx.Done():
			return Job{}, ctx.Err()
		}
	}
}

// poll returns an event, or a channel to wait on.
func (w *Watcher) poll() (Job, <-chan struct{}, error) {
	reg := w.registry
	if j, ok := reg.cfg.Cluster.Get(w.id); ok {
		return w.pollCluster(j)
	}

	reg.mu.Lock()
	defer reg.mu.Unlock()

	e, ok := reg.jobs[w.id]
	if !ok {
		return Job{}, nil, io.EOF
	}

	for _, old := range e.history {
		if old.Event > w.after {
			w.after = old.Event
			return old, nil, nil
		}
	}

	if e.Event > w.after {
		w.after = e.Event
		return e.Job, nil, nil
	}
	if e.State.Ended() {
		return Job{}, nil, io.EOF
	}
	return Job{}, e.changed, nil
}

// Close releases the watcher.
func (w *Watcher) Close() {
	w.registry.mu.Lock()
	defer w.registry.mu.Unlock()
	w.registry.watching--
}
