package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/manual"
	"github.com/assaydb/assay/storage/errs"
)

// docsCmd implements "assay docs".
type docsCmd struct{ term cli.Terminal }

func (dc docsCmd) command() *cobra.Command {
	var serve, search bool
	var port uint16
	cmd := &cobra.Command{
		Use:   "docs [PAGE | WORD...]",
		Short: "Read or search the manual, without a server",
		Long: `Print the manual's table of contents, a page or a section. Words that name no page are searched for.

Every running node serves the manual at /docs. To read it in a browser before one runs, use --serve.`,
		Example: `  assay docs install | less
  assay docs errors#too-many-rejects
  assay docs restore a backup
  assay docs --serve`,
		RunE: func(cmd *cobra.Command, args []string) error {
			name := strings.Join(args, " ")
			if serve || port != 0 {
				return dc.serve(cmd.Context(), port)
			}
			text, ok := manual.Text(name)
			if search || !ok {
				return dc.search(name)
			}
			if name == "" {
				text += "\nRead a page with 'assay docs install', or all in a browser with 'assay docs --serve'.\n"
			}
			_, err := fmt.Fprint(dc.term.Out, text)
			return err
		},
	}
	cmd.Flags().BoolVar(&search, "search", false, "search, even if the word names a page")
	cmd.Flags().BoolVar(&serve, "serve", false, "serve the manual to browsers on this machine, until ^C")
	cmd.Flags().Uint16Var(&port, "port", 0, "with --serve: the port (default a free one)")
	return cmd
}

func (dc docsCmd) search(query string) error {
	hits := manual.Search(query)
	if len(hits) == 0 {
		return errs.New(errs.NotFound, "", "the manual has nothing for %q", query).
			WithHint("try fewer words, or run assay docs for the table of contents")
	}
	for _, hit := range hits[:min(len(hits), 10)] {
		fmt.Fprintf(dc.term.Out, "%s\n  assay docs %s\n", hit.Title, strings.TrimPrefix(hit.URL, "/docs/"))
	}
	return nil
}

func (dc docsCmd) serve(ctx context.Context, port uint16) error {
	l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		return err
	}
	s := &http.Server{Handler: manual.Alone(), ReadHeaderTimeout: 10 * time.Second}
	defer context.AfterFunc(ctx, func() { s.Close() })()

	fmt.Fprintf(dc.term.Out, "The manual is at http://%s/docs until you press ^C.\n", l.Addr())
	if err := s.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
