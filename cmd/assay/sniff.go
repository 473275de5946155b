package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/storage/plural"
)

// sniffCmd implements "assay sniff".
type sniffCmd struct {
	term cli.Terminal
}

type sniffFlags struct {
	format, against, mapping, source string
	onBadRow, maxRejects             string
	sheet, member                    string
	options                          []string
}

func (sc sniffCmd) command() *cobra.Command {
	f := &sniffFlags{}
	cmd := &cobra.Command{
		Use:   "sniff FILE",
		Short: "Detect a file's dialect, columns, types and problems, without a server",
		Args:  cobra.ExactArgs(1),
		Long: `Read a whole file and report its dialect, columns and problems, with the confidence and evidence for
each decision.

With --against, check the file against a table and exit with the code that a load would. The table
file is the output of 'assay table show T -o json' or GET /v1/tables/T.`,
		Example: `  assay sniff labs.csv
  assay sniff labs.csv -o json --set delimiter=';'
  assay sniff labs.csv --against labs.json`,
		RunE: func(cmd *cobra.Command, args []string) error { return sc.run(cmd.Context(), args[0], f) },
	}
	cli.FormatFlag(cmd, &f.format)
	optionFlags{texts: map[string]*string{"sheet": &f.sheet, "member": &f.member}}.add(cmd)
	addSetFlag(cmd, &f.options, ingest.DialectParameters())

	fl := cmd.Flags()
	fl.StringVar(&f.against, "against", "", "JSON table definition to check the file against")
	fl.StringVar(&f.mapping, "mapping", "", "with --against: the source's mapping as JSON")
	fl.StringVar(&f.source, "source", "", "with --against: "+loadoption.Named("source").Help())
	fl.StringVar(&f.onBadRow, "on-bad-row", "", "with --against: "+loadoption.Named("on_bad_row").Help())
	fl.StringVar(&f.maxRejects, "max-rejects", "", "with --against: "+loadoption.Named("max_rejects").Help())
	return cmd
}

func (f *sniffFlags) parse() (ingest.Options, error) {
	given := map[string]string{
		"on_bad_row": f.onBadRow, "max_rejects": f.maxRejects, "sheet": f.sheet, "member": f.member,
	}
	for _, o := range f.options {
		k, v, ok := strings.Cut(o, "=")
		if !ok {
			return ingest.Options{}, cli.Usagef("--set %q is not NAME=VALUE", o)
		}
		if !slices.Contains(ingest.DialectParameters(), k) {
			return ingest.Options{}, cli.Usagef("--set %s: unknown option; valid options: %s",
				k, strings.Join(ingest.DialectParameters(), ", "))
		}
		given[k] = v
	}

	opts, err := ingest.ParseOptions(func(k string) string { return given[k] })
	if err != nil {
		return opts, cli.Usage(err)
	}
	return opts, nil
}

func (sc sniffCmd) run(ctx context.Context, name string, f *sniffFlags) error {
	opts, err := f.parse()
	if err != nil {
		return err
	}

	in := io.NopCloser(sc.term.In)
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return fmt.Errorf("%s: %w", name, errors.Unwrap(err))
		}
		in = file
	}
	defer in.Close()

	if f.against != "" {
		return sc.rehearse(ctx, name, f, opts, in)
	}

	found, err := ingest.Sniff(ctx, in, opts)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if f.format == "json" {
		return sc.term.PrintJSON(found)
	}
	return sc.printSniffed(f.format, found)
}

// rehearse simulates a load into a table that is defined by a file.
func (sc sniffCmd) rehearse(ctx context.Context, name string, f *sniffFlags, opts ingest.Options, in io.Reader) error {
	text, err := cli.ReadText(f.against, sc.term.In)
	if err != nil {
		return fmt.Errorf("read the table: %w", err)
	}

	st := &ingest.TableState{}
	t, rows, err := server.ParseTable(text)
	if err != nil {
		return cli.Usagef("%s: %w", f.against, err)
	}

	st.Table, st.Rows = *t, rows
	if f.mapping != "" {
		if text, err = cli.ReadText(f.mapping, sc.term.In); err != nil {
			return fmt.Errorf("read the mapping: %w", err)
		}
		if st.Mapping, err = ingest.ParseMapping(text); err != nil {
			return cli.Usagef("%s: %w", f.mapping, err)
		}
	}

	r, err := ingest.RehearseOffline(ctx, st, &ingest.Request{Source: f.source, Body: in, Options: opts})
	if err != nil {
		return fmt.Errorf("%s: a load into %s would be refused: %w", name, t.Name, err)
	}
	if f.format == "json" {
		return sc.term.PrintJSON(r)
	}

	sc.printRemarks(r.Notes, r.Warnings)

	fmt.Fprintf(sc.term.Out, "a load into %s would accept %d of %s and reject %d\n",
		t.Name, r.Accepted, plural.Count(r.RecordsIn, "record"), r.Rejected)
	for _, line := range report.Problems(r.Problems) {
		fmt.Fprintln(sc.term.Out, " ", line)
	}
	return nil
}

func (sc sniffCmd) printRemarks(notes, warnings []string) {
	for _, n := range notes {
		fmt.Fprintln(sc.term.Err, "note:", n)
	}
	for _, w := range warnings {
		fmt.Fprintln(sc.term.Err, "warning:", w)
	}
}

func (sc sniffCmd) printSniffed(format string, s *ingest.Sniffed) error {
	fmt.Fprintf(sc.term.Out, "%s, %d would be rejected; %s; %s\n", plural.Count(s.Records, "record"), s.Rejected,
		plural.Count(s.Blank, "blank line"), plural.Count(s.Bytes, "byte"))
	fmt.Fprintf(sc.term.Out, "%s\n", report.Layout(&s.Dialect, s.Member, s.Sheet))
	evidence := slices.Clone(s.Evidence)
	for _, c := range s.Columns {
		evidence = append(evidence, c.Evidence...)
	}
	for _, e := range evidence {
		line := ""
		if e.Line > 0 {
			line = fmt.Sprintf(" (line %d)", e.Line)
		}
		fmt.Fprintf(sc.term.Out, "  %-10s %-12q %3.0f %%  %s%s\n", e.What, e.Value, 100*e.Confidence, e.Why, line)
	}

	fmt.Fprintln(sc.term.Out)
	header := []string{"column", "type", "nulls", "decided by", "read with"}
	err := cli.PrintList(sc.term, format, s.Columns, header, func(c infer.SniffColumn) []any {
		where := ""
		if c.Line > 0 {
			where = fmt.Sprintf("%q in line %d", c.Example, c.Line)
		}
		return []any{c.Name, c.Type, c.Nulls, where, c.Form}
	})
	if err != nil {
		return err
	}

	sc.printRemarks(s.Notes, s.Warnings)

	for _, l := range s.Aside {
		fmt.Fprintf(sc.term.Err, "skipped: line %d: %q\n", l.Line, l.Text)
	}

	for _, r := range s.Rejects {
		fmt.Fprintf(sc.term.Err, "rejected: line %d (byte %d): %s\n", r.Line, r.ByteOffset, r.Reason)
	}
	return nil
}
