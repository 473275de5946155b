//go:build unix

package main_test

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// An example is one command of a console block, with the output that the page shows for it.
type example struct {
	command string
	output  string // "..." matches any text
}

// examplesOf parses the console blocks of a page. A command starts with "$ " and continues after a backslash, or to
// the end of its here-document.
func examplesOf(page string) []example {
	var examples []example
	for _, block := range codeBlocks(page, "console") {
		continued, inHereDoc := false, false
		for line := range strings.Lines(block) {
			if command, ok := strings.CutPrefix(line, "$ "); ok || len(examples) == 0 {
				examples = append(examples, example{})
				line, continued = command, true
			}

			last := &examples[len(examples)-1]
			if !continued {
				last.output += line
				continue
			}
			last.command += line
			inHereDoc = strings.HasSuffix(line, "<<EOF\n") || inHereDoc && line != "EOF\n"
			continued = inHereDoc || strings.HasSuffix(line, "\\\n")
		}
	}
	return examples
}

// TestDocsSessions types the console blocks of each page into one shell in an empty directory. A page that starts no
// node of its own continues the tutorial.
func TestDocsSessions(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%s is not installed", program)
		}
	}

	pages := docPages(t)
	for name, page := range pages {
		if len(examplesOf(page)) == 0 {
			continue
		}
		if !strings.Contains(page, "$ assay serve") {
			page = pages["docs/tutorial.md"] + page
		}
		t.Run(name, func(t *testing.T) { runSession(t, page) })
	}
}

func runSession(t *testing.T, page string) {
	const separator = "--- end of command ---\n"
	ports := unusedPorts(t)
	examples := examplesOf(ports.Replace(page))

	script := ports.Replace("export ASSAY_HTTP=127.0.0.1:8080 ASSAY_URL=http://127.0.0.1:8080\n") +
		"export XDG_CONFIG_HOME=$PWD/.config\n" + // for assay login
		"set -e -o pipefail\ntrap 'kill $(jobs -p); wait' EXIT\n"
	for _, e := range examples {
		script += e.command + "echo " + separator
	}

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-c", script)
	shell.Dir = t.TempDir()
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
	transcript, err := shell.CombinedOutput()

	outputs := strings.Split(strings.ReplaceAll(string(transcript), "\r\n", "\n"), separator)
	for i, e := range examples {
		if i == len(outputs)-1 {
			logNodeOutput(t, shell.Dir)
			t.Fatalf("$ %s%s%v", e.command, outputs[i], err)
		}

		t.Logf("$ %s%s", e.command, outputs[i])
		pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(e.output)), `\.\.\.`, ".*")
		if !regexp.MustCompile("(?s)^" + pattern + "$").MatchString(strings.TrimSpace(outputs[i])) {
			t.Errorf("but the page shows:\n%s", e.output)
		}
	}
}

// unusedPorts maps the ports that the docs use to free ones, so that the test never talks to a real node. They are
// below the ephemeral range, from which concurrent tests get theirs.
func unusedPorts(t *testing.T) *strings.Replacer {
	var pairs []string
	documented := []string{"8080", "8082", "8083", "7946", "7948", "7949", "7950", "7952", "7953"}
	for port := 11000 + os.Getpid()%5000; len(documented) > 0; port++ {
		if port > 20000 {
			t.Fatal("no free ports")
		}
		if listener, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port)); err == nil {
			listener.Close()
			pairs = append(pairs, documented[0], strconv.Itoa(port))
			documented = documented[1:]
		}
	}
	return strings.NewReplacer(pairs...)
}

func logNodeOutput(t *testing.T, dir string) {
	logs, _ := filepath.Glob(filepath.Join(dir, "*.log"))
	for _, name := range logs {
		t.Logf("%s:\n%s", filepath.Base(name), readText(t, name))
	}
}
