// Command testrun runs go test for the Makefile, and shows what go test hides: which tests were skipped and why, and
// where the time went. It uses only the standard library, because `make test` installs nothing.
//
//	go run ./cmd/testrun [-log FILE] [-allow-skips FILE] [-skipped-in LOG] -- GO-TEST-ARGUMENTS
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

func main() {
	log := flag.String("log", os.DevNull, "keep the output of go test -json in this file")
	allowSkips := flag.String("allow-skips", "", "fail if a test is skipped that this file does not name")
	skippedIn := flag.String("skipped-in", "", "run the tests that this earlier log shows as wholly or partly skipped")
	flag.Parse()

	args, err := flag.Args(), error(nil)
	if *skippedIn != "" {
		args, err = withSkipped(args, *skippedIn)
	}
	if err == nil {
		err = run(*log, *allowSkips, args)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "FAIL:", err)
		os.Exit(1)
	}
}

// withSkipped adds the arguments that select the tests skipped in an earlier run, and their packages.
func withSkipped(args []string, logPath string) ([]string, error) {
	log, err := os.Open(logPath)
	if err != nil {
		return nil, err
	}
	defer log.Close()

	earlier := newReport(io.Discard)
	if err := earlier.read(log); err != nil {
		return nil, err
	}
	return append(args, earlier.selectSkipped()...), nil
}

func run(logPath, allowSkips string, args []string) error {
	if err := os.MkdirAll(filepath.Dir(logPath), 0o755); err != nil {
		return err
	}
	log, err := os.Create(logPath)
	if err != nil {
		return err
	}
	defer log.Close()

	cmd := exec.Command("go", append([]string{"test", "-json"}, args...)...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}

	r := newReport(os.Stdout)
	if err := r.read(io.TeeReader(events, log)); err != nil {
		return errors.Join(err, cmd.Process.Kill())
	}
	err = errors.Join(r.summarize(), cmd.Wait())
	if allowSkips == "" {
		return err
	}
	allowed, readErr := os.ReadFile(allowSkips)
	return errors.Join(err, readErr, r.checkSkips(string(allowed)))
}
