package engine

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// server is an assay serve child process.
type server struct {
	cmd    *exec.Cmd
	url    string
	stderr strings.Builder // safe to read once exited is closed
	exited chan struct{}
}

// startTimeout bounds the wait for a server to start listening.
const startTimeout = 5 * time.Minute

func startServer(ctx context.Context, binary string, args []string) (*server, error) {
	s := &server{cmd: exec.CommandContext(ctx, binary, args...), exited: make(chan struct{})}
	pipe, err := s.cmd.StderrPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", binary, err)
	}
	if err := s.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", binary, err)
	}

	ready := make(chan string, 1)
	go func() {
		defer close(s.exited)
		for lines := bufio.NewScanner(pipe); lines.Scan(); {
			if _, address, ok := strings.Cut(lines.Text(), "listening on "); ok {
				ready <- address
				continue
			}
			fmt.Fprintln(&s.stderr, lines.Text())
		}
		s.cmd.Wait()
	}()

	select {
	case s.url = <-ready:
		return s, nil
	case <-s.exited:
		return nil, fmt.Errorf("%s serve exited during startup: %s", binary, s.stderr.String())
	case <-time.After(startTimeout):
		return nil, errors.Join(fmt.Errorf("%s serve did not answer within %s", binary, startTimeout),
			s.cmd.Process.Kill())
	}
}

func (s *server) stop() error {
	if err := s.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		<-s.exited
		return fmt.Errorf("the server exited unexpectedly: %w: %s", err, s.stderr.String())
	}
	<-s.exited
	return nil
}

func binaryVersion(ctx context.Context, binary string) (string, error) {
	out, err := exec.CommandContext(ctx, binary, "version").Output()
	if err != nil {
		return "", fmt.Errorf("%s version: %w", binary, err)
	}
	first, _, _ := strings.Cut(string(out), "\n")
	return strings.TrimPrefix(first, "assay "), nil
}
