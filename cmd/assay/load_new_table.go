package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/naming"
)

// confirmNewTable asks a person at a terminal before a hospital's file creates a table beside a protected one, since
// the name is then probably mistyped. A script is not asked; its table starts closed.
func (lc loadCmd) confirmNewTable(ctx context.Context, c *client.Client, f *loadFlags, files []fileLoad) error {
	isHospitals := slices.ContainsFunc(files, func(file fileLoad) bool { return file.values.Get("source") != "" })
	if !isHospitals || f.yes || f.rehearse || !cli.IsTerminal(lc.term.In) || !cli.IsTerminal(lc.term.Err) {
		return nil
	}
	all, err := client.List[api.Table](ctx, c, "/v1/tables")
	if err != nil {
		return nil //nolint:nilerr // a sender need not be allowed to list tables, and the load reports other failures
	}

	var protected []string
	for _, t := range all {
		if strings.EqualFold(t.Name, strings.TrimPrefix(f.table, "assay.")) {
			return nil
		}
		if t.Protected != nil && *t.Protected {
			protected = append(protected, t.Name)
		}
	}
	if len(protected) == 0 {
		return nil
	}
	agreed, err := lc.term.Confirm(ctx, fmt.Sprintf("There is no table %s. Protected tables: %s.\nCreate a new table?",
		f.table, naming.Abridge(protected)))
	if err == nil && !agreed {
		return errors.New("nothing was sent; check the name after --table, or add --yes")
	}
	return err
}
