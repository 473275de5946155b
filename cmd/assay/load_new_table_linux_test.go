package main

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestMistypedNamesAreReported(t *testing.T) {
	t.Parallel()
	const file = "patient,taken,test,value,unit\nP1,2025-01-02,K,4.2,mmol/L\n"
	n := &sampleNode{process: serve(t, binary(t), t.TempDir()), t: t}
	n.setUpFrom("labs", file)
	path := filepath.Join(t.TempDir(), "january.csv")
	noError(t, os.WriteFile(path, []byte(file), 0o600))

	atTerminal := func(command, typed, want string) {
		master, slave := pty(t)
		cmd := exec.Command(binary(t), strings.Fields(command)...)
		cmd.Env = append(os.Environ(), "ASSAY_URL="+n.url, "XDG_CONFIG_HOME="+t.TempDir())
		cmd.Stdin, cmd.Stdout, cmd.Stderr = slave, slave, slave
		s := &screen{}
		go io.Copy(s, master) // ends with the terminal
		_, err := io.WriteString(master, typed)
		noError(t, err)
		_ = cmd.Run() // the screen shows how it has ended
		s.wait(t, 0, want)
	}
	load := "load " + path + " --source H1 --period 2025-01 --table "
	atTerminal(load+"lbs", "no\n", "nothing was sent")
	if got := n.ask("", "GET /v1/tables/lbs"); got.Status != http.StatusNotFound {
		t.Errorf("the table was created: %d", got.Status)
	}
	atTerminal(load+"lbs", "yes\n", "loaded 1 row into lbs")
	atTerminal(load+"labs", "no\n", "loaded 1 row")

	n.must(`PUT /v1/sources/H1 {"name":"North"}`)
	n.must("PUT /v1/tables/labs/standard {}")
	atTerminal("measure map labs --source h1 --test K --code k", "", `did you mean "H1"?`)
}
