package remote

import (
	"net/http"
	"sync"
	"time"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// sectionWriter writes the response to a fragment, interleaved with heartbeats.
type sectionWriter struct {
	mu        sync.Mutex
	w         http.ResponseWriter
	flush     *http.ResponseController
	frames    *batch.FrameWriter
	heartbeat *time.Timer
	progress  func() *operator.Stats // sent as the heartbeat; may be nil
	closed    bool
	warned    int // warnings sent so far
}

func newSectionWriter(w http.ResponseWriter, fields []batch.Field, progress func() *operator.Stats) *sectionWriter {
	a := &sectionWriter{w: w, flush: http.NewResponseController(w), progress: progress}
	a.frames = batch.NewFrameWriter(rowsSections{w}, fields)
	w.Header().Set("Content-Type", "application/octet-stream")
	a.mu.Lock()
	defer a.mu.Unlock()
	_ = a.write([]byte{wireVersion}) // the next write fails too
	a.heartbeat = time.AfterFunc(heartbeatInterval, a.sendHeartbeat)
	return a
}

// rowsSections prefixes each frame with its tag. It relies on FrameWriter issuing one Write per frame.
type rowsSections struct{ w http.ResponseWriter }

func (r rowsSections) Write(frame []byte) (int, error) {
	if _, err := r.w.Write([]byte{sectionRows}); err != nil {
		return 0, err
	}
	return r.w.Write(frame)
}

func (a *sectionWriter) write(b []byte) error {
	if _, err := a.w.Write(b); err != nil {
		return err
	}
	return a.flush.Flush()
}

func (a *sectionWriter) sendHeartbeat() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed || a.write(a.heartbeatSection()) != nil {
		return
	}
	a.heartbeat.Reset(heartbeatInterval)
}

func (a *sectionWriter) heartbeatSection() []byte {
	if a.progress != nil {
		if section, err := appendSection(nil, sectionProgress, a.progress()); err == nil {
			return section
		}
	}
	return []byte{sectionHeartbeat}
}

func (a *sectionWriter) writeBatch(b *batch.Batch) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.frames.Write(b); err != nil {
		return err
	}
	return a.flush.Flush()
}

// writeWarnings sends the warnings added since the last call.
func (a *sectionWriter) writeWarnings(all *expr.Warnings) error {
	fresh := all.Since(a.warned)
	if len(fresh) == 0 {
		return nil
	}
	a.warned += len(fresh)
	b, err := appendSection(nil, sectionWarnings, fresh)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.write(b)
}

func (a *sectionWriter) writeSummary(d summary) error { return a.writeFinal(sectionDone, d) }

func (a *sectionWriter) writeFailure(err error) error {
	return a.writeFinal(sectionFailed, newFailure(err))
}

func (a *sectionWriter) writeFinal(kind byte, v any) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	b, err := appendSection(nil, kind, v)
	if err != nil {
		return err
	}
	return a.write(b)
}

// close waits for any heartbeat in progress: the response must not be used after the handler returns.
func (a *sectionWriter) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	a.heartbeat.Stop()
}
