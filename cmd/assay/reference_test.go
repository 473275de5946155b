package main

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/storage/errs"
)

var rewriteReference = flag.Bool("rewrite-reference", false, "write the reference pages instead of comparing them")

// TestReferencePages generates the reference pages from the code, and fails if those in docs are stale.
func TestReferencePages(t *testing.T) {
	t.Parallel()
	c, err := client.New(start(t, t.TempDir()).url, "")
	noError(t, err)
	defer c.Close()

	for name, generate := range map[string]func(*testing.T, *client.Client, *page){
		"commands": commandsPage, "settings": settingsPage, "metrics": metricsPage,
		"system-tables": systemTablesPage, "errors": errorsPage, "load-options": loadOptionsPage,
	} {
		p := &page{}
		p.printf("<!-- Generated from the code by `make reference`. Do not edit. -->\n\n")
		generate(t, c, p)

		path := "../../docs/" + name + ".md"
		if *rewriteReference {
			noError(t, os.WriteFile(path, p.Bytes(), 0o644))
		} else if stored, _ := os.ReadFile(path); string(stored) != p.String() {
			old := slices.Collect(strings.Lines(string(stored)))
			added := slices.DeleteFunc(slices.Collect(strings.Lines(p.String())), func(line string) bool {
				return slices.Contains(old, line)
			})
			t.Errorf("docs/%s.md is stale; run make reference. New lines:\n%s", name, strings.Join(added, ""))
		}
	}
}

type page struct{ bytes.Buffer }

func (p *page) printf(format string, args ...any) { fmt.Fprintf(p, format, args...) }

func (p *page) table(headings ...string) {
	p.printf("\n| %s |\n|%s\n", strings.Join(headings, " | "), strings.Repeat("---|", len(headings)))
}

func (p *page) row(cells ...string) {
	p.printf("|")
	for _, cell := range cells {
		p.printf(" %s |", strings.NewReplacer("|", `\|`, "\n", " ").Replace(cell))
	}
	p.printf("\n")
}

// prose keeps Markdown from reading anything into a text of the program.
func prose(text string) string {
	return strings.NewReplacer("<", "&lt;", "*", `\*`, "`", "'", "](", `]\(`, "__", `\_\_`).Replace(text)
}

func codeSpan(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

func commandsPage(_ *testing.T, _ *client.Client, p *page) {
	root := rootCommand(cli.Terminal{LookupEnv: noEnvironment})
	p.printf("# Commands\n\n%s\n\nEvery command takes `--help`, and `--url` in place of ASSAY_URL. "+
		"[HTTP API](http.md#command-line) lists the exit codes.\n", root.Long)

	p.table("command", "purpose")
	for _, cmd := range root.Commands() {
		if !cmd.Hidden {
			p.row(fmt.Sprintf("[%s](#assay-%[1]s)", cmd.Name()), prose(cmd.Short))
		}
	}
	for _, cmd := range root.Commands() {
		describeCommand(p, cmd, "##")
	}
}

func describeCommand(p *page, cmd *cobra.Command, level string) {
	if cmd.Hidden {
		return
	}
	p.printf("\n%s %s\n\n%s\n", level, cmd.CommandPath(), prose(cmp.Or(cmd.Long, cmd.Short+".")))
	if !cmd.HasSubCommands() {
		p.printf("\n```text\n%s\n```\n", cmd.UseLine())
	}
	if cmd.Example != "" {
		p.printf("\nFor example:\n\n```text\n%s\n```\n", regexp.MustCompile("(?m)^  ").ReplaceAllString(cmd.Example, ""))
	}

	if cmd.CommandPath() == "assay serve" {
		p.printf("\n[Settings](settings.md) lists its flags.\n")
	} else if cmd.LocalFlags().HasAvailableFlags() {
		p.table("flag", "default", "meaning")
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { describeFlag(p, f) })
	}
	if cmd.Annotations[setOptionsKey] != "" {
		p.printf("\n[Load options](load-options.md) explains what `--set` takes.\n")
	}
	for _, child := range cmd.Commands() {
		describeCommand(p, child, "###")
	}
}

func describeFlag(p *page, f *pflag.Flag) {
	value, usage := pflag.UnquoteUsage(f)
	name, fallback := strings.TrimSpace("--"+f.Name+" "+value), f.DefValue
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	if slices.Contains([]string{"0", "0s", "false", "[]"}, fallback) {
		fallback = ""
	}
	if !f.Hidden {
		p.row(codeSpan(name), codeSpan(fallback), prose(usage))
	}
}

