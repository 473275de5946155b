package gossip

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"
)

// logWriter forwards memberlist's log to slog. Its errors are mostly stray packets, or dead nodes that this package
// reports itself, so they become warnings, rate-limited to keep outsiders from flooding the log.
type logWriter struct {
	log *slog.Logger

	mu   sync.Mutex
	last time.Time
}

const warnInterval = 10 * time.Second

// Write logs one line.
func (w *logWriter) Write(b []byte) (int, error) {
	line := strings.TrimSpace(string(b))
	level := slog.LevelDebug
	if name, rest, ok := strings.Cut(line, "] "); ok && strings.HasPrefix(name, "[") {
		line = rest
		if name == "[ERR" && w.due() {
			level = slog.LevelWarn
		}
	}
	w.log.Log(context.Background(), level, line)
	return len(b), nil
}

func (w *logWriter) due() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.last) < warnInterval {
		return false
	}
	w.last = time.Now()
	return true
}
