package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/raft/measure"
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

	unprotected, loadDoubtful, sharedNumbers, dryRun bool
}

func roleFlags(b *blueprint.Blueprint) []roleFlag {
	return append([]roleFlag{{"patient", &b.Patient, "column with the patient's number"}}, measureFlags(&b.Measure)...)
}

func newSampleFlags(cmd *cobra.Command) *sampleFlags {
	fl := pflag.NewFlagSet("sample", pflag.ContinueOnError)
	f := &sampleFlags{set: fl}
	fl.StringVar(&f.from, "from", "", "sample file from which to propose the table")
	for _, role := range roleFlags(&blueprint.Blueprint{}) {
		fl.String(role.name, "", role.usage)
	}
	fl.StringSliceVar(&f.key, "key", nil, "columns that tell one result of a hospital from its others")
	fl.StringSliceVar(&f.omit, "omit", nil, "columns of the sample to leave out")
	fl.StringSliceVar(&f.keep, "keep", nil, "columns to keep as they are, even if they could identify a patient")
	fl.StringVar(&f.withdrawn, "withdrawn-when", "", "COLUMN=VALUE,...: the statuses that withdraw a result")
	fl.StringArrayVar(&f.reading.options, "set", nil, "NAME=VALUE: how to read the sample, as for assay sniff")
	fl.BoolVar(&f.unprotected, "unprotected", false, "let readers see patients' numbers")
	fl.BoolVar(&f.loadDoubtful, "load-doubtful", false, "let a file with a warning count without approval")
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
	chosen := map[meaning.Role]string{}
	for name, role := range blueprint.Roles() {
		if flag := f.set.Lookup(flagOf(name)); flag.Changed {
			chosen[role] = flag.Value.String()
		}
	}
	if !slices.Contains([]string{"", blueprint.LongLayout, blueprint.WideLayout}, f.layout) {
		return nil, cli.Usagef("--layout is long or wide")
	}
	b := blueprint.ProposeAs(sniffed, chosen, f.layout)
	isAnswered := func(q blueprint.Question) bool { return f.set.Changed(flagOf(q.Role)) }
	b.Questions = slices.DeleteFunc(b.Questions, isAnswered)
	b.Unprotected, b.LoadDoubtful, b.SharedNumbers = f.unprotected, f.loadDoubtful, f.sharedNumbers
	for _, role := range roleFlags(b) {
		if flag := f.set.Lookup(role.name); flag.Changed {
			*role.value = flag.Value.String()
			if c := b.Column(*role.value); c != nil {
				c.Keep()
			}
		}
	}
	if f.set.Changed("key") {
		b.Key = f.key
	}
	for _, heading := range f.key {
		if c := b.Column(heading); c != nil {
			c.Keep()
		}
	}
	if f.set.Changed("withdrawn-when") {
		column, values, _ := strings.Cut(f.withdrawn, "=")
		if column != "" && len(b.Key) == 0 {
			return nil, cli.Usagef("--withdrawn-when needs a key; add --key")
		}
		b.Withdrawn = &blueprint.Withdrawn{Column: column, Values: strings.Split(values, ",")}
	}
	for _, heading := range slices.Concat(f.keep, f.omit) {
		c := b.Column(heading)
		if c == nil {
			return nil, cli.Usagef("%s has no column %q", f.from, heading)
		}
		c.Keep()
		if slices.Contains(f.omit, heading) {
			c.Name = ""
		}
	}
	b.DropUnfilled()
	b.LeaveRoom()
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
	if err := tc.printBlueprint(b); err != nil {
		return err
	}
	if err := tc.printReading(b.Read(sniffed)); err != nil {
		return err
	}
	tc.printQuestions(b)
	if b.Patient == "" && !b.Unprotected {
		return cli.Usagef("no column looks like the patient's number; name it with --patient, or add --unprotected")
	}

	verb := "would be"
	b.Questions = nil // a server of an earlier release knows none
	if f.dryRun {
		err = b.Resolve()
	} else {
		verb, err = "is", c.Call(ctx, http.MethodPost, tablePath(name)+"/blueprint", b, nil)
	}
	if err != nil {
		return err
	}

	protection, doubtful := "protected", "held"
	if b.Unprotected {
		protection = "not protected"
	}
	if b.LoadDoubtful {
		doubtful = "loaded"
	}
	if !b.HasZone() {
		zone = "UTC"
	} else if b.Measure.TimeZone != measure.PlatformZone {
		zone = cmp.Or(b.Measure.TimeZone, zone)
	}
	_, err = fmt.Fprintf(tc.term.Out, "table %s %s created: %s, doubtful files are %s, times are in %s\n",
		name, verb, protection, doubtful, zone)
	return err
}

func (tc tableCmd) printBlueprint(b *blueprint.Blueprint) error {
	header := []string{"column", "type", "role"}
	return cli.PrintList(tc.term, "table", b.Columns, header, func(c blueprint.Column) []any {
		is := func(heading string) bool { return strings.EqualFold(heading, c.Heading) }
		var roles []string
		for _, role := range roleFlags(b) {
			if is(*role.value) {
				roles = append(roles, role.name)
			}
		}
		if slices.ContainsFunc(b.Key, is) {
			roles = append(roles, "key")
		}
		switch w := b.Withdrawn; {
		case c.ReadAs == blueprint.AsRange:
			roles = append(roles, "fills ref-low and ref-high")
		case c.ReadAs == blueprint.AsTest:
			roles = append(roles, strings.TrimSuffix("results of the test "+c.Test.Code+" in "+c.Test.Unit, " in "))
		case c.ReadAs == blueprint.BesideTest:
			roles = append(roles, "belongs to a test")
		case c.Added:
			roles = append(roles, "added")
		case c.Name == "":
			roles = append(roles, strings.TrimSuffix("left out: "+c.Identifies, ": "))
		case c.PartOf != "":
			roles = append(roles, "part of "+c.PartOf)
		case w != nil && is(w.Column) && len(b.Key) > 0:
			roles = append(roles, "withdrawn when "+strings.Join(w.Values, ", "))
		}
		if c.Guess && len(roles) > 0 {
			roles = append(roles, "a guess from values like "+strings.Join(c.Examples, " | "))
		}
		return []any{c.Heading, c.Type, strings.Join(roles, ", ")}
	})
}
