package consensus

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// raftLogger adapts slog to hclog. It demotes everything below errors by one level, since Raft logs routine elections
// as info. It never logs byte slices or structs, which could contain user data.
type raftLogger struct {
	out     *slog.Logger
	name    string
	implied []any
}

func newRaftLogger(l *slog.Logger) hclog.Logger { return &raftLogger{out: l, name: "raft"} }

var _ hclog.Logger = (*raftLogger)(nil)

// Log writes one message.
func (l *raftLogger) Log(level hclog.Level, msg string, args ...any) {
	if level == hclog.Error && isPeerFailure(msg) {
		level = hclog.Debug
	}
	lv := slogLevel(level)
	if l.out.Enabled(context.Background(), lv) {
		l.out.Log(context.Background(), lv, l.name+": "+msg,
			redact(append(l.implied[:len(l.implied):len(l.implied)], args...))...)
	}
}

// isPeerFailure matches the errors that Raft repeats many times a second while a node is down. peerTracker logs the
// outage once instead.
func isPeerFailure(msg string) bool {
	for _, begin := range [...]string{
		"failed to heartbeat", "failed to appendEntries", "failed to pipeline", "failed to make requestVote",
		"failed to make requestPreVote", "failed to send snapshot", "failed to decode incoming",
	} {
		if strings.HasPrefix(msg, begin) {
			return true
		}
	}
	return false
}

func slogLevel(level hclog.Level) slog.Level {
	switch level {
	case hclog.Error:
		return slog.LevelError
	case hclog.Warn:
		return slog.LevelInfo
	case hclog.Info:
		return slog.LevelDebug
	}
	return slog.LevelDebug - 4
}

// redact replaces unsafe arguments with their type names.
func redact(args []any) []any {
	safe := make([]any, len(args))
	for i, a := range args {
		switch a := a.(type) {
		case string, bool, int, int64, uint64, float64, error:
			safe[i] = a
		case raft.ServerID, raft.ServerAddress:
			safe[i] = fmt.Sprint(a)
		case fmt.Stringer:
			safe[i] = a.String()
		default:
			safe[i] = fmt.Sprintf("(%T)", a)
		}
	}
	return safe
}

// Trace writes at trace level.
func (l *raftLogger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }

// Debug writes at debug level.
func (l *raftLogger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }

// Info writes at info level.
func (l *raftLogger) Info(msg string, args ...any) { l.Log(hclog.Info, msg, args...) }

// Warn writes at warning level.
func (l *raftLogger) Warn(msg string, args ...any) { l.Log(hclog.Warn, msg, args...) }

// Error writes at error level.
func (l *raftLogger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l *raftLogger) enabled(level hclog.Level) bool {
	return l.out.Enabled(context.Background(), slogLevel(level))
}

// IsTrace reports whether trace messages are written.
func (l *raftLogger) IsTrace() bool { return l.enabled(hclog.Trace) }

// IsDebug reports whether debug messages are written.
func (l *raftLogger) IsDebug() bool { return l.enabled(hclog.Debug) }

// IsInfo reports whether info messages are written.
func (l *raftLogger) IsInfo() bool { return l.enabled(hclog.Info) }

// IsWarn reports whether warnings are written.
func (l *raftLogger) IsWarn() bool { return l.enabled(hclog.Warn) }

// IsError reports whether errors are written.
func (l *raftLogger) IsError() bool { return l.enabled(hclog.Error) }

// ImpliedArgs returns the arguments added by With.
func (l *raftLogger) ImpliedArgs() []any { return l.implied }

// With returns a logger that adds args to every message.
func (l *raftLogger) With(args ...any) hclog.Logger {
	c := *l
	c.implied = append(c.implied[:len(c.implied):len(c.implied)], args...)
	return &c
}

// Name returns the logger's name.
func (l *raftLogger) Name() string { return l.name }

// Named returns a logger whose name is extended.
func (l *raftLogger) Named(name string) hclog.Logger { return l.ResetNamed(l.name + "." + name) }

// ResetNamed returns a logger with the given name.
func (l *raftLogger) ResetNamed(name string) hclog.Logger {
	c := *l
	c.name = name
	return &c
}

// SetLevel does nothing: the slog handler decides.
func (l *raftLogger) SetLevel(hclog.Level) {}

// GetLevel returns the lowest level that is written.
func (l *raftLogger) GetLevel() hclog.Level {
	for level := hclog.Trace; level < hclog.Error; level++ {
		if l.enabled(level) {
			return level
		}
	}
	return hclog.Error
}

// StandardLogger returns a standard logger that writes here.
func (l *raftLogger) StandardLogger(opts *hclog.StandardLoggerOptions) *log.Logger {
	return log.New(l.StandardWriter(opts), "", 0)
}

// StandardWriter returns a writer that logs each write as a warning.
func (l *raftLogger) StandardWriter(*hclog.StandardLoggerOptions) io.Writer { return lineWriter{l} }

type lineWriter struct{ l *raftLogger }

func (w lineWriter) Write(b []byte) (int, error) {
	w.l.Warn(string(b))
	return len(b), nil
}
