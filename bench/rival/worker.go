package rival

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
)

// Spec says which engine to start.
type Spec struct {
	Engine  string // duckdb or clickhouse
	Modules string // directory returned by Find
	Folder  string // where the engine keeps its data; created if it does not exist
	Threads int
}

// Worker is one engine in its own process.
type Worker struct {
	name   string
	cmd    *exec.Cmd
	in     io.WriteCloser
	pipe   *os.File
	out    *bufio.Reader
	stderr bytes.Buffer
	ended  chan struct{}
}

// Refused is the error that an engine returned for a statement.
type Refused struct {
	Engine string
	Detail string
}

func (r *Refused) Error() string { return r.Engine + ": " + r.Detail }

// Column is a result column, with the engine's own type name.
type Column struct {
	Name string `json:"name"`
	Type string `json:"type"`
}

// Reply is a worker's response. The request determines which fields are set.
type Reply struct {
	Columns []Column    `json:"columns"`
	Rows    [][]*string `json:"rows"`
	WallMS  float64     `json:"wall_ms"`
	CPUMS   float64     `json:"cpu_ms"`
	Version string      `json:"version"`
	Error   string      `json:"error"`
}

// Start launches an engine. ctx bounds the lifetime of the process.
func Start(ctx context.Context, s Spec) (*Worker, error) {
	if err := os.MkdirAll(s.Folder, 0o755); err != nil {
		return nil, fmt.Errorf("create directory for %s: %w", s.Engine, err)
	}

	worker := filepath.Join(s.Folder, "worker.mjs")
	if err := os.WriteFile(worker, script, 0o644); err != nil {
		return nil, fmt.Errorf("write worker of %s: %w", s.Engine, err)
	}

	w := &Worker{name: s.Engine, ended: make(chan struct{})}
	w.cmd = exec.CommandContext(ctx, "node", worker, s.Engine, s.Modules, s.Folder, strconv.Itoa(s.Threads))
	w.cmd.Stderr = &w.stderr
	in, err := w.cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", s.Engine, err)
	}

	// Avoid StdoutPipe: Wait would close it while a response may still be unread.
	read, write, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", s.Engine, err)
	}

	w.in, w.pipe, w.out, w.cmd.Stdout = in, read, bufio.NewReaderSize(read, 1<<20), write
	err = w.cmd.Start()
	write.Close() // the child has a copy; ours would prevent EOF
	if err != nil {
		read.Close()
		return nil, fmt.Errorf("start %s: %w", s.Engine, err)
	}

	go func() {
		w.cmd.Wait()
		close(w.ended)
	}()

	if _, err := w.Ask("version", ""); err != nil {
		w.Kill()
		return nil, err
	}
	return w, nil
}

// PID returns the process ID.
func (w *Worker) PID() int { return w.cmd.Process.Pid }

// Ask sends one command: run, rows, time, version or close.
func (w *Worker) Ask(do, sql string) (*Reply, error) {
	request, err := json.Marshal(map[string]string{"do": do, "sql": sql})
	if err != nil {
		return nil, err
	}
	if _, err := w.in.Write(append(request, '\n')); err != nil {
		return nil, w.exitError(err)
	}

	line, err := w.out.ReadBytes('\n')
	if err != nil {
		return nil, w.exitError(err)
	}

	reply := &Reply{}
	if err := json.Unmarshal(line, reply); err != nil {
		return nil, fmt.Errorf("%s: %w: %.200s", w.name, err, line)
	}
	if reply.Error != "" {
		return nil, &Refused{Engine: w.name, Detail: reply.Error}
	}
	return reply, nil
}

// exitError describes how the process exited. Its stderr is safe to read only after the exit.
func (w *Worker) exitError(err error) error {
	w.Kill()
	return fmt.Errorf("%s ended: %w: %s", w.name, err, bytes.TrimSpace(w.stderr.Bytes()))
}

// Close makes the engine flush its data and waits for it to exit.
func (w *Worker) Close() error {
	_, err := w.Ask("close", "")
	if err == nil {
		<-w.ended
		w.pipe.Close()
	}
	return err
}

// Kill terminates the process immediately. It is idempotent.
func (w *Worker) Kill() {
	if err := w.cmd.Process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return
	}
	<-w.ended
	w.pipe.Close()
}
