package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/manual"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/remedy"
)

// commandPages names the page of the manual that explains each command's task. A subcommand has that of its parent.
var commandPages = map[string]string{
	"docs":   "concepts",
	"demo":   "concepts",
	"serve":  "settings",
	"ui":     "console",
	"login":  "security#credentials",
	"logout": "security#credentials",
	"whoami": "access#permissions",

	"load":      "loading",
	"sniff":     "formats",
	"pseudonym": "patients#pseudonyms-at-the-sender",
	"delivery":  "loading#read-a-receipt",
	"inbox":     "loading#inboxes",
	"job":       "operations#jobs",

	"sql":       "sql",
	"dashboard": "console#dashboards",
	"endpoint":  "http#endpoints",
	"schedule":  "schedules",
	"query":     "monitoring#find-out-why-it-is-slow",
	"usage":     "access#see-who-reads-what",

	"dictionary": "research#search-the-dictionary",
	"cohort":     "research#count-a-cohort",
	"study":      "research#apply-for-a-study",
	"comparison": "quality#give-each-hospital-a-comparison",

	"table":           "tables",
	"table attach":    "engines#attach-files",
	"table refresh":   "engines#attach-files",
	"table ddl":       "engines",
	"table publish":   "engines#choose-the-tables",
	"table published": "engines#choose-the-tables",
	"table unpublish": "engines#choose-the-tables",
	"table lifecycle": "mirror#keep-only-the-newest-periods-on-disk",
	"table mapping":   "loading#store-a-mapping",
	"table undo":      "statements#drop-and-undo",

	"source":   "quality#keep-the-list-of-hospitals",
	"coverage": "quality#see-who-has-delivered",
	"measure":  "quality#convert-to-standard-units",
	"erase":    "patients#erase-a-patient",
	"erasure":  "patients#erase-a-patient",
	"export":   "definitions",
	"apply":    "definitions",

	"user":    "access",
	"owner":   "access#owners",
	"token":   "security#credentials",
	"session": "security#credentials",
	"limit":   "access#limits",
	"audit":   "security#audit-log",

	"cluster":         "operations",
	"cluster upgrade": "upgrading",
	"node":            "operations#size-and-grow",
	"raft":            "operations#recover",
	"cert":            "operations#certificates",
	"doctor":          "troubleshooting",
	"backup":          "backups",
	"restore":         "backups#restore-a-cluster",
	"mirror":          "mirror",
	"mirror files":    "mirror-layout",
	"verify":          "mirror#find-and-heal-losses",
	"repair":          "mirror#find-and-heal-losses",
	"rebalance":       "operations#size-and-grow",

	"bench":        "benchmarks",
	"bench rivals": "project/bench/README",
	"bench hunt":   "project/bench/README",
	"version":      "changelog",
}

// pageOf returns a command's page, or "" for the table of contents.
func pageOf(cmd *cobra.Command) string {
	if !cmd.HasParent() {
		return ""
	}
	return cmp.Or(commandPages[strings.TrimPrefix(cmd.CommandPath(), "assay ")], pageOf(cmd.Parent()))
}

// linkHelp ends the help of every command with the way to its page.
func linkHelp(root *cobra.Command, term cli.Terminal) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		help(cmd, args)

		where := func(page string) string {
			return fmt.Sprintf("%s/docs/%s, or run '%s'",
				firstServer(root, term), page, strings.TrimSpace("assay docs "+page))
		}
		if options := describeSetOptions(cmd); options != "" {
			cmd.Printf("%s\nAll load options: %s", options, where("load-options"))
		}
		cmd.Printf("\nManual: %s\n", where(pageOf(cmd)))
	})
}

// firstServer returns the first server's URL without any credentials, or "" if it is malformed.
func firstServer(root *cobra.Command, term cli.Terminal) string {
	remote := cli.Remote{URL: root.Flag("url").Value.String(), Env: term.Env}
	first, _, _ := strings.Cut(remote.Address(), ",")
	u, err := url.Parse(strings.TrimSpace(first))
	if err != nil || u.Host == "" {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// explainError describes a command's failure, and says where the manual has more.
func explainError(err error, server string) string {
	text := "assay: " + err.Error()
	if p, ok := errors.AsType[*client.Problem](err); ok && p.Docs != "" {
		return text + "\nSee " + server + p.Docs + "\n"
	}
	if _, ok := errors.AsType[*client.Unreachable](err); ok {
		return text + "\nCheck that the server runs and that --url or ASSAY_URL names it. " +
			"See 'assay docs troubleshooting'.\n"
	}

	// The error arose in this process, so there may be no server.
	if e := errs.As(err); e != nil && e.Code != "" {
		if advice := remedy.For(e.Code); e.Hint == "" && advice != "" {
			text += " (" + advice + ")"
		}
		if _, ok := manual.Text("errors#" + e.Code); ok {
			text += "\nSee 'assay docs errors#" + e.Code + "'."
		}
	}
	return text + "\n"
}
