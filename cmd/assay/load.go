package main

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/naming"
)

// loadCmd implements "assay load".
type loadCmd struct {
	term   cli.Terminal
	remote *cli.Remote
}

type loadFlags struct {
	table, source, period       string
	mode, ack, onBadRow         string
	maxRejects, types           string
	template, columns           string
	sheet, member               string
	sourceColumn                string
	periodColumn                string
	rejects, output             string
	options                     []string
	amends                      string
	force, rehearse             bool
	resume, reference           bool
	remember                    bool
	split, splitColumn, exports string
	periods, replace, add       string
	pattern                     string
	parallel                    int
	pseudonyms                  pseudonymFlags
}

func (lc loadCmd) command() *cobra.Command {
	f := &loadFlags{}
	cmd := &cobra.Command{
		Use:   "load FILE... --table T",
		Short: "Load CSV, Excel, JSON Lines or Parquet files (also .gz, .zst and .zip) into a table",
		Long: `Load files into a table, creating it from the first file if necessary. The format is detected unless
you set it with --set format=. FILE may be a glob such as 'data/*.csv', or - for standard input.

--source and --period identify the slot; --pattern derives them from each file's path instead. A
later file for the same slot replaces the earlier one. Loading the same file again changes nothing.

--split month loads one delivery per month instead: from each file, each member of an archive and
each sheet of a workbook. The month comes from the name, or from the dates in the rows, so a file
may hold a whole year. A month that has a delivery is kept unless --replace or --mode replace says
otherwise. Add --rehearse to see the months first.

Files are loaded in parallel. One failure does not stop the rest, and the exit code reflects the
first failure. --resume uploads in checksummed chunks and continues an interrupted attempt.

--pseudonymize replaces columns by keyed hashes on this machine. If a line of a file is malformed
or seems to hold an identifier elsewhere, none of that file is sent. See 'assay pseudonym'.`,
		Example: `  assay load labs.csv --table labs --source H0042 --period 2025-01
  assay load 'in/*/*.csv.gz' --table labs --pattern '{source}/{period}.csv.gz'
  assay load labs.csv.gz --table labs --source H0042 --period 2025-01 --resume
  assay load 2025.zip --table labs --source H0042 --split month
  assay load labs.csv --table labs --pseudonymize patient --pseudonym-key hospital.key`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.pseudonyms.readKey(cmd); err != nil {
				return err
			}
			return lc.run(cmd.Context(), f, args)
		},
	}

	fl := cmd.Flags()
	fl.StringVarP(&f.table, "table", "t", "", "table to load into (required)")
	fl.StringVar(&f.source, "source", "", "sender of the data, such as a hospital")
	fl.StringVar(&f.period, "period", "", "period that the data covers, such as 2025-01")
	fl.StringVar(&f.mode, "mode", "", "replace or append (default replace if a slot is given)")
	fl.StringVar(&f.ack, "ack", "", "durability required before the receipt: local, quorum or mirror")
	fl.StringVar(&f.onBadRow, "on-bad-row", "", "reject_row or reject_file")
	fl.StringVar(&f.maxRejects, "max-rejects",
		"", "maximum rejected rows, as a percentage or count: 0.1%, 250 (default 1%, or 3 in a small file)")
	fl.StringVar(&f.types, "types", "", "auto, or text to keep every column of a new table as text")
	containerFlags(cmd, &f.sheet, &f.member)
	fl.StringVar(&f.template, "template", "", "define a new table by NAME:TYPE,... or like another table")
	fl.StringVar(&f.columns, "columns", "", "map headers to columns, such as 'PatNr:patient_id|Unwanted:'")
	fl.StringVar(&f.sourceColumn, "source-column", "", "column to fill with the source")
	fl.StringVar(&f.periodColumn, "period-column", "", "column to fill with the period")
	fl.StringArrayVar(&f.options, "set", nil, "override detection: "+strings.Join(ingest.DialectParameters(), "= ")+"=")
	fl.BoolVar(&f.reference, "reference", false, "make a new table a reference table, such as a list of codes")
	fl.BoolVar(&f.force, "force", false, "load content that was superseded or is live in another period")
	fl.StringVar(&f.amends, "amends", "", "ID of the delivery whose rejected lines this file corrects")
	fl.BoolVar(&f.rehearse, "rehearse", false, "validate the load without committing it")
	fl.BoolVar(&f.resume, "resume", false, "upload in chunks and continue an interrupted attempt")
	fl.StringVar(&f.pattern,
		"pattern", "", "derive the slot from the end of each path, such as '{source}/{period}.csv*'")
	fl.StringVar(&f.exports, "exports", "", "rolling, cumulative or periodic; it is remembered for the source")
	fl.StringVar(&f.split, "split", "", "load one delivery per month, quarter, year, week or day")
	fl.StringVar(&f.splitColumn, "split-column", "", "with --split: divide all rows by the dates of this column")
	fl.StringVar(&f.periods, "periods", "", "with --split: set or leave out parts, such as 'a.csv:2025-01|old.csv:'")
	fl.StringVar(&f.replace, "replace", "", "with --split: periods that may be replaced, such as 2025-01,2025-02")
	fl.StringVar(&f.add, "append", "", "with --split: periods to which their rows are added")
	fl.BoolVar(&f.remember, "remember", false, "apply --columns to this source's later files with the same header")
	fl.IntVar(&f.parallel, "parallel", 4, "number of files to send in parallel")
	fl.StringVar(&f.rejects, "rejects", "", "write the rejected records to this file as CSV")
	fl.StringVarP(&f.output, "output", "o", "table", "receipt format: table (a summary), text (in full) or json")
	f.pseudonyms.add(cmd)
	cmd.MarkFlagRequired("table") //nolint:errcheck // the flag exists
	return cmd
}

