package demo

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
)

// Tour sets up a platform on an empty node, and reports to Out what happens.
type Tour struct {
	Platform *Platform
	Client   *client.Client
	Out      io.Writer
	Address  string // of the node
	Password string // for the administrator
}

// Run loads the platform, queries it, and returns the name of its dashboard.
func (t *Tour) Run(ctx context.Context) (dashboard string, err error) {
	if err := t.addUsers(ctx); err != nil {
		return "", err
	}
	if err := t.define(ctx); err != nil {
		return "", err
	}

	p := t.Platform
	fmt.Fprintf(t.Out, "Loading %d CSV files of made-up results, from %d hospitals over %d months ...\n",
		len(p.Files), len(p.Hospitals), len(p.Months))
	start := time.Now()
	receipts, err := t.deliver(ctx)
	if err != nil {
		return "", err
	}
	t.reportDeliveries(receipts, time.Since(start))

	if err := t.runQueries(ctx); err != nil {
		return "", err
	}
	if err := t.share(ctx); err != nil {
		return "", err
	}
	first, err := t.Client.FirstDashboard(ctx, "labs")
	if err != nil {
		return "", fmt.Errorf("make the dashboard: %w", err)
	}
	for _, role := range []string{"steward", "analyst"} {
		if err := t.Client.ShareDashboard(ctx, first.Name, role); err != nil {
			return "", fmt.Errorf("share the dashboard: %w", err)
		}
	}
	return first.Name, nil
}

// reportDeliveries prints the totals, and what the node has said about the files with an accident.
func (t *Tour) reportDeliveries(receipts []*client.Receipt, took time.Duration) {
	var rows, bytes int64
	for _, r := range receipts {
		rows += r.RecordsIn
		bytes += r.BytesIn
	}
	fmt.Fprintf(t.Out, "%s, %s in %s: durable on disk, read back and hashed before each receipt.\n\n",
		plural.Count(rows, "row"), bytesize.Format(bytes), took.Round(time.Millisecond))

	fmt.Fprintln(t.Out, "As on any platform, some things have gone wrong:")
	for i, f := range t.Platform.Files {
		r := receipts[i]
		switch {
		case r.State == "held":
			fmt.Fprintf(t.Out, "  %s is held for approval: %s\n", f.Name(), r.HeldFor)
		case r.Rejected > 0:
			fmt.Fprintf(t.Out, "  %s has %s\n", f.Name(), plural.Count(r.Rejected, "rejected row"))
		case f.belated:
			fmt.Fprintf(t.Out, "  %s came late\n", f.Name())
		case f.Month.Equal(f.Hospital.changedIn):
			for _, warning := range r.Warnings {
				if strings.Contains(warning, f.Hospital.change.unit) {
					fmt.Fprintf(t.Out, "  %s: %s\n", f.Name(), warning)
				}
			}
		}
	}
	for _, f := range t.Platform.Overdue {
		fmt.Fprintf(t.Out, "  %s is overdue\n", f.Name())
	}
	fmt.Fprintln(t.Out)
}

func (t *Tour) runQueries(ctx context.Context) error {
	for i, q := range t.queries() {
		fmt.Fprintf(t.Out, "%d. %s\n   %s\n\n", i+1, q.what, q.sql)
		start := time.Now()
		summary, err := t.Client.Run(ctx, client.Statement{SQL: q.sql, Format: "table"}, t.Out)
		if err != nil {
			return fmt.Errorf("query %d: %w", i+1, err)
		}

		fmt.Fprintln(t.Out, time.Since(start).Round(100*time.Microsecond))
		for _, warning := range summary.Warnings {
			fmt.Fprintln(t.Out, "warning:", warning)
		}
		fmt.Fprintln(t.Out)
	}
	return nil
}

type query struct{ what, sql string }

func (t *Tour) queries() []query {
	h := t.Platform.Hospitals[changesGlucoseUnit]
	before, after := period(h.changedIn.AddDate(0, -1, 0)), period(h.changedIn)
	aroundChange := fmt.Sprintf("_source = '%s' AND _period IN ('%s', '%s') GROUP BY 1", h.Code, before, after)

	return []query{{
		"How many results, and of how many patients?",
		"SELECT COUNT(*) AS results, COUNT(DISTINCT _subject) AS patients, MAX(collected_at) AS latest FROM labs",
	}, {
		"Whose files were not in on time?",
		"SELECT source, name, period, IF(state = 'loaded', 'late', state) AS status " +
			"FROM assay.coverage JOIN assay.sources USING (source) " +
			"WHERE late OR state IN ('missing', 'held') ORDER BY 1, 3",
	}, {
		"Tests with the largest share of results outside the reference range",
		"SELECT name, COUNT(*) AS results, ROUND(100 * AVG(flag <> 'N'), 1) AS percent_outside " +
			"FROM labs JOIN tests USING (test) GROUP BY 1 ORDER BY 3 DESC, 1 LIMIT 5",
	}, {
		"Glucose at the hospital that has changed its unit, as delivered",
		"SELECT _period, unit, ROUND(AVG(value), 1) AS mean FROM labs WHERE test = 'GLU' AND " +
			aroundChange + ", 2 ORDER BY 1",
	}, {
		"The same in the standard unit",
		"SELECT _period, unit_std, ROUND(AVG(value_std), 1) AS mean FROM labs_standard WHERE code_std = 'GLU' AND " +
			aroundChange + ", 2 ORDER BY 1",
	}}
}
