package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The tests named TestDeploy try the release that `make deploy-test` has built with this version.
const testVersion = "0.0.1-test"

// deployTools returns the directory with the release and the outside programs.
func deployTools(t *testing.T) string {
	t.Helper()
	dir := os.Getenv("ASSAY_DEPLOY_TOOLS")
	if dir == "" {
		t.Skip("make deploy-test runs it: it needs a release, root and 3 GB of tools")
	}
	return dir
}

// artifact returns the path of a released file for Linux.
func artifact(t *testing.T, arch, suffix string) string {
	t.Helper()
	return filepath.Join(deployTools(t), "dist", "assay_"+testVersion+"_linux_"+arch+suffix)
}

// unpack extracts the archive for an architecture, and returns the path of its binary.
func unpack(t *testing.T, arch string) string {
	t.Helper()
	dir := t.TempDir()
	shell{}.run(t, "tar", "-C", dir, "-xzf", artifact(t, arch, ".tar.gz"))
	return filepath.Join(dir, "assay")
}

// unpackImage returns the image's root, and how a container engine would run it.
func unpackImage(t *testing.T) (root string, process imageProcess) {
	t.Helper()
	dir := t.TempDir()
	shell{}.run(t, "tar", "-C", dir, "-xf", artifact(t, runtime.GOARCH, ".image.tar"))
	shell{}.run(t, "umoci", "unpack", "--image", dir+":"+testVersion, dir+"/bundle")

	var config struct{ Process imageProcess }
	decode(t, readFile(t, dir+"/bundle/config.json"), &config)
	return dir + "/bundle/rootfs", config.Process
}

type imageProcess struct {
	User      struct{ UID, GID int }
	Args, Env []string
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	check(t, err)
	return string(text)
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(name), 0o755))
	check(t, os.WriteFile(name, []byte(text), 0o644))
}

func decode(t *testing.T, text string, into any) {
	t.Helper()
	check(t, json.Unmarshal([]byte(text), into))
}

// shell runs commands behind a prefix, such as nsenter or chroot.
type shell struct {
	prefix []string
	stdin  string
}

func (s shell) with(prefix ...string) shell { return shell{slices.Concat(s.prefix, prefix), s.stdin} }

func (s shell) command(args ...string) *exec.Cmd {
	all := slices.Concat(s.prefix, args)
	cmd := exec.Command(all[0], all[1:]...)
	cmd.Stdin = strings.NewReader(s.stdin)
	return cmd
}

func (s shell) try(args ...string) (string, error) {
	out, err := output(s.command(args...))
	return string(out), err
}

func (s shell) run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := s.try(args...)
	check(t, err)
	return out
}

// await repeats a command until it succeeds and prints want.
func (s shell) await(t *testing.T, want string, args ...string) {
	t.Helper()
	for deadline := time.Now().Add(4 * time.Minute); ; time.Sleep(time.Second) {
		out, err := s.try(args...)
		if err == nil && strings.Contains(out, want) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%v does not print %q: %s%v", args, want, out, err)
		}
	}
}

// start runs a server until stop is called or the test ends. A failed test shows the end of its log.
func (s shell) start(t *testing.T, args ...string) (stop func(syscall.Signal)) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	check(t, err)
	cmd := s.command(args...)
	cmd.Stdout, cmd.Stderr = log, log
	check(t, errors.Join(cmd.Start(), log.Close()))

	stop = func(how syscall.Signal) {
		cmd.Process.Signal(how)
		cmd.Wait()
	}
	t.Cleanup(func() {
		stop(syscall.SIGKILL)
		if text := readFile(t, log.Name()); t.Failed() {
			t.Logf("%v:\n%s", args, text[max(0, len(text)-3000):])
		}
	})
	return stop
}

// newNetwork returns a shell in a network namespace with only loopback. Its ports are free, and nothing can leave it.
func newNetwork(t *testing.T, name string) (_ shell, namespace string) {
	t.Helper()
	namespace = fmt.Sprintf("assay%d-%s-%s", os.Getpid(), strings.ReplaceAll(t.Name(), "/", "-"), name)
	shell{}.run(t, "ip", "netns", "add", namespace)
	t.Cleanup(func() { shell{}.run(t, "ip", "netns", "del", namespace) })
	shell{}.run(t, "ip", "-n", namespace, "link", "set", "lo", "up")
	return shell{}.with("nsenter", "--net=/run/netns/"+namespace), namespace
}

// loadAndCount loads the nth delivery of two rows through a client, and waits until a query sees all so far.
func loadAndCount(t *testing.T, assay shell, n int) {
	t.Helper()
	assay.await(t, "1", "sql", "-c", "SELECT 1")
	assay.stdin = fmt.Sprintf("test,value\nGLU,%d\nK,%d\n", n, n)
	assay.run(t, "load", "-", "--table", "labs", "--source", fmt.Sprint("H", n), "--period", "2025-01")
	awaitDeliveries(t, assay, n)
}

func awaitDeliveries(t *testing.T, assay shell, n int) {
	t.Helper()
	assay.await(t, fmt.Sprintf("\n%d,%d\n", 2*n, n*(n+1)), "sql", "-o", "csv", "-c", "SELECT COUNT(*), SUM(value) FROM labs")
}
