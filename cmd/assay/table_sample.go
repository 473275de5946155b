package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// sampleFlags are those of "assay table create" that set a table up from a file.
type sampleFlags struct {
	set             *pflag.FlagSet
	from, withdrawn string
	layout          string
	reading         sniffFlags
	key, keep, omit []string

	unprotected, sharedNumbers, dryRun bool
}

func roleFlags(b *blueprint.Blueprint) []roleFlag {
	return append([]roleFlag{
		{"patient", &b.Patient, "column with the patient's number"},
		{"specimen", &b.Specimen, "column that tells a test in urine from the same one in serum"},
	}, measureFlags(&b.Measure)...)
}

func addRoleFlags(fl *pflag.FlagSet) {
	for _, role := range roleFlags(&blueprint.Blueprint{}) {
		fl.String(role.name, "", role.usage)
	}
	fl.String("tests", "", "in a file with a column for each test, further such columns, with | between them")
}

func newSampleFlags(cmd *cobra.Command) *sampleFlags {
	fl := pflag.NewFlagSet("sample", pflag.ContinueOnError)
	f := &sampleFlags{set: fl}
	fl.StringVar(&f.from, "from", "", "sample file from which to propose the table")
	addRoleFlags(fl)
	fl.StringSliceVar(&f.key, "key", nil, "columns that tell one result of a hospital from its others")
	fl.StringSliceVar(&f.omit, "omit", nil, "columns of the sample to leave out")
	fl.StringSliceVar(&f.keep, "keep", nil, "columns to keep as they are, even if they could identify a patient")
	fl.StringVar(&f.withdrawn, "withdrawn-when", "", "COLUMN=VALUE,...: the statuses that withdraw a result")
	fl.StringArrayVar(&f.reading.options, "set", nil, "NAME=VALUE: how to read the sample, as for assay sniff")
	fl.BoolVar(&f.unprotected, "unprotected", false, "say that the table is not about patients")
	fl.BoolVar(&f.sharedNumbers, "shared-patient-numbers", false, "a patient has the same number at all hospitals")
	fl.StringVar(&f.layout, "layout", "", "for a sample with a column for each test: long, or wide to keep them")
	fl.BoolVar(&f.dryRun, "dry-run", false, "only print the proposal")

	cmd.Flags().AddFlagSet(fl)
	for _, other := range []string{"file", "column", "partition", "sort", "codec"} {
		cmd.MarkFlagsMutuallyExclusive("from", other)
	}
	return f
}

func (f *sampleFlags) given() (found bool) {
	f.set.VisitAll(func(flag *pflag.Flag) { found = found || flag.Changed })
	return found
}

func (f *sampleFlags) sniff(ctx context.Context) (*ingest.Sniffed, error) {
	if f.from == "" {
		return nil, cli.Usagef("these flags need a sample file; add --from FILE")
	}
	opts, err := f.reading.parse()
	if err != nil {
		return nil, err
	}
	file, err := os.Open(f.from)
	if err != nil {
		return nil, fmt.Errorf("read the sample: %w", err)
	}
	defer file.Close()
	opts.DetectPreset = true
	sniffed, err := ingest.Preview(ctx, file, true, blueprint.SampleBytes, opts)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.from, err)
	}
	return sniffed, nil
}

// flagOf returns the name of the flag for a role of a blueprint.
func flagOf(role string) string { return strings.ReplaceAll(role, "_", "-") }

// propose returns the blueprint of the sample, as the flags change it.
func (f *sampleFlags) propose(sniffed *ingest.Sniffed) (*blueprint.Blueprint, error) {
	c := blueprint.Choices{
		Roles: map[string]string{}, Layout: f.layout, Keep: f.keep, Omit: f.omit,
		Unprotected: f.unprotected, SharedNumbers: f.sharedNumbers,
	}
	for _, role := range blueprint.RoleNames() {
		if flag := f.set.Lookup(flagOf(role)); flag.Changed {
			c.Roles[role] = flag.Value.String()
		}
	}
	if f.set.Changed("key") {
		c.Key = &f.key
	}
	if f.set.Changed("withdrawn-when") {
		c.WithdrawnWhen = &f.withdrawn
	}
	if flag := f.set.Lookup("time-zone"); flag.Changed {
		c.TimeZone = new(flag.Value.String())
	}

	b, err := c.Propose(sniffed)
	if err != nil {
		return nil, cli.Usagef("%s: %v", f.from, err)
	}
	return b, nil
}

func (tc tableCmd) createFromSample(ctx context.Context, c *client.Client, name string, f *sampleFlags) error {
	sniffed, err := f.sniff(ctx)
	if err != nil {
		return err
	}
	b, err := tc.settleQuestions(ctx, f, sniffed)
	if err != nil {
		return err
	}
	zone, err := platformZone(ctx, c)
	if err != nil {
		return err
	}
	fmt.Fprint(tc.term.Out, report.Blueprint(b))
	if err := tc.printReading(b.Read(sniffed)); err != nil {
		return err
	}
	tc.printQuestions(b)
	if b.Patient == "" && !b.Unprotected {
		return cli.Usagef("no column looks like the patient's number; name it with --patient, or add --unprotected")
	}

	if f.dryRun {
		err = b.Resolve()
	} else {
		err = c.Call(ctx, http.MethodPost, tablePath(name)+"/blueprint", b, nil)
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(tc.term.Out, report.Created(name, b, zone, f.dryRun))
	return err
}
