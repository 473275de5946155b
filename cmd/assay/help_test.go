package main

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
)

func TestEveryCommandHasASection(t *testing.T) {
	t.Parallel()
	root := rootCommand(cli.Terminal{LookupEnv: noEnvironment})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()

	exists := map[string]bool{}
	for _, cmd := range root.Commands() {
		exists[cmd.Name()] = true
		if cmd.GroupID == "" {
			t.Errorf("helpSections lacks %q", cmd.Name())
		}
	}
	for _, section := range helpSections {
		for name := range strings.FieldsSeq(section.commands) {
			if !exists[name] {
				t.Errorf("helpSections lists %q, which is not a command", name)
			}
		}
	}
}

func TestNearMissesAreSuggested(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"tables":             "Did you mean 'assay table'?",
		"deliveries":         "Did you mean 'assay delivery'?",
		"laod x.csv":         "Did you mean 'assay load'?",
		"status":             "'assay cluster status'",
		"query -c x":         "Did you mean 'assay sql'?",
		"query kill x":       "Did you mean 'assay query cancel'?",
		"shell -c x":         "unknown command \"shell\" for \"assay\"\nDid you mean 'assay sql'?",
		"table ls":           "Did you mean 'assay table list'?\nRun 'assay table --help'",
		"load --tabel t":     "unknown flag: --tabel\nDid you mean '--table'?\nRun 'assay load --help'",
		"xylophone":          "\"xylophone\" for \"assay\"\nRun 'assay --help'",
		"version --colorful": "--colorful\nRun 'assay version --help'",
	} {
		var out, errors strings.Builder
		code := run(t.Context(), strings.Fields(line), cli.Terminal{Out: &out, Err: &errors, LookupEnv: noEnvironment})
		if code != exitUsage || !strings.Contains(errors.String(), want) {
			t.Errorf("assay %s: exit code %d and %q, want %q", line, code, errors.String(), want)
		}
	}
}

func TestVersionFlag(t *testing.T) {
	t.Parallel()
	for _, word := range []string{"version", "--version"} {
		var out strings.Builder
		code := run(t.Context(), []string{word}, cli.Terminal{Out: &out, Err: &out, LookupEnv: noEnvironment})
		if code != exitOK || out.String() != "assay "+describeVersion()+"\n" {
			t.Errorf("assay %s: exit code %d and %q", word, code, out.String())
		}
	}
}
