package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func reportOf(t *testing.T, events string) (r *report, printed string, err error) {
	var out strings.Builder
	r = newReport(&out)
	if err := r.read(strings.NewReader(strings.ReplaceAll(events, "{", `{"Package":"`+module+`p",`))); err != nil {
		t.Fatal(err)
	}
	err = r.summarize(repeater{make: "make test"})
	return r, out.String(), err
}

func TestSkipsAreListedAndChecked(t *testing.T) {
	r, printed, err := reportOf(t, `
		{"Action":"output","Test":"TestA/db","Output":"    a_test.go:7: starting\n"}
		{"Action":"output","Test":"TestA/db","Output":"    a_test.go:9: MariaDB is not installed\n"}
		{"Action":"output","Test":"TestA/db","Output":"--- SKIP: TestA/db (0.00s)\n"}
		{"Action":"skip","Test":"TestA/db"} {"Action":"pass","Test":"TestA"} {"Action":"pass"}`)
	if err != nil || !strings.Contains(printed, "MariaDB is not installed\n    p TestA/db\n") {
		t.Errorf("%v:\n%s", err, printed)
	}

	for allowed, passes := range map[string]bool{
		"": false, "p TestA": false, "q TestA/db": false, "# p TestA/db": false, "# why\np TestA/*\n": true,
	} {
		if err := r.checkSkips(allowed); (err == nil) != passes {
			t.Errorf("allowing %q: %v", allowed, err)
		}
	}
}

func TestTimeoutFailsAndIsShown(t *testing.T) {
	_, printed, err := reportOf(t, `{"Action":"pass","Test":"TestA"}
		{"Action":"output","Test":"TestB","Output":"panic: test timed out after 1s\n"} {"Action":"fail"}`)
	if err == nil || !strings.Contains(printed, "FAILED: p TestB\n    (it did not finish)\npanic: test timed out") {
		t.Errorf("%v:\n%s", err, printed)
	}
}

func TestRunWithoutTestsFails(t *testing.T) {
	if _, _, err := reportOf(t, `{"Action":"pass"}`); err == nil {
		t.Error("it passed")
	}
}

func TestMistypedSubtestFails(t *testing.T) {
	_, _, err := reportOf(t, `{"Action":"pass","Test":"TestA"}
		{"Action":"output","Output":"ok  \t`+module+`p\t0.1s [no tests to run]\n"} {"Action":"pass"}`)
	if err == nil {
		t.Error("it passed")
	}
}

func TestSkippedTestsAreSelected(t *testing.T) {
	r, _, _ := reportOf(t, `{"Action":"skip","Test":"TestA/db"} {"Action":"pass","Test":"TestA"}
		{"Action":"pass","Test":"TestB"} {"Action":"skip","Test":"TestC"} {"Action":"pass"}`)
	if got := strings.Join(selectTests(r.skipped), " "); got != "-run ^(TestA|TestC)$ ./p" {
		t.Error(got)
	}
}

func TestSmallTestsAreSelected(t *testing.T) {
	r, _, _ := reportOf(t, `{"Action":"attr","Test":"TestA/x","Key":"size","Value":"small"}
		{"Action":"attr","Test":"TestB","Key":"other","Value":"small"} {"Action":"pass","Test":"TestA"}`)
	if got := strings.Join(selectTests(r.small), " "); got != "-run ^(TestA)$ ./p" {
		t.Error(got)
	}
}

func TestSummaryEndsWithFailuresAndTheirCommands(t *testing.T) {
	const failingRun = `{"Action":"run","Test":"TestA"} {"Action":"run","Test":"TestA/n=1.5"}
		{"Action":"output","Test":"TestA/n=1.5","Output":"    a_test.go:7: got 2\n"}
		{"Action":"output","Test":"TestA/n=1.5","Output":"--- FAIL: TestA/n=1.5 (0.00s)\n"}
		{"Action":"fail","Test":"TestA/n=1.5"}
		{"Action":"output","Test":"TestA","Output":"--- FAIL: TestA (0.00s)\n"} {"Action":"fail","Test":"TestA"}`
	const passingRun = `{"Action":"run","Test":"TestA/n=1.5"} {"Action":"pass","Test":"TestA/n=1.5"}`
	_, printed, err := reportOf(t, failingRun+passingRun+failingRun+`{"Action":"output","Output":"FAIL\n"} {"Action":"fail"}`)

	const want = `
FAILED: p TestA/n=1.5 (2 of 3 runs)
    a_test.go:7: got 2
Repeat it with: make test PKG=./p RUN='^TestA$/^n=1\.5$'

0 passed, 1 failed, 0 skipped
`
	if err == nil || !strings.HasSuffix(printed, want) {
		t.Errorf("%v:\n%s", err, printed)
	}
}

