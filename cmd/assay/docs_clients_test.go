//go:build unix

package main_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/assaydb/assay/cmd/repocheck"
	"github.com/assaydb/assay/storage/testtier"
)

// TestDocsClients runs each snippet of the clients page on the practice node. A snippet's last word is its output.
func TestDocsClients(t *testing.T) {
	testtier.Integration(t, "needs outside clients")
	pages := repocheck.Pages(t)
	for _, client := range []struct{ language, probe, run string }{
		{"python", "python3 -c 'import polars'", "python3 -"},
		{"r", "Rscript --version", "Rscript -"},
		{"sh", "duckdb -version", "sh -e"},
		{"sql", "duckdb -c 'LOAD httpfs'", "duckdb -bail -csv -noheader"},
		{"js", "node -e fetch", "node --no-warnings --input-type=module"},
	} {
		t.Run(client.language, func(t *testing.T) {
			err := exec.Command("bash", "-c", "command -v curl && "+client.probe).Run()
			if err != nil {
				t.Skipf("%s: %v; see `make clients` and the page", client.probe, err)
			}

			_, byURL, _ := strings.Cut(pages["docs/clients.md"], "## Query by URL")
			snippets := repocheck.CodeBlocks(byURL, client.language)
			if len(snippets) == 0 {
				t.Fatal("the page has no snippet")
			}
			session := pages["docs/concepts.md"]
			for _, snippet := range snippets {
				output := snippet[strings.LastIndex(snippet, " ")+1:]
				hereDoc := "<<EOF\n" + strings.ReplaceAll(snippet, "$", `\$`) + "EOF\n"
				session += "```console\n$ LC_ALL=C " + client.run + hereDoc + output + "```\n"
			}
			runSession(t, session)
		})
	}
}