func loadOptionsPage(_ *testing.T, _ *client.Client, p *page) {
	p.printf("%s", strings.ReplaceAll(`# Load options

Most files need only ~source~ and ~period~, because Assay detects the rest. Give an option when a receipt or an error
asks for it. [Loading](loading.md) explains the rules.

| where | example |
|---|---|
| the command line | ~assay load labs.csv --table labs --set tz=Europe/Vienna~, or the option's own flag |
| a URL, or a field of a form | ~PUT /v1/tables/labs/load?tz=Europe/Vienna~ |
| a MySQL client | ~LOAD DATA LOCAL INFILE 'labs.csv' INTO TABLE labs SET @tz = 'Europe/Vienna'~ |

An inbox and a MySQL client take all but the last two groups. A source's mapping and ~assay sniff~ take the options of
layout and cells.
`, "~", "`"))

	load := loadCmd{}.command()
	var group loadoption.Group
	for _, o := range loadoption.All() {
		if o.Group != group {
			group = o.Group
			p.printf("\n## %s\n", group)
			p.table("option", "meaning", "values", "default")
		}
		values := "such as " + codeSpan(o.Example)
		if o.Values != nil {
			values = codeSpan(strings.Join(o.Values, "` `"))
		}
		meaning := prose(o.Meaning)
		if flag := flagOfOption(o.Name); load.Flag(flag) != nil {
			meaning += " (`--" + flag + "`)"
		}
		p.row(codeSpan(o.Name), meaning, values, prose(o.Default))
	}
}

func settingsPage(t *testing.T, _ *client.Client, p *page) {
	p.printf(`# Settings

You can give each setting of a node in three ways. A flag overrides the environment, which overrides the file.

| way | example |
|---|---|
| a flag of the command [serve](commands.md#assay-serve) | %s |
| an environment variable | %s |
| a key in the TOML file that %s names | %s |

Write a size like 4GiB, 50GB or 1048576, and a duration like 30s, 5m, 24h or 7d. A node reads its settings when it
starts. %s shows those in effect, and where each came from.
`, "`--node-id n2`", "`ASSAY_NODE_ID=n2`", "`--config` or `ASSAY_CONFIG`", "`node_id = \"n2\"`", "`GET /v1/config`")

	p.table("setting", "value", "default", "meaning")
	flags := slices.SortedFunc(slices.Values(config.Flags()), func(a, b config.Flag) int {
		return strings.Compare(a.Name, b.Name)
	})
	for _, f := range flags {
		p.row(codeSpan(f.Name), acceptedValues(t, f.Name), codeSpan(f.Default), prose(f.Usage))
	}
}

// acceptedValues gives a setting a wrong value, because its parser then says what it takes.
func acceptedValues(t *testing.T, name string) string {
	_, err := config.Load(config.Source{Lookup: noEnvironment, Flags: map[string]string{"data": t.TempDir(), name: "?"}})
	takes := regexp.MustCompile(`is not (?:a whole number from |one of |a )(\d+ to \d+|byte count|duration|\w+(?:, \w+)+)`)
	if match := takes.FindStringSubmatch(fmt.Sprint(err)); match != nil {
		return strings.Replace(match[1], "byte count", "size", 1)
	}
	return "text"
}

func metricsPage(t *testing.T, c *client.Client, p *page) {
	p.printf(`# Metrics

Let Prometheus read %s on every node. With users, that needs the METRICS right.
[Monitoring](monitoring.md) says what to watch. The usual %s metrics are served too.
`, "`GET /metrics`", "`go_*` and `process_*`")

	// A metric with labels appears only after its first event.
	sqlRows(t, c, "SELECT 1")
	noError(t, c.Call(t.Context(), "PUT", "/v1/tables/t/load?format=ndjson", map[string]int{"n": 1}, nil))
	var scrape strings.Builder
	noError(t, c.Download(t.Context(), "/metrics", &scrape))

	p.table("metric", "type", "labels", "meaning")
	families := regexp.MustCompile(`# HELP (assay_\w+) (.*)\n# TYPE \w+ (\w+)\n(.*)`)
	for _, family := range families.FindAllStringSubmatch(scrape.String(), -1) {
		var labels []string
		for _, label := range regexp.MustCompile(`(\w+)="`).FindAllStringSubmatch(family[4], -1) {
			if label[1] != "le" {
				labels = append(labels, codeSpan(label[1]))
			}
		}
		p.row(codeSpan(family[1]), family[3], strings.Join(labels, ", "), prose(family[2]))
	}

	sources, _ := filepath.Glob("../../http/server/*.go")
	declaration := regexp.MustCompile(`"(assay_\w+)",\s+(?:Help: )?"[A-Z1]`)
	for _, name := range sources {
		text, err := os.ReadFile(name)
		noError(t, err)
		for _, match := range declaration.FindAllStringSubmatch(string(text), -1) {
			if !strings.HasSuffix(name, "_test.go") && !strings.Contains(p.String(), codeSpan(match[1])) {
				t.Errorf("%s declares %s, which this node does not serve; cause its first event above", name, match[1])
			}
		}
	}
}

