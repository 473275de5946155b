package main

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/profile"
)

// mappingCmd implements "assay table mapping".
type mappingCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

// listedMapping is a mapping that a steward has set, or the columns that a sender has confirmed for one header.
type listedMapping struct {
	Source string `json:"source"`
	Kind   string `json:"kind"` // set or remembered
	profile.Mapping
	Header []string `json:"header,omitempty"`
	By     string   `json:"by,omitempty"`
}

func (mc mappingCmd) command() *cobra.Command {
	return cli.Group("mapping", "List, set and remove the column names and options of each source",
		mc.listCommand(),
		mc.setCommand(),
		mc.recordCommand(),
		mc.deleteCommand("remove", "mappings", "Remove the mapping that was set for a source"),
		mc.deleteCommand("forget", "remembered-columns", "Forget the columns that a source has confirmed"),
	)
}

func (mc mappingCmd) listCommand() *cobra.Command {
	var format string
	cmd := &cobra.Command{
		Use:   "list TABLE",
		Short: "List the mappings that were set, and the columns that senders have confirmed",
		Args:  cobra.ExactArgs(1),
	}
	cli.FormatFlag(cmd, &format)

	cmd.RunE = mc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		all, err := client.List[listedMapping](ctx, c, tablePath(args[0])+"/mappings")
		if err != nil {
			return err
		}
		for i := range all {
			all[i].Kind = "set"
		}

		remembered, err := client.List[struct {
			Source  string
			Headers []profile.Remembered
		}](ctx, c, tablePath(args[0])+"/remembered-columns")
		if err != nil {
			return err
		}
		for _, of := range remembered {
			for _, r := range of.Headers {
				m := profile.Mapping{Columns: r.Columns}
				all = append(all, listedMapping{of.Source, "remembered", m, r.Header, r.By})
			}
		}

		header := []string{"source", "kind", "columns", "options", "by"}
		return cli.PrintList(mc.term, format, all, header, func(m listedMapping) []any {
			var options []string
			for _, name := range slices.Sorted(maps.Keys(m.Options)) {
				options = append(options, name+"="+m.Options[name])
			}
			if len(m.Tests) > 0 {
				options = append(options, "tests="+strings.Join(slices.Sorted(maps.Keys(m.Tests)), "|"))
			}
			return []any{m.Source, m.Kind, m.Columns, strings.Join(options, " "), m.By}
		})
	})
	return cmd
}

func (mc mappingCmd) setCommand() *cobra.Command {
	var (
		columns, tests string
		options        []string
		adds           bool
	)
	cmd := &cobra.Command{
		Use:     "set TABLE SOURCE",
		Short:   "Set the mapping of a source, or with '*' that of all sources without one",
		Example: `  assay table mapping set labs H0042 --columns 'Patient Nr:patient|Ward:' --set delimiter=';'`,
		Args:    cobra.ExactArgs(2),
	}
	cmd.Flags().StringVar(&columns, "columns", "", "map headers to columns, such as 'PatNr:patient_id|Unwanted:'")
	addSetFlag(cmd, &options, profile.MappingOptions())
	cmd.Flags().StringVar(&tests, "tests", "",
		"the headings of a wide file with their units, such as 'K:mmol/L|pH', or JSON")
	cmd.Flags().BoolVar(&adds, "add", false, "add to the mapping that the source has or follows, and keep the rest")
	cmd.MarkFlagsOneRequired("columns", "set", "tests")

	cmd.RunE = mc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		parsed, err := ingest.ParseOptions(url.Values{"columns": {columns}}.Get)
		if err != nil {
			return cli.Usage(err)
		}
		m := profile.Mapping{Columns: parsed.Columns, Options: map[string]string{}}
		if m.Tests, err = parseTests(tests); err != nil {
			return cli.Usagef("--tests: %w", err)
		}
		for _, o := range options {
			name, text, ok := strings.Cut(o, "=")
			if !ok {
				return cli.Usagef("--set %q is not NAME=VALUE", o)
			}
			m.Options[name] = text
		}

		if adds {
			if err := addPresentMapping(ctx, c, args[0], args[1], &m); err != nil {
				return err
			}
		}
		path := tablePath(args[0]) + "/mappings/" + url.PathEscape(args[1])
		if err := c.Call(ctx, http.MethodPut, path, m, nil); err != nil {
			return err
		}
		_, err = fmt.Fprintf(mc.term.Out, "the mapping of %s for %s is set\n", args[1], args[0])
		return err
	})
	return cmd
}

// addPresentMapping completes m with what it does not mention of the mapping by which a source's files are read now.
func addPresentMapping(ctx context.Context, c *client.Client, table, source string, m *profile.Mapping) error {
	all, err := client.List[listedMapping](ctx, c, tablePath(table)+"/mappings")
	if err != nil {
		return err
	}
	for _, name := range []string{source, "*"} {
		at := slices.IndexFunc(all, func(l listedMapping) bool { return l.Source == name })
		if at < 0 {
			continue
		}
		now := all[at].Mapping
		m.Columns = m.Columns.Over(now.Columns)
		m.Options, m.Tests = overlaid(now.Options, m.Options), overlaid(now.Tests, m.Tests)
		break
	}
	return nil
}

func overlaid[M ~map[string]V, V any](below, above M) M {
	both := M{}
	maps.Copy(both, below)
	maps.Copy(both, above)
	return both
}

func parseTests(text string) (profile.Tests, error) {
	if strings.HasPrefix(strings.TrimSpace(text), "{") {
		m, err := ingest.ParseMapping([]byte(`{"tests":` + text + "}"))
		if err != nil {
			return nil, err
		}
		return m.Tests, nil
	}
	tests := profile.Tests{}
	for _, item := range strings.FieldsFunc(text, func(r rune) bool { return r == '|' }) {
		heading, unit, _ := strings.Cut(item, ":")
		tests[heading] = profile.Test{Unit: strings.TrimSpace(unit)}
	}
	return tests, nil
}

func (mc mappingCmd) deleteCommand(verb, resource, short string) *cobra.Command {
	return &cobra.Command{
		Use:   verb + " TABLE SOURCE",
		Short: short,
		Args:  cobra.ExactArgs(2),
		RunE: mc.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
			path := tablePath(args[0]) + "/" + resource + "/" + url.PathEscape(args[1])
			if err := c.Call(ctx, http.MethodDelete, path, nil, nil); err != nil {
				return err
			}
			_, err := fmt.Fprintf(mc.term.Out, "later files of %s for %s are read without it\n", args[1], args[0])
			return err
		}),
	}
}
