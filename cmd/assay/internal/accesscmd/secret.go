package accesscmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"golang.org/x/term"
)

// secretReader asks for secrets on a terminal, or reads one per line from a pipe.
type secretReader struct {
	cli.Terminal
	tty   *os.File // nil for a pipe
	lines *bufio.Scanner
}

func (c commands) secrets() secretReader {
	s := secretReader{Terminal: c.term, lines: bufio.NewScanner(c.term.In)}
	if f, ok := c.term.In.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		s.tty = f
	}
	return s
}

func (s secretReader) read(ctx context.Context, prompt string) (string, error) {
	if s.tty != nil {
		// An interrupt must not leave the terminal without echo.
		if state, err := term.GetState(int(s.tty.Fd())); err == nil {
			defer term.Restore(int(s.tty.Fd()), state) //nolint:errcheck // there is no other way to restore it
		}
		fmt.Fprintf(s.Err, "%s: ", prompt)
		defer fmt.Fprintln(s.Err)
	}

	line := make(chan string, 1)
	go func() { line <- s.readLine() }()
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case secret := <-line:
		if secret == "" {
			return "", cli.Usagef("expected the %s on standard input", strings.ToLower(prompt))
		}
		return secret, nil
	}
}

// readLine returns "" if there is no more input.
func (s secretReader) readLine() string {
	if s.tty != nil {
		line, _ := term.ReadPassword(int(s.tty.Fd()))
		return string(line)
	}
	s.lines.Scan()
	return strings.TrimPrefix(s.lines.Text(), "\ufeff")
}

// newPassword asks twice on a terminal, where typing errors are invisible.
func (s secretReader) newPassword(ctx context.Context) (string, error) {
	password, err := s.read(ctx, "New password")
	if err != nil || s.tty == nil {
		return password, err
	}

	again, err := s.read(ctx, "New password again")
	if err == nil && again != password {
		err = errors.New("the passwords differ")
	}
	return password, err
}