// sqlRows returns the rows of a statement as text.
func sqlRows(t *testing.T, c *client.Client, sql string) [][]string {
	var text bytes.Buffer
	_, err := c.Run(t.Context(), client.Statement{SQL: sql, Format: "csv"}, &text)
	noError(t, err)
	rows, err := csv.NewReader(&text).ReadAll()
	noError(t, err)
	return rows[1:]
}

// systemTableNotes says what the code cannot. A new table is listed without a note.
var systemTableNotes = map[string]string{
	"exposure":      "Each way in which a role or user [reaches patients' rows](patients.md#see-what-is-exposed). It is for stewards and auditors.",
	"query_history": "The [recent queries](monitoring.md#find-out-why-it-is-slow) of all nodes: your own or, with OPERATE, all. A figure that is withheld is NULL.",
	"undoable":      "The destructive steps that you may [undo](statements.md#drop-and-undo), newest first.",
	"attachments": "What each [attached table](engines.md#attach-files) holds: its version, since when, " +
		"and its options.",

	"audit": "One row for each entry of the [audit log](security.md#audit-log), which explains the " +
		"columns. It needs the AUDIT right.",
	"changes": "One row for each [DELETE, UPDATE](statements.md#changing-rows) or retype. " +
		"`statement` has `?` for each " +
		"literal, and `state` is `live` or `reverted`.",
	"deliveries": "One row for each loaded file or INSERT, with the counts of its " +
		"[receipt](loading.md#read-a-receipt). `state` " +
		"is `live`, `superseded`, `reverted` or `retired`. Of the `rejected` lines, `amended` have been corrected " +
		"and `open` have not.",
	"metrics":    "A few totals of the catalog. The [metrics for Prometheus](metrics.md) are many more.",
	"nodes":      "One row for each member of the cluster.",
	"partitions": "One row for each partition of a table, with its size.",
	"queries":    "The statements that are running on this node. You can end one with [KILL](statements.md#kill).",
	"quotas":     "The [storage quotas](tables.md#limit-storage) of databases and sources, and how much is used.",
	"rejects": "One row for each [rejected line](loading.md#correct-rejected-lines), with its text in `raw`. " +
		"Filter by `delivery_id`, " +
		"`table_name`, `source` or `period`, or the query reads every file of rejects.",
	"sources": "One row for each [hospital on the list](quality.md). `contacts` is NULL unless you may see them.",
	"coverage": "One row for each source and period that is " +
		"[expected or delivered](quality.md#see-who-has-delivered). " +
		"`state` is `loaded`, `missing`, `held` or `expected`, which means not yet due. " +
		"Under opt-outs you get only the expected ones, without what describes their rows.",
	"segments": "One row for each live Parquet file of a table.",
	"usage":    "What each user has read on each day; [Usage](access.md#see-who-reads-what) explains the columns.",
}

func systemTablesPage(t *testing.T, c *client.Client, p *page) {
	p.printf(`# System tables

Query these tables to learn about deliveries, storage and use. They show only what your rights allow, and you cannot
change them. A table of your own hides a system table of the same name, except that %s are reserved.
`, "`deliveries` and `rejects`")

	source, err := os.ReadFile("../../planner/system/tables.go")
	noError(t, err)
	var names []string
	for _, match := range regexp.MustCompile(`(?m)^\t\w+ += "(\w+)"`).FindAllStringSubmatch(string(source), -1) {
		names = append(names, match[1])
	}
	for _, name := range slices.Sorted(slices.Values(names)) {
		p.printf("\n## assay.%s\n\n%s\n", name, systemTableNotes[name])
		p.table("column", "type")
		for _, column := range sqlRows(t, c, "DESCRIBE assay."+name) {
			p.row(codeSpan(column[0]), strings.ToUpper(column[1]))
		}
	}

	p.printf("\n## information_schema\n\nThese tables follow those of MySQL, for the tools that read them. " +
		"Those about features that Assay lacks are empty.\n")
	p.table("table", "columns")
	for _, table := range sqlRows(t, c, "SHOW TABLES FROM information_schema") {
		var columns []string
		for _, column := range sqlRows(t, c, "DESCRIBE information_schema.`"+table[0]+"`") {
			columns = append(columns, column[0])
		}
		p.row(codeSpan(table[0]), strings.Join(columns, ", "))
	}
}

