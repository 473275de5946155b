package studycmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/storage/plural"
)

// Study returns "assay study".
func Study(term cli.Terminal, remote *cli.Remote) *cobra.Command {
	c := commands{term, remote}
	return cli.Group("study", "Apply for studies, decide on them, and keep extracts",
		c.listing("list", "List the studies that concern you or your hospital", run.listStudies),
		c.leaf("show NAME", "Show a study as JSON", func(r run) error { return r.show(r.path("studies")) }),
		c.leaf("put NAME FILE", "Apply for a study, or change it, from JSON; - is standard input", run.putStudy),
		c.listing("review NAME", "Show what approving a study would expose", run.review),
		c.leaf("count NAME", "Return the number of patients to the applicant, as a release", run.countStudy),
		c.leaf("approve NAME VERSION", "Approve the version that you have reviewed", run.approve),
		c.leaf("reject NAME REASON", "Turn an application down", func(r run) error {
			return r.change(http.MethodPost, r.path("studies", "reject"), map[string]string{"reason": r.args[1]})
		}),
		c.leaf("consent NAME SOURCE VERSION", "Let the version that you have read use your hospital's rows",
			run.consent),
		c.leaf("decline NAME SOURCE", "Keep your hospital's rows from a study",
			func(r run) error { return r.answer(study.Reply{Answer: "declines"}) }),
		c.leaf("require-consent on|off", "Say whether studies need the hospitals' consent first", run.requireConsent),
		c.extractCommands(),
		c.leaf("hand-over NAME USER", "Make another member the applicant", run.handOver),
		c.leaf("end NAME", "End a study now",
			func(r run) error { return r.change(http.MethodPost, r.path("studies", "end"), nil) }),
		c.confirmed("remove NAME", "Delete a study that is not running, with its tables and extracts",
			func(r run) string { return r.path("studies") }),
	)
}

// confirmed returns a command that deletes what cannot be made again.
func (c commands) confirmed(use, short string, path func(run) string) *cobra.Command {
	var yes bool
	cmd := c.leaf(use, short, func(r run) error {
		if !yes {
			return cli.Usagef("an extract that is deleted cannot be made again; add --yes to go on")
		}
		return r.call(http.MethodDelete, path(r), nil, nil)
	})
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm it")
	return cmd
}

func (r run) listStudies() error {
	all, err := client.List[study.View](r.ctx, r.client, "/v1/studies")
	if err != nil {
		return err
	}
	var rows [][]any
	for _, v := range all {
		if in := v.InForce; in != nil {
			rows = append(rows, []any{v.Name, "earlier", study.Approved, v.Applicant, in.End, plain(in.Purpose)})
		}
		if len(v.Lost) > 0 {
			fmt.Fprintf(r.Err, "study %s needs a new approval to read %s\n", v.Name, plain(v.Lost...))
		}
		rows = append(rows, []any{v.Name, v.Version, v.State, v.Applicant, v.End, plain(v.Purpose)})
	}
	if r.format == "json" {
		return r.PrintJSON(append([]study.View{}, all...))
	}
	return cli.PrintList(r.Terminal, r.format, rows, strings.Fields("study version state applicant end purpose"), asRow)
}

func (r run) change(method, path string, body any) error {
	var v study.View
	if err := r.call(method, path, body, &v); err != nil {
		return err
	}
	return r.sayState(v)
}

func (r run) sayState(v study.View) error {
	state := map[string]string{
		study.Applied: "awaits a steward's decision", study.Rejected: "was turned down", study.Ended: "has ended",
		study.Approved: "is approved until " + v.End + "; its database and role are " + v.Database,
	}[v.State]
	if v.InForce != nil {
		state += "; what was approved before stays in force, unless this version leaves it out"
	}
	if len(v.Closed) > 0 {
		fmt.Fprintf(r.Err, "closed, because the study was narrowed after they were made: %s\n", plain(v.Closed...))
	}
	return r.sayf("version %d of study %s %s", v.Version, v.Name, state)
}

func (r run) handOver() error {
	var v study.View
	body := map[string]string{"applicant": r.args[1]}
	if err := r.call(http.MethodPut, r.path("studies", "applicant"), body, &v); err != nil {
		return err
	}
	return r.sayf("%s is now the applicant of study %s", plain(v.Applicant), v.Name)
}

