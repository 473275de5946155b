package main

import (
	"strings"
	"testing"
)

func reportOf(t *testing.T, events string) (r *report, printed string, err error) {
	var out strings.Builder
	r = newReport(&out)
	if err := r.read(strings.NewReader(strings.ReplaceAll(events, "{", `{"Package":"`+module+`p",`))); err != nil {
		t.Fatal(err)
	}
	err = r.summarize()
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
	if err == nil || !strings.Contains(printed, "p TestB\npanic: test timed out") {
		t.Errorf("%v:\n%s", err, printed)
	}
}

func TestRunWithoutTestsFails(t *testing.T) {
	if _, _, err := reportOf(t, `{"Action":"pass"}`); err == nil {
		t.Error("it passed")
	}
}

func TestSkippedTestsAreSelected(t *testing.T) {
	r, _, _ := reportOf(t, `{"Action":"skip","Test":"TestA/db"} {"Action":"pass","Test":"TestA"}
		{"Action":"pass","Test":"TestB"} {"Action":"skip","Test":"TestC"} {"Action":"pass"}`)
	if got := strings.Join(r.selectSkipped(), " "); got != "-run ^(TestA|TestC)$ ./p" {
		t.Error(got)
	}
}
