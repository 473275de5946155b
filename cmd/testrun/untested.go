package main

import (
	"os"
	"path/filepath"
	"regexp"
)

// testCommand matches the line with which a package without tests names the command that tests it.
var testCommand = regexp.MustCompile(`(?m)^// Test it with: (make .+)$`)

// commandThatTests returns the command that the comment of a package names, or "".
func commandThatTests(dir string) string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, name := range files {
		text, _ := os.ReadFile(name) // go test has reported a file that cannot be read
		if match := testCommand.FindSubmatch(text); match != nil {
			return string(match[1])
		}
	}
	return ""
}
