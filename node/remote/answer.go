package remote

import (
	"net/http"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// answer writes the sections of an answer, and signs of life while there is nothing else to say.
type answer struct {
	mu     sync.Mutex
	w      http.ResponseWriter
	flush  *http.ResponseController
	frames *batch.FrameWriter
	alive  *time.Timer
	over   bool
	warned int // warnings sent so far
}

func newAnswer(w http.ResponseWriter, fields []batch.Field) *answer {
	a := &answer{w: w, flush: http.NewResponseController(w)}
	a.frames = batch.NewFrameWriter(rowsSections{w}, fields)
	w.Header().Set("Content-Type", "application/octet-stream")
	a.mu.Lock()
	defer a.mu.Unlock()
	_ = a.write([]byte{wireVersion}) // an error comes again with the next write
	a.alive = time.AfterFunc(aliveEvery, a.sign)
	return a
}

// rowsSections puts the letter before each frame: a FrameWriter writes one at a time.
type rowsSections struct{ w http.ResponseWriter }

func (r rowsSections) Write(frame []byte) (int, error) {
	if _, err := r.w.Write([]byte{sectionRows}); err != nil {
		return 0, err
	}
	return r.w.Write(frame)
}

func (a *answer) write(b []byte) error {
	if _, err := a.w.Write(b); err != nil {
		return err
	}
	return a.flush.Flush()
}

func (a *answer) sign() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.over || a.write([]byte{sectionAlive}) != nil {
		return
	}
	a.alive.Reset(aliveEvery)
}

func (a *answer) rows(b *batch.Batch) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.frames.Write(b); err != nil {
		return err
	}
	return a.flush.Flush()
}

// warn sends the warnings that are new.
func (a *answer) warn(all *expr.Warnings) error {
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

func (a *answer) end(d done) error { return a.last(sectionDone, d) }

func (a *answer) fail(err error) error { return a.last(sectionFailed, newFailure(err)) }

func (a *answer) last(kind byte, v any) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.over = true
	b, err := appendSection(nil, kind, v)
	if err != nil {
		return err
	}
	return a.write(b)
}

// close waits for a sign that is being written: the response must not be touched after the handler.
func (a *answer) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.over = true
	a.alive.Stop()
}
