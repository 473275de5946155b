package main

import (
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/client"
	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/testscript"
)

// TestDefinitions runs the scripts of export and apply against two empty nodes: the usual one, and $OTHER.
func TestDefinitions(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Files: scriptFiles(t, "testdata/definitions", "owners", "round_trip", "webhooks"),
		Setup: func(env *testscript.Env) error {
			key := filepath.Join(env.WorkDir, ".key")
			if err := os.WriteFile(key, []byte(strings.Repeat("a", 32)), 0o600); err != nil {
				return err
			}
			for _, variable := range []string{"ASSAY_URL", "OTHER"} {
				dir := filepath.Join(env.WorkDir, "."+variable)
				n := start(env.T().(testing.TB), filepath.Join(dir, "data"),
					"--mirror", "file://"+filepath.Join(dir, "mirror"),
					"--webhook-urls", "http://127.0.0.1:1/", "--webhook-secret-file", key,
					"--inbox-roots", filepath.Join(env.WorkDir, "in"), "--export-roots", filepath.Join(env.WorkDir, "out"))
				env.Defer(n.close)
				env.Setenv(variable, n.url)
			}
			env.Setenv("HOME", env.WorkDir)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"code": code, "http": callAPI, "same": sameFiles, "edit": editFile, "token": useToken,
		},
	})
}

// callAPI sends a request with the script's token: http PUT /v1/tables/t/checks '{}'. It prints the result of SQL.
func callAPI(ts *testscript.TestScript, _ bool, args []string) {
	c, err := client.New(ts.Getenv("ASSAY_URL"), ts.Getenv("ASSAY_TOKEN"))
	ts.Check(err)
	defer c.Close()
	body := json.RawMessage(os.Expand(args[2], ts.Getenv))
	if args[1] != "/v1/sql" {
		ts.Check(c.Call(context.Background(), args[0], args[1], body, nil))
		return
	}

	var result json.RawMessage
	ts.Check(c.Call(context.Background(), args[0], args[1], body, &result))
	_, err = ts.Stdout().Write(result)
	ts.Check(err)
}

// useToken signs in with the token in a file: token ada.token.
func useToken(ts *testscript.TestScript, _ bool, args []string) {
	ts.Setenv("ASSAY_TOKEN", strings.TrimSpace(ts.ReadFile(args[0])))
}

// editFile replaces the first occurrence of a text, in which \n is a line break: edit FILE OLD NEW.
func editFile(ts *testscript.TestScript, _ bool, args []string) {
	lines := strings.NewReplacer(`\n`, "\n")
	text, old := ts.ReadFile(args[0]), lines.Replace(args[1])
	if !strings.Contains(text, old) {
		ts.Fatalf("there is no %q in\n%s", old, text)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Replace(text, old, lines.Replace(args[2]), 1)), 0o600))
}

// sameFiles compares two directories: same one two.
func sameFiles(ts *testscript.TestScript, _ bool, args []string) {
	read := func(dir string) map[string]string {
		files := map[string]string{}
		ts.Check(fs.WalkDir(os.DirFS(ts.MkAbs(dir)), ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				files[name] = ts.ReadFile(filepath.Join(dir, name))
			}
			return err
		}))
		return files
	}
	if diff := cmp.Diff(read(args[0]), read(args[1])); diff != "" {
		ts.Fatalf("the directories differ:\n%s", diff)
	}
}
