package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/report/status"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/node/checklist"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/storage/loop"
	"github.com/spf13/cobra"
)

// doctorCmd implements "assay doctor".
type doctorCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

// finding is the result of one check.
type finding struct {
	Check  string `json:"check"`
	State  string `json:"state"` // ok, wrong, skipped or todo
	Detail string `json:"what"`
	Advice string `json:"do,omitempty"`
}

func passed(check, what string, args ...any) finding {
	return finding{Check: check, State: "ok", Detail: fmt.Sprintf(what, args...)}
}

func skipped(check, what string, args ...any) finding {
	return finding{Check: check, State: "skipped", Detail: fmt.Sprintf(what, args...)}
}

func failed(check, do, what string, args ...any) finding {
	return finding{Check: check, State: "wrong", Detail: fmt.Sprintf(what, args...), Advice: do}
}

// todo is a finding that only a person can judge, and that therefore does not fail the command.
func todo(check, do, what string, args ...any) finding {
	return finding{Check: check, State: "todo", Detail: fmt.Sprintf(what, args...), Advice: do}
}

func (dc doctorCmd) command() *cobra.Command {
	var format, file, data string
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check a machine, node or cluster for common problems",
		Args:  cobra.NoArgs,
		Long: `Check for common problems: memory, open files, disk, ports and certificates on this machine, and the
health of the cluster at --url. Use --data or --config to select a local node, even before its first
start.

Each check prints one line, with advice if it fails. The exit code is 1 if any check fails.
The checklist of the set-up follows. What remains there has the state todo, and is no failure.`,
		Example: `  assay doctor --config /etc/assay/assay.toml
  assay doctor --data ./data --url http://127.0.0.1:8080`,
	}
	cli.FormatFlag(cmd, &format)
	cmd.Flags().StringVar(&data, "data", "", "data directory of a node on this machine")
	cmd.Flags().StringVar(&file, "config", "", "configuration file of a node on this machine")

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		all := dc.runChecks(cmd.Context(), file, data)
		header := []string{"check", "state", "what"}
		if err := cli.PrintList(dc.term, format, all, header, func(f finding) []any {
			if f.Advice != "" {
				f.Detail += ": " + f.Advice
			}
			return []any{f.Check, f.State, f.Detail}
		}); err != nil {
			return err
		}

		if n := len(slices.DeleteFunc(slices.Clone(all), func(f finding) bool { return f.State != "wrong" })); n > 0 {
			return fmt.Errorf("%d of %d checks failed", n, len(all))
		}
		return nil
	}
	return cmd
}

func (dc doctorCmd) runChecks(ctx context.Context, file, data string) []finding {
	settings, all := dc.settingsToCheck(file, data)
	all = append(all, checkMemory(), checkOpenFiles())
	if settings != nil {
		all = append(all, checkDisk(settings.Data, settings.MinFreeDisk)...)
		all = append(all, checkCertificates(settings)...)
		all = append(all, checkServerCertificate(settings, time.Now())...)
		all = append(all, checkAddress(ctx, settings)...)
		all = append(all, checkTokenFile(settings.TokenFile)...)
	}

	c, err := dc.remote.Client()
	if err != nil {
		return append(all, failed("server", "set ASSAY_URL or --url", "%s", err))
	}
	defer c.Close()

	served := dc.checkServer(ctx, c, settings != nil)
	if settings != nil && served[0].State != "ok" && !node.IsRunning(settings.Data) { // or they are its own
		all = append(all, checkPorts(settings)...)
	}
	if served[0].State == "ok" {
		served = append(served, checkMySQL(ctx, c)...)
	}
	if served[0].State == "ok" || served[0].Detail == needsOperate { // a steward sees deliveries, but not the cluster
		served = append(served, checkNotation(ctx, c)...)
		served = append(served, checkTwins(ctx, c)...)
		served = append(served, checkCopies(ctx, c)...)
		served = append(served, checkUpgrade(ctx, c)...)
		served = append(served, checkGrants(ctx, c)...)
		served = append(served, checkSaved(ctx, c)...)
		served = append(served, checkTests(ctx, c)...)
		served = append(served, checkOrder(ctx, c)...)
		served = append(served, checkZones(ctx, c)...)
		served = append(served, checkSetUp(ctx, c)...)
	}
	return append(all, served...)
}

// checkSetUp returns the checklist. Not everybody may read it.
func checkSetUp(ctx context.Context, c *client.Client) (all []finding) {
	var list struct{ Steps []checklist.Step }
	if err := c.Call(ctx, http.MethodGet, "/v1/checklist", nil, &list); err != nil {
		return []finding{skipped("set-up", "%s", err)}
	}
	for _, s := range list.Steps {
		f := passed("set-up: "+s.Name, "%s", s.What)
		if !s.Done {
			f.State, f.Advice = "todo", s.Do
		}
		all = append(all, f)
	}
	return all
}

