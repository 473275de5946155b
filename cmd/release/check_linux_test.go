package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestReleaseCheckResumes runs the script in a repository of its own, whose second step does what .tools/two says.
func TestReleaseCheckResumes(t *testing.T) {
	for _, tool := range []string{"bash", "git", "flock"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(err)
		}
	}
	dir, files := t.TempDir(), tree{
		".gitignore": {data: []byte(".tools\n")},
		".tools/two": {data: []byte("false")},
		".ci/release-steps": {data: []byte("# a comment\none printf 1 >> .tools/ran\n" +
			"two printf 2 >> .tools/ran; . .tools/two\nthree printf 3 >> .tools/ran\n")},
	}
	check(t, files.read(".ci/release-check", "../../.ci/release-check"))
	check(t, files.extract(dir))

	const commit = "git add -A; git -c user.name=t -c user.email=t@example.org commit -qm t"
	for _, c := range []struct {
		before, args, ran, says string
		succeeds                bool
	}{
		{"git init -q; " + commit, "--status", "", "Left: one two three.", true},
		{"", "", "123", "Left: two.", false},
		{"", "", "2", "failed, see .tools/release-check/two.log", false},
		{"echo true > .tools/two", "", "2", "Every step has passed at", true},
		{"", "", "", "Every step has passed at", true},
		{"", "three", "3", "Every step has passed at", true},
		{"", "four", "", "The steps are: one two three", false},
		{"echo false > .tools/two", "two", "2", "Left: two.", false},
		{"echo true > .tools/two; touch new", "", "123", "with uncommitted changes", true},
		{"rm new", "--status", "", "Left: two.", true},
		{"touch new; " + commit, "--status", "", "not run; last passed at", true},
		{"echo 'kill -9 $$' > .tools/two", "", "12", "== two", false},
		{"echo 'kill $$' > .tools/two", "", "2", "Left: two three.", false},
		{"echo 'echo edit >> new' > .tools/two", "", "2", "does not count", false},
		{"git checkout -q new; echo '! .ci/release-check' > .tools/two", "", "23", "Another release check", true},
	} {
		cmd := exec.Command("bash", "-c", ": > .tools/ran\n"+c.before+"\n.ci/release-check "+c.args)
		cmd.Dir, cmd.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir}
		out, err := cmd.CombinedOutput()
		ran, _ := os.ReadFile(filepath.Join(dir, ".tools/ran"))
		if string(ran) != c.ran || (err == nil) != c.succeeds || !strings.Contains(string(out), c.says) {
			t.Fatalf("%+v: ran %q, %v\n%s", c, ran, err, out)
		}
	}
}
