package main

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/pseudonym"
)

// pseudonymCmd implements "assay pseudonym". It needs no server.
type pseudonymCmd struct{ term cli.Terminal }

func (pc pseudonymCmd) command() *cobra.Command {
	return cli.Group("pseudonym", "Create a key for pseudonyms, and look them up",
		pc.keygenCommand(), pc.ofCommand(), pc.previewCommand())
}

func pseudonymKeyFlag(cmd *cobra.Command, file *string) {
	cmd.Flags().StringVar(file, "pseudonym-key", "", "file with the key, from 'assay pseudonym keygen'; never sent")
}

func readPseudonymKey(name string) (*pseudonym.Key, error) {
	if name == "" {
		return nil, cli.Usagef("--pseudonym-key must name a file; 'assay pseudonym keygen FILE' creates one")
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("read the key: %w", err)
	}
	defer file.Close()

	key, err := pseudonym.ReadKey(file)
	if err != nil {
		return nil, fmt.Errorf("read the key in %s: %w", name, err)
	}
	return key, nil
}

func (pc pseudonymCmd) keygenCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "keygen FILE", Short: "Write a new key to a file", Args: cobra.ExactArgs(1)}
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		name := args[0]
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if errors.Is(err, os.ErrExist) {
			return fmt.Errorf("%s exists, and a new key would change every pseudonym", name)
		}
		if err != nil {
			return err
		}
		_, err = file.WriteString(pseudonym.GenerateKey())
		if err := cmp.Or(err, file.Sync(), file.Close()); err != nil {
			os.Remove(name)
			return err
		}

		key, err := readPseudonymKey(name)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(pc.term.Out, "wrote key %s to %s; keep it secret, and keep a copy\n",
			key.Fingerprint(), name)
		return err
	}
	return cmd
}

func (pc pseudonymCmd) ofCommand() *cobra.Command {
	var f subjectFlags
	var keyFile string
	cmd := &cobra.Command{
		Use:   "of [IDENTIFIER...]",
		Short: "Print the pseudonyms of identifiers",
		Long: `Print the pseudonyms of identifiers, one per line and in their order. With sources, the output is
CSV. Either form can be given to 'assay erase --file'.`,
		Example: `  assay pseudonym of P1042 --pseudonym-key hospital.key
  assay pseudonym of --file opt-outs.csv --source H0042 --pseudonym-key hospital.key > request.csv`,
	}
	f.add(cmd)
	pseudonymKeyFlag(cmd, &keyFile)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		key, err := readPseudonymKey(keyFile)
		if err != nil {
			return err
		}
		list, err := f.read(cmd.Context(), pc.term, args)
		if err != nil {
			return err
		}
		return printPseudonyms(pc.term.Out, key, list)
	}
	return cmd
}

func printPseudonyms(out io.Writer, key *pseudonym.Key, list *subjectList) error {
	var plain [][]string
	sourced, hasSources := [][]string{{"identifier", "source"}}, false
	for i, s := range list.subjects {
		name, err := key.Of(s.Identifier)
		if name == "" {
			return fmt.Errorf("%s: %w", list.locate([]int{i + 1}), cmp.Or(err, errors.New("it stands for no value")))
		}
		plain = append(plain, []string{name})
		sourced = append(sourced, []string{name, s.Source})
		hasSources = hasSources || s.Source != ""
	}

	if hasSources {
		return csv.NewWriter(out).WriteAll(sourced)
	}
	return csv.NewWriter(out).WriteAll(plain)
}

func (pc pseudonymCmd) previewCommand() *cobra.Command {
	f := &loadFlags{}
	cmd := &cobra.Command{
		Use:   "preview FILE --pseudonymize COLUMN",
		Short: "Print a file as 'assay load' would send it",
		Args:  cobra.ExactArgs(1),
	}
	f.pseudonyms.add(cmd)
	optionFlags{texts: map[string]*string{"sheet": &f.sheet, "member": &f.member}}.add(cmd)
	cmd.Flags().StringVar(&f.columns, "columns", "", "map headers to columns, as for 'assay load'")
	addSetFlag(cmd, &f.options, ingest.DialectParameters())
	cmd.MarkFlagRequired("pseudonymize") //nolint:errcheck // the flag exists

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		values, err := f.values()
		if err := cmp.Or(err, f.pseudonyms.readKey(cmd)); err != nil {
			return err
		}

		// The output may be piped to another machine, so it too waits until the whole file has passed.
		spool, err := os.CreateTemp("", "assay-pseudonyms-*")
		if err != nil {
			return err
		}
		defer os.Remove(spool.Name())
		defer spool.Close()
		os.Remove(spool.Name()) // at once where the system allows it, since "| head" ends the process by a signal

		file := fileLoad{name: args[0], values: values}
		if _, err := f.pseudonyms.rewrite(cmd.Context(), pc.term, spool, file, ""); err != nil {
			return fmt.Errorf("%s: %w", file.name, err)
		}
		if _, err := spool.Seek(0, io.SeekStart); err != nil {
			return err
		}
		_, err = io.Copy(pc.term.Out, spool)
		return err
	}
	return cmd
}
