// Package benchcmd implements "assay bench", with one file per subcommand. It handles flags and output; the benchmarks
// themselves are under bench/.
//
// Test it with: make test PKG=./cmd/assay RUN=TestBench
package benchcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/assaydb/assay/bench/drive"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/spf13/cobra"
)

// New returns the "assay bench" command. version labels results if the build has no VCS information.
func New(term cli.Terminal, remote *cli.Remote, version string) *cobra.Command {
	return benchCmd{term, remote, version}.command()
}

// benchCmd implements "assay bench".
type benchCmd struct {
	term    cli.Terminal
	remote  *cli.Remote
	version string
}

func (bc benchCmd) command() *cobra.Command {
	return cli.Group("bench", "Generate data, benchmark a cluster, compare with other engines",
		bc.genCommand(),
		bc.loadCommand(),
		bc.runCommand(),
		bc.compareCommand(),
		bc.rivalsCommand(),
		bc.catalogCommand(),
		bc.scaleCommand(),
		bc.huntCommand(),
	)
}

// logger returns a function that prints progress to standard error.
func (bc benchCmd) logger(name string) func(format string, args ...any) {
	return func(format string, args ...any) { fmt.Fprintf(bc.term.Err, name+": "+format+"\n", args...) }
}

func (bc benchCmd) dial(keep bool) (*drive.Cluster, error) {
	c, err := drive.Dial(bc.remote.Address(), bc.remote.Token(), keep)
	if err != nil {
		return nil, cli.Usage(err)
	}
	return c, nil
}

// applyDefaults fills in unset options: a temporary directory, which cleanup removes, this binary, and one thread per
// CPU.
func applyDefaults(work, binary *string, threads *int) (cleanup func(), err error) {
	if *threads <= 0 {
		*threads = runtime.NumCPU()
	}
	if *binary == "" {
		if *binary, err = os.Executable(); err != nil {
			return nil, fmt.Errorf("locate the assay binary: %w", err)
		}
	}
	if *work != "" {
		*work, err = filepath.Abs(*work)
		return func() {}, err
	}

	if *work, err = os.MkdirTemp("", "assay-bench-"); err != nil {
		return nil, fmt.Errorf("create scratch directory: %w", err)
	}
	return func() { os.RemoveAll(*work) }, nil
}