// builtMessages stands in for messages that the code builds in several steps. Without an entry, such a code is listed
// with whatever the source shows.
var builtMessages = map[string]string{
	"date-pattern":       "other engines would read this date pattern differently",
	"disk-full":          "the node's disk is full, or only its reserve is left",
	"limits-as-values":   "limits such as >60 count as plain numbers here",
	"method-not-allowed": "the route does not take this method",
	"mixed-units":        "a value is aggregated or compared across units",
	"unmapped-results":   "results that are not mapped are left out",
	"may-round":          "a value has more digits than its column keeps",
	"bare-identifier":    "a count, group or join takes the patients of different sources for one",
	"no-row-policy":      "the table has row policies, and none shows you any rows",
	"not-positive":       "a geometric mean leaves out a value that is 0 or negative",
	"shown-as-zero":      "a value that is not zero is shown as zero",
	"object-archived":    "the store has archived the object",
	"object-region":      "the bucket is in another region",
	"oidc-no-role":       "single sign-on gave you no role",
	"quota-exceeded":     "a limit or budget of the user or network is used up",
	"words-as-null":      "words count as NULL here: any that are returned or stored, and those with digits in a figure",
}

func errorsPage(t *testing.T, _ *client.Client, p *page) {
	p.printf(`# Error codes

A program needs to handle only the few errors below. Look up the %s of any other [error](#errors) or
[warning](#warnings) further down. [Troubleshooting](troubleshooting.md) starts from symptoms instead.
`, "`code`")

	uses, kinds := codeUses(t)
	statuses := map[string]string{}
	for value, kind := range kinds {
		general := problem.From(errs.New(errs.Kind(value), "", "any"))
		statuses[kind] = fmt.Sprint(general.Status)
		if !slices.ContainsFunc(uses, func(u codeUse) bool { return u.code == general.Code && u.message != "" }) {
			uses = append(uses, codeUse{code: general.Code, kind: kind, message: "a failure without a code of its own"})
		}
	}
	for i, use := range uses {
		uses[i].message = cmp.Or(builtMessages[use.code], use.message)
	}

	errors, warnings := map[string][]codeUse{}, map[string][]codeUse{}
	for _, use := range uses {
		if use.kind == warningKind {
			warnings[use.code] = append(warnings[use.code], use)
		} else {
			errors[use.code] = append(errors[use.code], use)
		}
	}
	for _, known := range []string{"no-leader", "unknown-column", "too-many-queries", "bad-schedule", "period-retired"} {
		if messagesOf(errors[known]) == "" || warnings["mirror-late"] == nil {
			t.Errorf("%s or mirror-late was not found; has the way of making errors changed?", known)
		}
	}

	describeHandling(t, p, errors)

	p.printf(`
## Errors

Each row shows one or two of the code's messages, with … for a name or a number; the message and hint that you get
describe your own case. Some errors arise only at a node's start, in a job or between nodes. You then find the message
in the log or the job, without an HTTP status.
`)
	p.table("code", "HTTP", "message", "what to do")
	for _, code := range slices.Sorted(maps.Keys(errors)) {
		status := distinct(errors[code], func(u codeUse) string { return statuses[u.kind] })
		if len(status) > 0 || warnings[code] == nil {
			p.row(codeSpan(code), strings.Join(status, ", "), messagesOf(errors[code]), adviceOn(code, errors[code]))
		}
	}

	p.printf("\n## Warnings\n\nA statement or request with a warning has succeeded, but perhaps not as you meant.\n" +
		"A [mistake in SQL](sql.md#mistakes-that-are-refused) is an error unless you accept it.\n")
	p.table("code", "message")
	for _, code := range slices.Sorted(maps.Keys(warnings)) {
		p.row(codeSpan(code), messagesOf(warnings[code]))
	}
}

// distinct lists the texts that are not empty, in order.
func distinct(uses []codeUse, textOf func(codeUse) string) (texts []string) {
	for _, use := range uses {
		if text := textOf(use); text != "" {
			texts = append(texts, text)
		}
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

// messagesOf prefers the messages with the fewest gaps, which say the most by themselves.
func messagesOf(uses []codeUse) string {
	messages := distinct(uses, func(u codeUse) string { return u.message })
	slices.SortStableFunc(messages, func(a, b string) int { return strings.Count(a, "…") - strings.Count(b, "…") })
	messages = messages[:min(2, len(messages))]
	for i, message := range messages {
		messages[i] = prose(message)
	}
	return strings.Join(messages, "<br>")
}
