package forecast

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/assaydb/assay/bench/engine"
)

// demoProcess is a running "assay cluster demo".
type demoProcess struct {
	cmd *exec.Cmd
	url string // of the first node

	nodes int
	out   io.ReadCloser
}

// startTimeout limits how long the cluster may take to form.
const startTimeout = 2 * time.Minute

func startDemo(ctx context.Context, binary, dir string, nodes int) (*demoProcess, error) {
	f := &demoProcess{
		nodes: nodes,
		cmd:   exec.Command(binary, "cluster", "demo", "--data", dir, "--nodes", strconv.Itoa(nodes)),
	}
	var stderr strings.Builder
	f.cmd.Stderr = &stderr
	var err error
	if f.out, err = f.cmd.StdoutPipe(); err != nil {
		return nil, err
	}

	if err := f.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start a cluster: %w", err)
	}

	ready := make(chan string, 1)
	go func() {
		defer close(ready)
		for lines := bufio.NewScanner(f.out); lines.Scan(); {
			if _, urls, ok := strings.Cut(lines.Text(), "export ASSAY_URL="); ok {
				first, _, _ := strings.Cut(urls, ",")
				ready <- first
				return
			}
		}
	}()

	select {
	case f.url = <-ready:
	case <-time.After(startTimeout):
	case <-ctx.Done():
	}

	if f.url == "" {
		return nil, errors.Join(errors.New("the cluster did not start"), f.stop(), ctx.Err(),
			errors.New(stderr.String()))
	}
	return f, nil
}

// stop interrupts the process and waits for it.
func (f *demoProcess) stop() error {
	if err := f.cmd.Process.Signal(syscall.SIGINT); err != nil {
		return fmt.Errorf("stop the cluster: %w", err)
	}
	_ = f.cmd.Wait() // an error is expected after SIGINT
	return nil
}

// cpu returns the nodes' total CPU time.
func (f *demoProcess) cpu() (sum time.Duration) {
	threads, err := filepath.Glob("/proc/" + strconv.Itoa(f.cmd.Process.Pid) + "/task/*/children")
	if err != nil {
		return 0
	}

	for _, name := range threads {
		children, err := os.ReadFile(name)
		if err != nil {
			continue // the thread has ended
		}
		for child := range strings.FieldsSeq(string(children)) {
			if n, err := strconv.Atoi(child); err == nil {
				sum += engine.ProcessCPU(n)
			}
		}
	}
	return sum
}

// idleCPU is the CPU time per second that an idle node may spend on heartbeats.
const idleCPU = 50 * time.Millisecond

// waitIdle waits up to a minute for the nodes to become idle.
func (f *demoProcess) waitIdle(ctx context.Context) {
	for range 60 {
		before := f.cpu()
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return
		}
		if f.cpu()-before < time.Duration(f.nodes)*idleCPU {
			return
		}
	}
}
