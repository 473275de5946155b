package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/rogpeppe/go-internal/testscript"
)

// minFreeDiskInTests keeps nodes healthy on a machine whose disk is mostly full.
const minFreeDiskInTests = "64MiB"

func TestMain(m *testing.M) {
	os.Setenv("ASSAY_MIN_FREE_DISK", minFreeDiskInTests)
	testscript.Main(m, map[string]func(){"assay": func() {
		if err := installFakeClock(); err != nil {
			fmt.Fprintln(os.Stderr, "no clock of its own:", err)
			os.Exit(1)
		}
		main()
	}})
}

// testNode is an in-process server.
type testNode struct {
	url  string
	stop context.CancelFunc
	done chan int
}

// start runs assay serve on a directory and waits until it is ready.
func start(t testing.TB, data string, flags ...string) *testNode {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	n := &testNode{stop: stop, done: make(chan int, 1)}
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}

	sc := serveCmd{cli.Terminal{Out: io.Discard, Err: log, LookupEnv: func(string) (string, bool) { return "", false }}}
	ready := make(chan string, 1)
	cmd := sc.command()
	usual := []string{"--data", data, "--http", "127.0.0.1:0", "--min-free-disk", minFreeDiskInTests}
	if err := cmd.ParseFlags(append(usual, flags...)); err != nil {
		t.Fatal(err)
	}

	settings, err := sc.settings(cmd, "")
	if err != nil {
		t.Fatal(err)
	}

	failed := make(chan error, 1)
	go func() {
		err := runNode(ctx, sc.term, settings, func(address string) { ready <- address })
		failed <- err
		n.done <- exitCode(ctx, err)
		log.Close()
	}()

	select {
	case n.url = <-ready:
	case err := <-failed:
		t.Fatalf("the node did not start: %v", err)
	case <-time.After(time.Minute):
		t.Fatal("the node did not start in a minute")
	}
	t.Cleanup(n.close)
	return n
}

// close stops the node and waits for it. It is idempotent.
func (n *testNode) close() {
	n.stop()
	if n.done != nil {
		<-n.done
		n.done = nil
	}
}

// scriptFiles returns the scripts of a directory. At the small size it returns only the named ones.
func scriptFiles(t *testing.T, dir string, small ...string) (files []string) {
	if testtier.Small(t) {
		for _, name := range small {
			files = append(files, filepath.Join(dir, name+".txtar"))
		}
		return files
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.txtar"))
	noError(t, err)
	return files
}

// TestScripts runs each script in testdata/script against a fresh node.
func TestScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Files: scriptFiles(t, "testdata/script",
			"cluster", "demo", "erase", "load", "offline", "refresh", "restore", "setup", "split", "sql"),
		Setup: func(env *testscript.Env) error {
			n := start(env.T().(testing.TB), filepath.Join(env.WorkDir, ".node"), "--inbox-roots", env.WorkDir)
			env.Defer(n.close)
			env.Setenv("ASSAY_URL", n.url)
			env.Setenv("HOME", env.WorkDir)
			return nil
		},
		Condition: nil,
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"code":    code,
			"until":   until,
			"capture": captureOutput,
		},
	})
}

// until runs a command repeatedly until its output matches: until 'PATTERN' assay inbox list.
func until(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: until PATTERN command...")
	}

	pattern, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		ts.Check(ts.Exec(args[1], args[2:]...))
		text := ts.ReadFile("stdout")
		if pattern.MatchString(text) {
			return
		}
		if time.Now().After(deadline) {
			ts.Fatalf("in a minute there was no %s, at last\n%s", args[0], text)
		}
	}
}

// code runs a command and compares its exit code: code 2 assay sql -o xml.
func code(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: code N command...")
	}

	err := ts.Exec(args[1], args[2:]...)
	got := 0
	if err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if strconv.Itoa(got) != args[0] {
		ts.Fatalf("exit code %d, want %s", got, args[0])
	}
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// captureOutput implements "capture NAME REGEXP", which sets a variable to the first group matched in the last output.
func captureOutput(ts *testscript.TestScript, _ bool, args []string) {
	match := regexp.MustCompile(args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if match == nil {
		ts.Fatalf("the output does not match %s", args[1])
	}
	ts.Setenv(args[0], match[1])
}