// settingsToCheck loads the settings of the local node. They are nil if no node is selected.
func (dc doctorCmd) settingsToCheck(file, data string) (*config.Settings, []finding) {
	src := config.Source{File: file, Flags: map[string]string{}, Lookup: dc.term.LookupEnv}
	if src.File == "" {
		src.File = dc.term.Env("ASSAY_CONFIG")
	}
	if data != "" {
		src.Flags["data"] = data
	}
	if src.File == "" && data == "" && dc.term.Env("ASSAY_DATA") == "" {
		return nil, []finding{skipped("settings", "no local node selected; use --data DIR or --config FILE")}
	}

	s, err := config.Load(src)
	if err != nil {
		return nil, []finding{failed("settings", "fix the settings", "%s", err)}
	}
	return s, []finding{passed("settings", "valid")}
}

const needsOperate = "the checks of the cluster need the right OPERATE, which this token lacks"

// checkServer checks the cluster status. If local is set, the node may not have been started yet, so an unreachable
// server is not a failure.
func (dc doctorCmd) checkServer(ctx context.Context, c *client.Client, local bool) []finding {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	var v admin.Cluster
	began := time.Now()
	err := c.Call(ctx, http.MethodGet, "/v1/cluster", nil, &v)
	var down *client.Unreachable
	var p *client.Problem
	switch {
	case errors.As(err, &down) && local:
		return []finding{skipped("server", "%s; start the node to run the remaining checks", err)}
	case errors.As(err, &p) && p.Status == http.StatusUnauthorized:
		return []finding{
			failed("server", "run assay login, or set ASSAY_TOKEN to an operator's token", "a token is required"),
		}
	case p != nil && p.Code == "access-denied":
		return []finding{skipped("server", needsOperate)}
	case p != nil && p.Status == http.StatusForbidden: // for a reason that no right would mend
		return []finding{failed("server", p.Hint, "%s", p.Detail)}
	case err != nil:
		return []finding{
			failed("server", "check that the node is running and that --url or ASSAY_URL is correct", "%s", err),
		}
	}
	all := []finding{passed("server", "responded in %s", time.Since(began).Round(time.Millisecond))}
	return append(all, checkCluster(&v)...)
}

// checkCluster converts the cluster status to findings, at least one per topic.
func checkCluster(v *admin.Cluster) []finding {
	var all []finding
	for _, p := range v.Problems {
		if p.State == "busy" || p.State == "healthy" && p.What != admin.OneCopy {
			all = append(all, passed("cluster", "%s (%s)", p.What, p.Do))
			continue
		}
		all = append(all, failed("cluster", p.Do, "%s", p.What))
	}

	if len(v.Problems) == 0 {
		all = append(all, passed("cluster", "%s", v.Health))
	}

	all = append(all, checkVersions(v.Members), checkClocks(v.Members))
	if v.Mirror == nil {
		return append(all, failed("mirror", "start the nodes with --mirror s3://BUCKET/PREFIX",
			"not configured, so losing a disk can lose data"))
	}
	cannotRead := func(n admin.Node) bool {
		isOfMirror := func(f loop.Failure) bool { return f.Work == loop.MirrorRead }
		return n.Report != nil && slices.ContainsFunc(n.Failures, isOfMirror)
	}
	if v.Mirror.Error == "" && !v.Mirror.Unreached && !slices.ContainsFunc(v.Members, cannotRead) {
		all = append(all, passed("mirror", "%s is reachable; %s", v.Mirror.Location,
			status.Mirror(v.Mirror, v.CatalogIndex)))
	}
	for _, note := range v.Mirror.Notes {
		all = append(all, passed("mirror", "note: %s", note))
	}
	return all
}

func checkVersions(nodes []admin.Node) finding {
	for _, n := range nodes {
		if n.Report != nil && n.Version != version {
			return failed("versions", "use the same version everywhere", "node %s runs %s, but this binary is %s",
				n.ID, n.Version, version)
		}
	}
	return passed("versions", "all nodes run %s", version)
}

func checkClocks(nodes []admin.Node) finding {
	maxSkew := 0.0
	for _, n := range nodes {
		maxSkew = max(maxSkew, n.Skew, -n.Skew)
	}
	if maxSkew > 1 {
		return failed("clocks", "synchronize them with chrony or systemd-timesyncd", "node clocks differ by %.1f s",
			maxSkew)
	}
	return passed("clocks", "node clocks agree within %.1f s", max(maxSkew, 0.1))
}