func containerFlags(cmd *cobra.Command, sheet, member *string) {
	cmd.Flags().StringVar(sheet, "sheet", "", "sheet of a workbook, by name or number (default the first with data)")
	cmd.Flags().StringVar(member, "member", "", "file in a ZIP archive, by name or glob")
}

// values returns the URL parameters of the load.
func (f *loadFlags) values() (url.Values, error) {
	v := url.Values{}
	for name, text := range map[string]string{
		"source":        f.source,
		"period":        f.period,
		"mode":          f.mode,
		"ack":           f.ack,
		"on_bad_row":    f.onBadRow,
		"max_rejects":   f.maxRejects,
		"types":         f.types,
		"amends":        f.amends,
		"sheet":         f.sheet,
		"member":        f.member,
		"template":      f.template,
		"columns":       f.columns,
		"source_column": f.sourceColumn,
		"period_column": f.periodColumn,
		"exports":       f.exports,
		"split":         f.split,
		"split_column":  f.splitColumn,
		"periods":       f.periods,
		"replace":       f.replace,
		"append":        f.add,
	} {
		if text != "" {
			v.Set(name, text)
		}
	}

	for _, o := range f.options {
		name, text, ok := strings.Cut(o, "=")
		if !ok {
			return nil, cli.Usagef("--set %q is not NAME=VALUE", o)
		}
		v.Set(name, text)
	}

	if f.reference {
		v.Set("reference", "1")
	}
	if f.remember {
		v.Set("remember", "1")
	}
	if f.force {
		v.Set("force", "1")
	}
	if f.rehearse {
		v.Set("rehearse", "1")
	}
	return v, nil
}

func (lc loadCmd) run(ctx context.Context, f *loadFlags, args []string) error {
	if f.output != "text" && cli.CheckFormat(f.output) != nil {
		return cli.Usagef("-o %s is not text, table or json", f.output)
	}

	values, err := f.values()
	if err != nil {
		return err
	}

	files, err := f.files(args, values)
	if err != nil {
		return err
	}

	c, err := lc.remote.Client()
	if err != nil {
		return cli.Usage(err)
	}

	var rejects *rejectsFile
	if f.rejects != "" {
		out, err := os.Create(f.rejects)
		if err != nil {
			return fmt.Errorf("create the rejects file: %w", err)
		}
		defer out.Close()
		rejects = &rejectsFile{out: out}
	}
	return (&batchLoad{term: lc.term, flags: f, client: c, rejects: rejects}).loadAll(ctx, files)
}

// fileLoad is one file to load, with its parameters.
type fileLoad struct {
	name   string
	values url.Values

	path        string // of the bytes to send: name, unless the file was rewritten
	fingerprint string // of a rewritten file; see fileFingerprint
}

// files expands the arguments and assigns each file its slot. It fails before anything is sent if two files would
// replace each other.
func (f *loadFlags) files(args []string, values url.Values) ([]fileLoad, error) {
	names, err := expandGlobs(args)
	if err != nil {
		return nil, err
	}
	if f.parallel < 1 || f.parallel > 64 {
		return nil, cli.Usagef("--parallel %d is not between 1 and 64", f.parallel)
	}
	if f.resume && slices.Contains(names, "-") {
		return nil, cli.Usagef("--resume needs a file: standard input cannot be read again")
	}

	var pattern *naming.Pattern
	if f.pattern != "" {
		if f.source != "" || f.period != "" {
			return nil, cli.Usagef("--pattern derives the slot from the path; omit --source and --period")
		}
		if pattern, err = naming.Parse(f.pattern); err != nil {
			return nil, cli.Usage(err)
		}
	}

	out := make([]fileLoad, 0, len(names))
	slots := map[naming.Slot]string{}
	for _, name := range names {
		one := fileLoad{name: name, path: name, values: maps.Clone(values)}
		slot := naming.Slot{Source: f.source, Period: f.period}
		if pattern != nil {
			var ok bool
			if slot, ok = pattern.MatchEnd(filepath.ToSlash(name)); !ok {
				return nil, cli.Usagef("%s does not match %s", name, pattern)
			}
			one.values.Set("source", slot.Source)
			one.values.Set("period", slot.Period)
		}

		replaces := f.mode == "replace" || slot != (naming.Slot{}) && f.mode != "append"
		if other, taken := slots[slot]; taken && replaces && !values.Has("split") {
			return nil, cli.Usagef("%s and %s cannot replace one another in the slot %s/%s: load them one by one, or "+
				"with --mode append", other, name, slot.Source, slot.Period)
		}
		slots[slot] = name
		out = append(out, one)
	}
	return out, nil
}

// expandGlobs expands the arguments that contain wildcards.
func expandGlobs(args []string) ([]string, error) {
	var files []string
	for _, arg := range args {
		if arg == "-" || !strings.ContainsAny(arg, "*?[") {
			files = append(files, arg)
			continue
		}
		found, err := filepath.Glob(arg)
		if err != nil {
			return nil, cli.Usagef("invalid glob %q: %w", arg, err)
		}
		if len(found) == 0 {
			return nil, cli.Usagef("no file matches %q", arg)
		}
		files = append(files, found...)
	}
	return files, nil
}
