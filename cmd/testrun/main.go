// Command testrun runs go test for the Makefile, and shows what go test hides: how far the run has come, which tests
// were skipped and why, and where the time went. It ends with each failure and the command that repeats it. It uses
// only the standard library, because `make test` installs nothing.
//
//	go run ./cmd/testrun [FLAGS] -- GO-TEST-ARGUMENTS
//
// Name packages by their relative paths, such as ./storage/..., or by their import paths.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
)

// options are the flags of this command.
type options struct {
	log, allowSkips    string
	skippedIn, smallIn string
	using              string
	make               string
	busy               int
}

func main() {
	var o options
	flag.StringVar(&o.log, "log", os.DevNull, "keep the output of go test -json in this file")
	flag.StringVar(&o.allowSkips, "allow-skips", "", "fail if a test is skipped that this file does not name")
	flag.StringVar(&o.skippedIn, "skipped-in", "", "run the tests that were wholly or partly skipped in this log")
	flag.StringVar(&o.smallIn, "small-in", "", "run the tests that had their small size in this log")
	flag.StringVar(&o.using, "using", "", "run the tests whose source, or that of a helper, matches this pattern")
	flag.StringVar(&o.make, "make", "", "the make command that repeats a test, given PKG and RUN")
	flag.IntVar(&o.busy, "busy", 0, "keep this many processes busy meanwhile")
	isBusyProcess := flag.Bool(spinFlag, false, "be one of the busy processes")
	flag.Parse()

	if *isBusyProcess {
		spinUntilEOF(os.Stdin)
		return
	}
	if err := o.run(flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "FAIL:", err)
		os.Exit(1)
	}
}

func (o options) run(args []string) error {
	args, err := o.withSelection(args)
	if err != nil {
		return err
	}
	packages, err := countTested(args)
	if err != nil {
		return err
	}
	stopBusy, err := startBusy(o.busy)
	if err != nil {
		return err
	}
	defer stopBusy()

	r := newReport(os.Stdout)
	r.progress.packages = packages
	runErr := o.goTest(args, r)
	r.failUnfinished("") // after an interrupt
	if err := r.summarize(repeater{make: o.make, args: args, environ: os.Environ()}); err != nil {
		return err
	}
	if runErr != nil || o.allowSkips == "" {
		return runErr
	}

	allowed, err := os.ReadFile(o.allowSkips)
	return errors.Join(err, r.checkSkips(string(allowed)))
}

// withSelection adds the arguments that select tests by their source or from an earlier run, and their packages.
func (o options) withSelection(args []string) ([]string, error) {
	if o.using != "" {
		tests, err := testsUsing(o.using)
		return append(args, selectTests(tests)...), err
	}
	if o.skippedIn == "" && o.smallIn == "" {
		return args, nil
	}
	log, err := os.Open(o.skippedIn + o.smallIn)
	if err != nil {
		return nil, fmt.Errorf("run make test first: %w", err)
	}
	defer log.Close()

	earlier := newReport(io.Discard)
	if err := earlier.read(log); err != nil {
		return nil, err
	}
	if o.smallIn != "" {
		return append(args, selectTests(earlier.small)...), nil
	}
	return append(args, selectTests(earlier.skipped)...), nil
}

// countTested returns how many of the packages among the arguments have tests.
func countTested(args []string) (int, error) {
	list := exec.Command("go", "list", "-find", "-f", "{{if or .TestGoFiles .XTestGoFiles}}tested{{end}}")
	for _, arg := range args {
		if isPackage(arg) {
			list.Args = append(list.Args, arg)
		}
	}
	list.Stderr = os.Stderr
	out, err := list.Output()
	return len(strings.Fields(string(out))), err
}

func isPackage(arg string) bool {
	return strings.HasPrefix(arg, "./") || strings.HasPrefix(arg, module)
}

// goTest runs go test, and passes its events to the log and to r.
func (o options) goTest(args []string, r *report) error {
	if err := os.MkdirAll(filepath.Dir(o.log), 0o755); err != nil {
		return err
	}
	log, err := os.Create(o.log)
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

	// The terminal interrupts go test too. This process outlasts it, to say what has failed or hung so far.
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	defer signal.Stop(interrupts)

	defer r.progress.watch()()
	if err := r.read(io.TeeReader(events, log)); err != nil {
		return errors.Join(err, cmd.Process.Kill())
	}
	return cmd.Wait()
}
