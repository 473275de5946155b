package studycmd

import (
	"archive/zip"
	"cmp"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/study"
)

func (c commands) extractCommands() *cobra.Command {
	return cli.Group("extract", "Keep and download a study's rows as they were at one time",
		c.listing("keep STUDY NAME", "Keep the rows as they are now", run.keep),
		c.listing("list STUDY", "List the extracts, with what they have lost", run.listExtracts),
		c.leaf("download STUDY NAME FILE", "Save an extract with its dictionary as a new ZIP file", run.download),
		c.confirmed("remove STUDY NAME", "Delete an extract", run.extractPath),
	)
}

func (r run) extractPath() string { return r.path("studies", "extracts", r.args[1]) }

func (r run) keep() error {
	var e study.Extract
	if err := r.callAsJob(http.MethodPut, r.extractPath(), nil, &e); err != nil {
		return err
	}
	return cli.PrintList(r.Terminal, r.format, e.Parts, []string{"table", "rows"},
		func(p study.Part) []any { return []any{p.Table, p.Rows} })
}

func (r run) listExtracts() error {
	all, err := client.List[study.Extract](r.ctx, r.client, r.path("studies", "extracts"))
	if err != nil {
		return err
	}
	return cli.PrintList(r.Terminal, r.format, all, []string{"extract", "kept", "by", "changed"},
		func(e study.Extract) []any {
			return []any{e.Name, e.KeptAt.Format(time.RFC3339), e.By, cmp.Or(e.Changed, "no")}
		})
}

// download replaces no file: an earlier download may be all that is left of what was published.
func (r run) download() error {
	f, err := os.OpenFile(r.args[2], os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	var archive *zip.ReadCloser
	if err = cmp.Or(r.client.Download(r.ctx, r.extractPath(), f), f.Close()); err == nil {
		archive, err = zip.OpenReader(f.Name())
	}
	if err != nil {
		return cmp.Or(err, os.Remove(f.Name()))
	}
	if changed, err := fs.ReadFile(archive, "CHANGED.txt"); err == nil {
		fmt.Fprintf(r.Err, "warning: %s\n", changed)
	}
	return archive.Close()
}
