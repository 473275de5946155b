package benchcmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
)

// printable is a benchmark result that can be written as JSON or as a table.
type printable interface {
	Write(w io.Writer) error
	Table(w io.Writer) error
}

// htmlReport is a result that can also be written as HTML.
type htmlReport interface{ HTML(w io.Writer) error }

// writeResult prints a result and also writes it to asJSON and asPage, if they are set.
func writeResult(out io.Writer, format, asJSON, asPage string, r printable) error {
	if asJSON != "" {
		if err := writeFile(asJSON, r.Write); err != nil {
			return err
		}
	}
	if p, ok := r.(htmlReport); ok && asPage != "" {
		if err := writeFile(asPage, p.HTML); err != nil {
			return err
		}
	}

	if format == "json" {
		return r.Write(out)
	}
	return r.Table(out)
}

// writeFile creates a file and its parent directories.
func writeFile(name string, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}

	f, err := os.Create(name)
	if err != nil {
		return fmt.Errorf("create file: %w", err)
	}
	return errors.Join(write(f), f.Close())
}

// readFrom opens a file and decodes it with read.
func readFrom[T any](name string, read func(io.Reader) (T, error)) (out T, err error) {
	f, err := os.Open(name)
	if err != nil {
		return out, err
	}
	defer f.Close()
	if out, err = read(f); err != nil {
		return out, fmt.Errorf("%s: %w", name, err)
	}
	return out, nil
}

// checkPage fails early, before minutes of measuring, if the --page file is unreadable.
func checkPage(name string) error {
	if name == "" {
		return nil
	}

	if _, err := os.ReadFile(name); err != nil {
		return cli.Usagef("--page must be an existing file with section markers: %w", err)
	}
	return nil
}
