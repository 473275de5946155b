package studycmd

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/node/comparison"
)

// Comparison returns "assay comparison".
func Comparison(term cli.Terminal, remote *cli.Remote) *cobra.Command {
	c := commands{term, remote}
	var source, period string
	show := c.listing("show TABLE", "Show a hospital's figures beside the quartiles over all", func(r run) error {
		return r.showComparison(url.Values{"source": {source}, "period": {period}})
	})
	show.Flags().StringVar(&source, "source", "", "the hospital (default: your own)")
	show.Flags().StringVar(&period, "period", "", "the period (default: the latest)")

	toggle := func(method string) func(run) error {
		return func(r run) error { return r.call(method, r.path("tables", "comparison"), nil, nil) }
	}
	return cli.Group("comparison", "Compare each hospital with all, without naming the others", show,
		c.leaf("on TABLE", "Compare the hospitals when a period is complete, and mail them", toggle(http.MethodPut)),
		c.leaf("off TABLE", "Stop comparing the hospitals", toggle(http.MethodDelete)),
	)
}

func (r run) showComparison(query url.Values) error {
	var report comparison.Report
	if err := r.call(http.MethodGet, r.path("tables", "comparison")+"?"+query.Encode(), nil, &report); err != nil {
		return err
	}
	if r.format == "json" {
		return r.PrintJSON(report)
	}
	if len(report.Cells) == 0 {
		fmt.Fprintln(r.Err, "there are no figures yet: they need a complete period, and ten hospitals")
	}
	header := strings.Fields("period test unit figure own q1 median q3")
	return cli.PrintList(r.Terminal, r.format, report.Cells, header, func(c comparison.Cell) []any {
		var own any = ""
		if c.Own != nil {
			own = signed(c.OwnSign, *c.Own)
		}
		row := []any{report.Period, plain(c.Test), plain(c.Unit), c.Figure, own}
		for i, q := range c.Quartiles {
			row = append(row, signed(c.Signs[i], q))
		}
		return row
	})
}

// signed spells a figure that is only a bound as in <=5.
func signed(sign string, figure float64) any {
	if sign == "" {
		return figure
	}
	return fmt.Sprint(sign, figure)
}
