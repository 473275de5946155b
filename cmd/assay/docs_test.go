package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/cmd/repocheck"
)

// TestDocsCommandsExist covers the commands that no session can run, because they have placeholders or take minutes:
// their make targets, subcommands and flags must exist.
func TestDocsCommandsExist(t *testing.T) {
	t.Parallel()
	targets := repocheck.Captures(`(?m)^([a-z0-9-]+):`, repocheck.ReadText(t, repocheck.Root+"Makefile"))
	for name, page := range repocheck.Pages(t) {
		if strings.HasPrefix(page, "<!-- Generated") {
			continue
		}
		commands := slices.Concat(
			repocheck.Captures("`((?:assay|make) [^`]+)`", page),
			repocheck.Captures(`(?m)^((?:assay|make) [^#>|&\n]+)`, strings.Join(repocheck.CodeBlocks(page, "sh"), "")),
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
			var help strings.Builder
			terminal := cli.Terminal{Out: &help, Err: &help, LookupEnv: noEnvironment}
			code := run(t.Context(), append(words[1:], "--help"), terminal)
			parent := repocheck.Captures(`(?m)^  (assay.*) \[command\]$`, help.String())
			if code != exitOK || len(parent) > 0 && regexp.MustCompile("^"+parent[0]+" [a-z]").MatchString(command) {
				t.Errorf("%s: %s: exit code %d\n%s", name, command, code, &help)
			}
		}
	}
}
