package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestClusterRollingRestart runs the script in deploy/ under load. A fake ssh records the host and, like systemctl,
// blocks until the test has restarted it.
func TestClusterRollingRestart(t *testing.T) {
	notShort(t)
	f := newFleet(t, 3, site{flags: []string{"--mirror", "none"}})
	c := newTraffic(f)
	bin := filepath.Join(f.dir, "bin")
	note := filepath.Join(bin, "restart")
	ssh := "#!/bin/sh\nprintf %s \"$1\" >" + note + ".new && mv " + note + ".new " + note + "\nwhile [ -e " + note +
		" ]; do sleep 0.05; done\n"
	for name, text := range map[string]string{"ssh": ssh, "assay": "#!/bin/sh\nexec " + f.bin + " \"$@\"\n"} {
		if err := os.MkdirAll(bin, 0o700); err != nil {
			t.Fatal(err)
		}
		//nolint:gosec // it is a program
		if err := os.WriteFile(filepath.Join(bin, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	script := exec.Command("../../deploy/rolling-restart.sh", "n1", "n2", "n3")
	script.Env = append(os.Environ(), "ASSAY_URL="+f.urls(), "PATH="+bin+":"+os.Getenv("PATH"), "WAIT=2m")
	var stderr strings.Builder
	script.Stdout, script.Stderr = &stderr, &stderr
	if err := script.Start(); err != nil {
		t.Fatal(err)
	}

	ended := make(chan error, 1)
	go func() { ended <- script.Wait() }()
	restarted := 0
	for began := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		select {
		case err := <-ended:
			if err != nil || restarted != 3 {
				f.fail("%d nodes were restarted: %v: %s", restarted, err, stderr.String())
			}
			t.Logf("restarted after %v: %s", time.Since(began).Round(10*time.Millisecond), c.report())
			f.checkConsistency(c)
			return
		default:
		}
		if host, err := os.ReadFile(note); err == nil {
			f.restart(string(host))
			restarted++
			if err := os.Remove(note); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// restart stops a node as systemd does, and starts it.
func (f *fleet) restart(id string) {
	f.t.Helper()
	for _, m := range f.members {
		if m.id == id {
			m.p.stop()
			m.start()
			return
		}
	}
	f.t.Fatalf("there is no node %q", id)
}
