package main

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/manual"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/remedy"
)

// builtCodes lists what the codes that are put together at run time can be.
var builtCodes = map[string]string{
	"bad-…":     "period source",
	"unknown-…": "cohort dashboard endpoint schedule session token",
}

// codeUses is findCodes with the builtCodes spelled out.
func codeUses(t *testing.T) (uses []codeUse, kinds []string) {
	found, kinds, err := findCodes("../..")
	noError(t, err)
	ofRows := []string{expr.CodeNotPositive, expr.CodeShownAsZero, expr.CodeMayCut, expr.CodeMayRound}
	for _, use := range found {
		if slices.Contains(ofRows, use.code) { // the syntax does not tell
			use.kind = warningKind
		}
		prefix, endings := strings.TrimSuffix(use.code, "…"), builtCodes[use.code]
		for ending := range strings.SplitSeq(endings, " ") {
			use.code = prefix + ending
			uses = append(uses, use)
		}
	}
	return uses, kinds
}

// adviceOn returns what the reference says to do about the messages that it shows for a code.
func adviceOn(code string, uses []codeUse) string {
	var hints []string
	for message := range strings.SplitSeq(messagesOf(uses), "<br>") {
		own := distinct(uses, func(u codeUse) string {
			if prose(u.message) == message && isSentence(u.hint) {
				return u.hint
			}
			return ""
		})
		if hint := cmp.Or(append(own, remedy.For(code))...); hint != "" {
			hints = append(hints, prose(hint))
		}
	}
	text := strings.Join(slices.Compact(hints), "<br>")
	return regexp.MustCompile(`/docs/([\w-]+)(#[\w-]+)?`).ReplaceAllString(text, "[$0]($1.md$2)")
}

func TestEveryErrorSaysWhatToDo(t *testing.T) {
	t.Parallel()
	uses, kinds := codeUses(t)
	for value, kind := range kinds {
		uses = append(uses, codeUse{code: problem.From(errs.New(errs.Kind(value), "", "any")).Code, kind: kind})
	}

	known := map[string]bool{}
	for _, use := range uses {
		known[use.code] = true
		isError := use.kind != warningKind && use.kind+use.message != "" // and not just a constant
		if isError && use.hint == "" && remedy.For(use.code) == "" {
			t.Errorf("%s (%s) needs WithHint, or an entry in storage/remedy/remedies.txt", use.code, use.message)
		}
	}
	for code := range remedy.All() {
		if !known[code] {
			t.Errorf("remedies.txt has %s twice, or no error has that code", code)
		}
		delete(known, code)
	}

	reference, _ := manual.Text("errors#errors")
	for row := range strings.Lines(reference) {
		if strings.HasSuffix(row, "|  |\n") {
			t.Errorf("the reference has no advice; add some to remedies.txt, and run make reference: %s", row)
		}
	}
}

func TestRemediesNameWhatExists(t *testing.T) {
	t.Parallel()
	root := rootCommand(cli.Terminal{LookupEnv: noEnvironment})
	command, flag := regexp.MustCompile(`\bassay((?: [a-z][a-z-]*)+)`), regexp.MustCompile(` --([a-z-]+)`)
	for code, advice := range remedy.All() {
		for _, match := range command.FindAllStringSubmatch(advice, -1) {
			if cmd, _, err := root.Find(strings.Fields(match[1])); err != nil || cmd.HasSubCommands() {
				t.Errorf("%s: %q is no command", code, match[0])
			}
		}

		serve, _, _ := root.Find([]string{"serve"})
		for _, match := range flag.FindAllStringSubmatch(advice, -1) {
			ofOthers := slices.Contains(strings.Fields("help hex resume subseconds url-query ssl-mode ssl-ca"), match[1])
			if !ofOthers && serve.Flag(match[1]) == nil {
				t.Errorf("%s: %s is no setting", code, match[1])
			}
		}
		checkManualLinks(t, code, advice)
	}
}
