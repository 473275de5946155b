package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
)

// Statement is one SQL statement to run.
type Statement struct {
	SQL    string
	Format string            // json, ndjson, csv, tsv, arrow, parquet or table
	Params map[string]string // values of :NAME
	DryRun bool
	// MaxRows limits the result; 0 sets no per-request limit.
	MaxRows int64
	Timeout time.Duration // 0 for the server's default
	Cache   string        // "use" or "bypass" the result cache; empty for the server's default
	// AnsiQuotes treats "x" as an identifier instead of a string.
	AnsiQuotes bool
	// Dialect is mysql or athena. If it is empty, the session or the user decides.
	Dialect string
	// Session is the previous statement's Summary.Session, or empty for a new session.
	Session string

	// Database is that of unqualified names. It overrides the session's.
	Database string
	// TimeZone is an IANA name or an offset. It overrides the session's.
	TimeZone string
	// Filters restrict the tables of a query, as the filter bar of a dashboard does.
	Filters []api.Filter
	// CompleteOnly keeps just the hospitals that delivered throughout the periods that a query covers.
	CompleteOnly bool
	// Owner is the user for whom an administrator creates a view, a release or a function.
	Owner string
}

// Summary is the metadata of a result.
type Summary struct {
	QueryID      string
	Rows         string
	BytesScanned string
	Cache        string   // "hit", "miss" or "bypass"; empty if the caller may not know
	Warnings     []string // "code: message", followed by " (MySQL 1292)" where MySQL has a number
	Session      string   // for the next statement: variables and prepared statements
}

// Run executes a statement and streams its result to w. It may fail after writing part of the result.
func (c *Client) Run(ctx context.Context, st Statement, w io.Writer) (*Summary, error) {
	values := url.Values{"format": {st.Format}}
	for name, v := range st.Params {
		values.Set("param_"+name, v)
	}

	if st.Database != "" {
		values.Set("database", st.Database)
	}
	if st.Owner != "" {
		values.Set("owner", st.Owner)
	}
	if st.TimeZone != "" {
		values.Set("tz", st.TimeZone)
	}
	if len(st.Filters) > 0 {
		filters, err := marshalText(st.Filters)
		if err != nil {
			return nil, fmt.Errorf("encode filters: %w", err)
		}
		values.Set("filters", string(filters))
	}
	if st.CompleteOnly {
		values.Set("complete_only", "1")
	}
	if st.DryRun {
		values.Set("dry_run", "1")
	}
	if st.Dialect != "" {
		values.Set("dialect", st.Dialect)
	}
	if st.AnsiQuotes {
		values.Set("ansi_quotes", "1")
	}
	if st.Timeout > 0 {
		values.Set("timeout", st.Timeout.String())
	}
	if st.Cache != "" {
		values.Set("cache", st.Cache)
	}

	if st.MaxRows > 0 {
		values.Set("max_rows", strconv.FormatInt(st.MaxRows, 10))
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.base+"/v1/sql?"+values.Encode(),
		strings.NewReader(st.SQL))
	if err != nil {
		return nil, fmt.Errorf("build request: %w", err)
	}

	req.Header.Set("Content-Type", "application/sql")
	if st.Session != "" {
		req.Header.Set(api.SessionHeader, st.Session)
	}

	askForFooter(req)
	resp, err := c.do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	sum, err := copyResult(ctx, w, resp, !st.DryRun)
	if err != nil {
		return nil, err
	}
	sum.Session = cmp.Or(sum.Session, st.Session)
	return sum, nil
}

// copyResult copies a response to w. One with rows must end with a status.
func copyResult(ctx context.Context, w io.Writer, resp *http.Response, hasRows bool) (*Summary, error) {
	body := &footerSplitter{result: w, mark: api.FooterMark(resp.Request.Header)}
	var footer http.Header
	_, err := io.Copy(body, resp.Body)
	if err == nil {
		footer, err = body.finish()
	}
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if code := body.errorCode(); code != "" {
			err = fmt.Errorf("the query failed with the error %s (%w)", code, err)
		}
		return nil, fmt.Errorf("the result was cut off and is incomplete: %w", err)
	}

	totals := resp.Trailer // of a node that sends no footer
	warnings := slices.Concat(warningsIn(resp.Header), warningsIn(resp.Trailer))
	if footer != nil {
		totals, warnings = footer, warningsIn(footer)
	} else if resp.Header.Get(api.StatusTrailer) != "" { // the result was complete before it was sent
		totals = resp.Header
	}
	if hasRows && totals.Get(api.StatusTrailer) != "ok" {
		return nil, errors.New("the result was cut off and is incomplete: it has no closing status")
	}

	return &Summary{
		QueryID: resp.Header.Get(api.QueryIDHeader), Rows: totals.Get(api.RowsTrailer),
		BytesScanned: totals.Get(api.BytesScannedTrailer),
		Cache:        resp.Header.Get(api.CacheHeader),
		Warnings:     warnings,
		Session:      resp.Header.Get(api.SessionHeader),
	}, nil
}
