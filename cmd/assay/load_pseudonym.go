package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/pseudonym"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// pseudonymFlags say which columns of a file are replaced before it is sent.
type pseudonymFlags struct {
	columns, unchecked []string
	keyFile            string

	key *pseudonym.Key // nil if nothing is replaced
}

func (f *pseudonymFlags) add(cmd *cobra.Command) {
	fl := cmd.Flags()
	fl.StringSliceVar(&f.columns, "pseudonymize", nil, "columns to replace by pseudonyms before anything is sent")
	fl.StringSliceVar(&f.unchecked, "pseudonym-unchecked", nil, "columns whose cells merely resemble identifiers")
	pseudonymKeyFlag(cmd, &f.keyFile)
}

// readKey asks whether the flags were given, not what they hold: an unset shell variable must not send a clear file.
func (f *pseudonymFlags) readKey(cmd *cobra.Command) (err error) {
	given := cmd.Flags().Changed
	if !given("pseudonymize") && !given("pseudonym-key") && !given("pseudonym-unchecked") {
		return nil
	}
	if len(f.columns) == 0 {
		return cli.Usagef("--pseudonymize must name the columns to replace")
	}
	f.key, err = readPseudonymKey(f.keyFile)
	return err
}

// rewrite writes a file with pseudonyms, and prints its warnings. table is its destination, or empty.
func (f *pseudonymFlags) rewrite(
	ctx context.Context, term cli.Terminal, to io.Writer, file fileLoad, table string,
) (*pseudonym.Result, error) {
	opts, err := ingest.ParseOptions(file.values.Get)
	if err != nil {
		return nil, err
	}
	in, err := openInput(term, file.name)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer in.Close()

	var list *dialect.List
	if strings.EqualFold(table, schema.OptOutTable) {
		list = &dialect.List{Strict: true}
	}
	result, err := pseudonym.Rewrite(ctx, to, in, pseudonym.Config{
		Key: f.key, Columns: f.columns, Unchecked: f.unchecked,
		FileName: filepath.Base(file.name), Corrections: file.values.Has("amends"),
		Input: unpack.Config{
			Member: opts.Member, Sheet: opts.Sheet,
			Options: opts.Options, Rename: opts.Columns, Verbatim: opts.TextTypes, List: list,
		},
	})
	if refusal, ok := errors.AsType[*pseudonym.Refusal](err); ok && refusal.Suspect {
		return nil, fmt.Errorf("%w\nmend the lines, add the column to --pseudonymize, or, if it holds no identifiers, "+
			"to --pseudonym-unchecked", err)
	}
	if err != nil {
		return nil, err
	}

	for _, warning := range result.Warnings {
		fmt.Fprintf(term.Err, "%s: %s\n", file.name, warning)
	}
	fmt.Fprintf(term.Err, "%s: %s under key %s\n",
		file.name, plural.Count(result.Replaced, "pseudonym"), f.key.Fingerprint())
	return result, nil
}

// openInput opens a file, or standard input for "-".
func openInput(term cli.Terminal, name string) (io.ReadCloser, error) {
	if name == "-" {
		return io.NopCloser(term.In), nil
	}
	return os.Open(name)
}

// pseudonymize rewrites all of a file into spool, so that a fault in its last line still sends nothing. It returns what
// to send in its place.
func (l *batchLoad) pseudonymize(ctx context.Context, f fileLoad, spool *os.File) (fileLoad, error) {
	sum := sha256.New()
	packed := gzip.NewWriter(io.MultiWriter(spool, sum))
	result, err := l.flags.pseudonyms.rewrite(ctx, l.term, packed, f, l.flags.table)
	if err != nil {
		return f, err
	}
	if err := packed.Close(); err != nil {
		return f, err
	}

	// The server gets one table, so it can neither find the other parts nor take a period from their names.
	v := f.values
	partsUnnamed := result.Member != "" && !v.Has("member") || result.Sheet != "" && !v.Has("sheet")
	if v.Has("split") && result.Member+result.Sheet != "" && (partsUnnamed || !v.Has("split_column")) {
		return f, cli.Usagef("with --pseudonymize, --split divides an archive or workbook only by its dates: " +
			"give --split-column, and --member '*' or --sheet '*'")
	}

	f.values = maps.Clone(v)
	for name, value := range result.Parameters {
		if value == "" {
			f.values.Del(name)
		} else {
			f.values.Set(name, value)
		}
	}

	// By content, or --resume could continue an upload that was begun in clear, or under another key.
	fmt.Fprintf(sum, "%q", f.name)
	f.path, f.fingerprint = spool.Name(), hex.EncodeToString(sum.Sum(nil)[:16])
	return f, nil
}