func (r run) putStudy() error {
	body, err := r.readJSON(r.args[1])
	if err != nil {
		return err
	}
	return r.change(http.MethodPut, r.path("studies"), body)
}

func (r run) review() error {
	var answer json.RawMessage
	if err := r.callAsJob(http.MethodGet, r.path("studies", "review"), nil, &answer); err != nil {
		return err
	}
	if r.format == "json" {
		return r.PrintJSON(answer)
	}

	var review study.Review
	var v study.View
	err := cmp.Or(json.Unmarshal(answer, &review), r.call(http.MethodGet, r.path("studies"), nil, &v))
	if err != nil {
		return err
	}
	fmt.Fprintf(r.Err, "version %d, for %s until %s: %s\n",
		review.Version, plain(v.Members...), v.End, plain(v.Purpose))
	if v.EthicsApproval != "" {
		fmt.Fprintln(r.Err, "ethics approval:", plain(v.EthicsApproval))
	}
	r.warnOf(cmp.Or(review.Cohort, &study.CohortCount{}).Warnings)
	r.warnOf(review.Warnings)
	for _, t := range review.Kept {
		fmt.Fprintf(r.Err, "%s, which it has already: %s\n", plain(t.Table), plain(t.Columns))
	}

	var rows [][]any
	for _, t := range review.Tables {
		fmt.Fprintf(r.Err, "%s: %s, hospital and period\n", t.Table, t.Columns)
		fmt.Fprintf(r.Err, "in all %s of %s\n", plural.Count(t.Total.Rows, "row"),
			plural.Count(t.Total.Patients, "patient"))
		for _, test := range t.Tests {
			fmt.Fprintf(r.Err, "test %s: %s\n", plain(test.Test), plural.Count(test.Rows, "row"))
		}
		if len(t.Key) > 0 {
			fmt.Fprintf(r.Err, "the key (%s) lets two studies match their rows; strike it unless it is needed\n",
				plain(t.Key...))
		}
		if t.AtMost {
			fmt.Fprintf(r.Err, "of these rows, only those with %s\n", t.Rules)
		}
		for _, h := range t.Hospitals {
			rows = append(rows, []any{t.Table, plain(h.Source), h.Patients, h.Rows, h.AwaitsConsent})
		}
	}
	header := strings.Fields("table hospital patients rows awaits_consent")
	return cli.PrintList(r.Terminal, r.format, rows, header, asRow)
}

func (r run) countStudy() error {
	v, err := r.changeAsJob("count", nil)
	if err != nil || v.Count == nil {
		return err
	}
	return r.sayCount(v.Count)
}

func (r run) approve() error {
	version, err := strconv.ParseUint(r.args[1], 10, 64)
	if err != nil {
		return cli.Usagef("%q is no version; assay study review prints it", r.args[1])
	}
	v, err := r.changeAsJob("approve", map[string]uint64{"version": version})
	if err != nil {
		return err
	}
	return r.sayState(v)
}

func (r run) consent() error {
	version, err := strconv.ParseUint(r.args[2], 10, 64)
	if err != nil {
		return cli.Usagef("%q is no version; assay study show prints it", r.args[2])
	}
	return r.answer(study.Reply{Answer: "consents", Version: version})
}

func (r run) answer(reply study.Reply) error {
	if err := r.call(http.MethodPut, r.path("studies", "answers", r.args[1]), reply, nil); err != nil {
		return err
	}
	return r.sayf("%s %s", r.args[1], reply.Answer)
}

func (r run) requireConsent() error {
	if r.args[0] != "on" && r.args[0] != "off" {
		return cli.Usagef("say on or off")
	}
	rules := study.Rules{RequireConsent: r.args[0] == "on"}
	if err := r.call(http.MethodPut, "/v1/study-rules", rules, nil); err != nil {
		return err
	}
	if rules.RequireConsent {
		return r.sayf("all studies, also the running ones, now get only the rows of hospitals that consent")
	}
	return r.sayf("new studies need no consent; those that were approved so far still do")
}