func TestFailuresOutsideTestsAreShown(t *testing.T) {
	for events, want := range map[string]string{
		`{"Action":"build-output","ImportPath":"q","Output":"q/a.go:3: undefined: x\n"}
		{"Action":"fail","FailedBuild":"q"}`: "FAILED: p\nq/a.go:3: undefined: x\nRepeat it with: make test PKG=./p\n",
		`{"Action":"pass","Test":"TestA"} {"Action":"output","Output":"goleak: found one\n"}
		{"Action":"fail"}`: "FAILED: p\ngoleak: found one\n",
		`{"Action":"run","Test":"TestA"} {"Action":"fail"}`: "FAILED: p TestA\n    (it did not finish)\n",
	} {
		if _, printed, err := reportOf(t, events); err == nil || !strings.Contains(printed, want) {
			t.Errorf("%v:\n%s\nwant:\n%s", err, printed, want)
		}
	}
}

func TestLongMessagesKeepBothEnds(t *testing.T) {
	var events string
	for i := range 100 {
		events += fmt.Sprintf(`{"Action":"output","Test":"TestA","Output":"line %d\n"}`, i)
	}
	_, printed, _ := reportOf(t, events+`{"Action":"fail","Test":"TestA"}`)
	whole, summary, _ := strings.Cut(printed, "FAILED:")
	if !strings.Contains(whole, "line 30\n") || !strings.Contains(summary, "line 0\n") ||
		!strings.Contains(summary, "line 19\n    ... 40 more lines, which are printed above ...\nline 60\n") {
		t.Error(printed)
	}
}

func TestOtherRunsAreRepeatedByGoTest(t *testing.T) {
	r := repeater{
		args:    []string{"-race", "-timeout", "20m", "./..."},
		environ: []string{"GOFLAGS=-a -b", "ASSAY_TOKEN=secret", "CGO_ENABLED=1", "HOME=/h"},
	}
	const want = `CGO_ENABLED=1 GOFLAGS='-a -b' go test -count=1 -race -run '^TestA$/^it'\''s$' ./p`
	if got := r.command("p", "TestA/it's"); got != want {
		t.Error(got)
	}
}

func TestProgressCountsPackagesAndNamesRunningTests(t *testing.T) {
	r, printed, _ := reportOf(t, `{"Action":"pass","Test":"TestA"}
		{"Action":"output","Output":"ok  \t`+module+`p\t1.5s\n"} {"Action":"pass"} {"Action":"skip"}
		{"Action":"run","Test":"TestB"} {"Action":"run","Test":"TestB/x"}
		{"Action":"run","Test":"TestC"} {"Action":"pause","Test":"TestC"}`)
	if !strings.HasPrefix(printed, "[  1/") || !strings.Contains(printed, "] ok    p 1.5s\n") || r.progress.ended != 1 {
		t.Error(printed)
	}
	if got, _ := r.progress.activity(); got != "running p TestB" {
		t.Error(got)
	}
}

func TestPackageWithoutTestsNamesItsCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("p", 0o755); err != nil {
		t.Fatal(err)
	}
	doc := "// Package p is small.\n//\n// Test it with: make test PKG=./q\npackage p\n"
	if err := os.WriteFile("p/doc.go", []byte(doc), 0o644); err != nil {
		t.Fatal(err)
	}
	_, _, err := reportOf(t, `{"Action":"skip"}`)
	if err == nil || !strings.HasSuffix(err.Error(), "p has no tests of its own. Test it with: make test PKG=./q") {
		t.Error(err)
	}
}
