package repocheck

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"testing"
)

// Root is the repository, as seen from the tests of a package in cmd.
const Root = "../../"

// ReadText returns the text of a file.
func ReadText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Files returns the text of the files with an extension, by path from the root. It skips fixtures and tools.
func Files(t *testing.T, extension string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(Root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		base := entry.Name()
		hidden := base[0] == '.' && base != ".github"
		if entry.IsDir() && (hidden || base == "node_modules" || base == "testdata") {
			return fs.SkipDir
		}
		if path.Ext(name) == extension {
			files[name] = ReadText(t, Root+name)
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d %s files: %v", len(files), extension, err)
	}
	return files
}

// Pages returns every page but the generated function reference, which has a test of its own.
func Pages(t *testing.T) map[string]string {
	pages := Files(t, ".md")
	delete(pages, "docs/functions.md")
	return pages
}

// Captures returns the first group of every match.
func Captures(pattern, text string) []string {
	var groups []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		groups = append(groups, match[1])
	}
	return groups
}

// CodeBlocks returns the fenced blocks of a page that are in one language.
func CodeBlocks(page, language string) []string {
	return Captures("(?ms)^```"+language+"\n(.*?)^```$", page)
}
