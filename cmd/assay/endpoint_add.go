package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/jsontypes/saved"
)

type endpointFlags struct {
	body                      saved.Endpoint
	file                      string
	params, defaults, allowed []string
}

func (ec endpointCmd) addCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add NAME",
		Short: "Create or replace an endpoint",
		Args:  cobra.ExactArgs(1),
		Example: `  assay endpoint add counts --param 'tests:VARCHAR[]' --default tests=GLU \
    --sql 'SELECT test, COUNT(*) FROM labs WHERE test IN (:tests) GROUP BY 1'
  assay endpoint show counts > counts.json
  assay endpoint add counts --file counts.json`,
	}

	var f endpointFlags
	fl := cmd.Flags()
	fl.StringVarP(&f.file, "file", "f", "", "the whole definition as JSON, - for standard input")
	fl.StringVar(&f.body.SQL, "sql", "", "the query, with :NAME for each parameter")
	fl.StringVar(&f.body.Description, "description", "", "what it answers")
	fl.StringVar(&f.body.RunAs, "run-as", saved.RunAsCaller, "whose rights it runs with: caller or owner")
	fl.StringVar(&f.body.Database, "database", "", "database of the tables that the query names without one")
	fl.StringVar(&f.body.Zone, "tz", "", "time zone of the query (default: the platform's)")
	fl.StringArrayVar(&f.params, "param", nil, "NAME:TYPE, or NAME:TYPE[] for a list; repeatable")
	fl.StringArrayVar(&f.defaults, "default", nil, "NAME=VALUE: the value if a caller gives none; repeatable")
	fl.StringArrayVar(&f.allowed, "allow", nil, "NAME=VALUE: one of the only values that it takes; repeatable")
	dialect := dialectFlag(cmd)
	cmd.MarkFlagsOneRequired("file", "sql")
	for _, other := range []string{"sql", "description", "run-as", "database", "tz", "param", "default", "allow"} {
		cmd.MarkFlagsMutuallyExclusive("file", other)
	}

	cmd.RunE = ec.remote.Run(func(ctx context.Context, c *client.Client, args []string) error {
		if err := cmp.Or(f.declare(), f.readFile(ec.term.In)); err != nil {
			return err
		}
		c.Dialect = *dialect
		e, err := c.PutEndpoint(ctx, args[0], f.body)
		if err != nil {
			return withExcerpt(err)
		}
		_, err = fmt.Fprintf(ec.term.Out, "endpoint %s (version %d) is at %s\n", e.Name, e.Version, e.URL)
		return err
	})
	return cmd
}

func (f *endpointFlags) readFile(stdin io.Reader) error {
	if f.file == "" {
		return nil
	}
	text, err := cli.ReadText(f.file, stdin)

	var shown api.Endpoint
	if err := cmp.Or(err, access.DecodeRecord(string(text), &shown)); err != nil {
		return fmt.Errorf("read the definition: %w", err)
	}
	f.body = shown.Endpoint
	return nil
}

// declare adds the parameters that the flags describe.
func (f *endpointFlags) declare() error {
	defaults, err := valuesByName("--default", f.defaults)
	if err != nil {
		return err
	}
	allowed, err := valuesByName("--allow", f.allowed)
	if err != nil {
		return err
	}

	for _, text := range f.params {
		name, typ, ok := strings.Cut(text, ":")
		if !ok {
			return cli.Usagef("--param %q is not NAME:TYPE, such as month:VARCHAR", text)
		}
		p := saved.Parameter{Name: name}
		p.Type, p.List = strings.CutSuffix(typ, "[]")
		for _, value := range allowed[name] {
			p.Allowed = append(p.Allowed, api.MustMarshal(value))
		}
		if values := defaults[name]; len(values) == 1 && !p.List {
			p.Default = api.MustMarshal(values[0])
		} else if values != nil {
			p.Default = api.MustMarshal(values)
		}
		f.body.Parameters = append(f.body.Parameters, p)
	}

	for _, pair := range slices.Concat(f.defaults, f.allowed) {
		name, _, _ := strings.Cut(pair, "=")
		if !slices.ContainsFunc(f.body.Parameters, func(p saved.Parameter) bool { return p.Name == name }) {
			return cli.Usagef("no --param declares %q", name)
		}
	}
	return nil
}
