package main_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const repoRoot = "../../"

func readText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// repoFiles returns the text of the files with an extension, by path from the root. It skips fixtures and tools.
func repoFiles(t *testing.T, extension string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(repoRoot), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		base := entry.Name()
		hidden := base[0] == '.' && base != ".github"
		if entry.IsDir() && (hidden || base == "node_modules" || base == "testdata") {
			return fs.SkipDir
		}
		if path.Ext(name) == extension {
			files[name] = readText(t, repoRoot+name)
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d %s files: %v", len(files), extension, err)
	}
	return files
}

// docPages returns every page but the generated function reference, which has a test of its own.
func docPages(t *testing.T) map[string]string {
	pages := repoFiles(t, ".md")
	delete(pages, "docs/functions.md")
	return pages
}

// captures returns the first group of every match.
func captures(pattern, text string) []string {
	var groups []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		groups = append(groups, match[1])
	}
	return groups
}

func codeBlocks(page, language string) []string {
	return captures("(?ms)^```"+language+"\n(.*?)^```$", page)
}

// TestDocsLinks checks links, their anchors, and the source paths that the pages name.
func TestDocsLinks(t *testing.T) {
	const sourcePath = "`((?:cmd|node|raft|planner|storage|ingest|http|bench|deploy|docs)/[a-z0-9_/*-]+(?:\\.[a-z]+)?)`"
	pages := docPages(t)
	for name, page := range pages {
		targets := captures(sourcePath, page)
		for _, link := range captures(`\]\(([\w./#-]+)\)`, page) {
			file, anchor, _ := strings.Cut(link, "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			targets = append(targets, target)

			heading := "# " + strings.ReplaceAll(anchor, "-", " ") + "\n"
			if anchor != "" && !strings.Contains(strings.ToLower(strings.ReplaceAll(pages[target], "-", " ")), heading) {
				t.Errorf("%s links to %s, but there is no such heading", name, link)
			}
		}

		for _, target := range targets {
			if found, _ := filepath.Glob(repoRoot + target); len(found) == 0 {
				t.Errorf("%s names %s, which does not exist", name, target)
			}
		}
	}
}

// TestDocsCommandsExist covers the commands that no session can run, because they have placeholders or take minutes:
// their make targets, subcommands and flags must exist.
func TestDocsCommandsExist(t *testing.T) {
	t.Parallel()
	targets := captures(`(?m)^([a-z0-9-]+):`, readText(t, repoRoot+"Makefile"))
	for name, page := range docPages(t) {
		if strings.HasPrefix(page, "<!-- Generated") {
			continue
		}
		commands := slices.Concat(
			captures("`((?:assay|make) [^`]+)`", page),
			captures(`(?m)^((?:assay|make) [^#>|&\n]+)`, strings.Join(codeBlocks(page, "sh"), "")),
		)
		for _, command := range commands {
			words := strings.Fields(command)
			if words[0] == "make" {
				if !slices.Contains(targets, words[1]) {
					t.Errorf("%s: %s: no such target", name, command)
				}
				continue
			}

			// An unknown subcommand gets the help of its parent, whose usage line then lacks its name.
			help, err := exec.Command("assay", append(words[1:], "--help")...).CombinedOutput()
			parent := captures(`(?m)^  (assay.*) \[command\]$`, string(help))
			if err != nil || len(parent) > 0 && regexp.MustCompile("^"+parent[0]+" [a-z]").MatchString(command) {
				t.Errorf("%s: %s: %v\n%s", name, command, err, help)
			}
		}
	}
}
