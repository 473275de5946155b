package benchcmd

import (
	"github.com/assaydb/assay/bench/drive"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/spf13/cobra"
)

func (bc benchCmd) compareCommand() *cobra.Command {
	output, html := "", ""
	cmd := &cobra.Command{
		Use:   "compare BEFORE.json AFTER.json",
		Short: "Compare two results of assay bench run",
		Long: `Compare the median latency, tail latency and throughput of each query in two results of 'assay bench
run'. Ratios are AFTER divided by BEFORE. The last column shows whether the medians differ
significantly (95% confidence). Runs with different settings produce a warning.`,
		Example: `  assay bench compare before.json after.json --html change.html`,
		Args:    cobra.ExactArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := cli.CheckFormat(output); err != nil {
				return err
			}

			var runs [2]*drive.Result
			for i, name := range args {
				var err error
				if runs[i], err = readFrom(name, drive.Read); err != nil {
					return err
				}
			}

			c, err := drive.Compare(runs[0], runs[1])
			if err != nil {
				return err
			}
			return writeResult(bc.term.Out, output, "", html, c)
		},
	}
	cmd.Flags().StringVar(&html, "html", "", "write an HTML report to this file")
	cli.FormatFlag(cmd, &output)
	return cmd
}
