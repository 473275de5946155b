package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/plural"
)

// batchLoad loads files in parallel. mu serializes the output and guards the totals.
type batchLoad struct {
	term    cli.Terminal
	flags   *loadFlags
	client  *client.Client
	rejects *rejectsFile

	mu                 sync.Mutex
	loaded, duplicates int
	held               int
	accepted, rejected int64
	excluded           int64
	failed             []error
}

func (l *batchLoad) loadAll(ctx context.Context, files []fileLoad) error {
	if files[0].values.Has("split") {
		return l.loadSplit(ctx, files)
	}
	if len(files) == 1 {
		if err := l.loadFile(ctx, files[0]); err != nil {
			return fmt.Errorf("%s: %w", files[0].name, err)
		}
		return nil
	}

	next := make(chan fileLoad)
	var wait sync.WaitGroup
	for range min(l.flags.parallel, len(files)) {
		wait.Go(func() {
			for f := range next {
				if err := l.loadFile(ctx, f); err != nil {
					l.fail(fmt.Errorf("%s: %w", f.name, err))
				}
			}
		})
	}

	for _, f := range files {
		next <- f
	}

	close(next)
	wait.Wait()
	return l.summary(ctx, len(files), "file")
}

func (l *batchLoad) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed = append(l.failed, err)
	fmt.Fprintln(l.term.Err, err)
}

func (l *batchLoad) summary(ctx context.Context, n int, noun string) error {
	loaded := "loaded"
	if l.flags.rehearse {
		loaded = "would load"
	}
	if l.held > 0 {
		loaded += fmt.Sprintf(", %d held", l.held)
	}
	fmt.Fprintf(l.term.Err, "%s: %d %s, %d already there, %d failed; %s, %s\n", plural.Count(n, noun),
		l.loaded, loaded, l.duplicates, len(l.failed), plural.Count(l.accepted, "row"),
		report.LeftOut(l.rejected, l.excluded))
	if l.held > 0 && !l.flags.rehearse {
		fmt.Fprintf(l.term.Err, "held, and in no answer until a steward approves: %s\n", plural.Count(l.held, noun))
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if len(l.failed) > 0 {
		return fmt.Errorf("%d of %s failed; first error: %w", len(l.failed), plural.Count(n, noun), l.failed[0])
	}
	return nil
}

func (l *batchLoad) loadFile(ctx context.Context, f fileLoad) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	r, err := l.send(ctx, f)
	if err != nil {
		return err
	}
	return l.record(ctx, f.name, r)
}

// record counts and prints a receipt, and fetches its rejects.
func (l *batchLoad) record(ctx context.Context, name string, r *client.Receipt) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case r.State == receipt.StateHeld:
		l.held++
	case r.Duplicate:
		l.duplicates++
	default:
		l.loaded++
	}

	if r.State != receipt.StateHeld { // the summary counts only the rows that queries see
		l.accepted += r.Accepted
	}
	l.rejected += r.Rejected
	l.excluded += r.Excluded
	if err := l.printReceipt(name, r); err != nil {
		return err
	}
	if l.rejects == nil || r.Rejected == 0 || r.Rehearsal {
		return nil
	}

	return l.rejects.add(func(w io.Writer) error {
		return l.client.Download(ctx, "/v1/deliveries/"+r.DeliveryID+"/rejects.csv", w)
	})
}

// send is the only way by which a file leaves the machine.
func (l *batchLoad) send(ctx context.Context, f fileLoad) (*client.Receipt, error) {
	if l.flags.pseudonyms.key != nil {
		spool, err := os.CreateTemp("", "assay-pseudonyms-*")
		if err != nil {
			return nil, err
		}
		defer os.Remove(spool.Name())
		defer spool.Close()

		if f, err = l.pseudonymize(ctx, f, spool); err != nil {
			return nil, fmt.Errorf("nothing was sent: %w", err)
		}
	}
	if l.flags.resume {
		return l.resume(ctx, f)
	}

	up, p, err := l.newUpload(f)
	if err != nil {
		return nil, err
	}

	r, err := l.client.Load(ctx, up)
	p.End()
	return r, err
}

func (l *batchLoad) newUpload(f fileLoad) (client.Upload, *cli.Progress, error) {
	name := f.name
	up := client.Upload{Table: l.flags.table, Name: filepath.Base(name), Values: f.values}
	up.Retrying = func(err error, wait time.Duration) {
		fmt.Fprintf(l.term.Err, "%s: %v; trying again in %s\n", name, err, wait)
	}
	if name == "-" {
		up.Name = ""
	}
	if f.path == "-" {
		p := l.term.NewProgress("standard input", 0)
		up.Tries = 1 // standard input cannot be replayed
		up.Open = func() (io.ReadCloser, error) { return p.Reader(io.NopCloser(l.term.In)), nil }
		return up, p, nil
	}

	st, err := os.Stat(f.path)
	if err != nil {
		return up, nil, errors.Unwrap(err)
	}
	if st.IsDir() {
		return up, nil, cli.Usagef("is a directory, not a file")
	}

	p := l.term.NewProgress(filepath.Base(name), st.Size())
	up.Open = func() (io.ReadCloser, error) {
		in, err := os.Open(f.path)
		if err != nil {
			return nil, err
		}
		p.Set(0) // a retry starts over
		return p.Reader(in), nil
	}
	return up, p, nil
}

func (l *batchLoad) printReceipt(name string, r *client.Receipt) error {
	var receipt ingest.Receipt
	if err := json.Unmarshal(r.Raw, &receipt); err != nil {
		return fmt.Errorf("decode the receipt: %w", err)
	}
	if l.flags.output == "text" || receipt.Question != nil && l.flags.output != "json" {
		_, err := fmt.Fprintf(l.term.Out, "%s: %s", name, report.Receipt(&receipt))
		return err
	}

	for _, w := range r.Warnings {
		fmt.Fprintf(l.term.Err, "%s: %s\n", name, w)
	}

	if l.flags.output == "json" {
		_, err := l.term.Out.Write(r.Raw)
		return err
	}

	if receipt.Remembered {
		fmt.Fprintf(l.term.Err, "%s: %s\n", name, report.Remembered)
	}
	for _, note := range receipt.Notes {
		if strings.HasPrefix(note, ingest.NewHeadingsNote) {
			fmt.Fprintf(l.term.Err, "%s: %s\n", name, note)
		}
	}
	for _, line := range report.Results(&receipt) {
		fmt.Fprintf(l.term.Err, "%s: %s\n", name, line)
	}
	for _, choice := range r.Fixed {
		fmt.Fprintf(l.term.Err, "%s: %s\n", name, choice)
	}
	if receipt.Readers != "" {
		fmt.Fprintf(l.term.Err, "%s: %s\n", name, receipt.Readers)
	}

	for _, problem := range report.Problems(receipt.Problems) {
		fmt.Fprintf(l.term.Err, "%s: rejected: %s\n", name, problem)
	}
	_, err := fmt.Fprintf(l.term.Out, "%s: %s\n", name, report.Summary(&receipt))
	return err
}

// rejectsFile concatenates the rejects of several files under one header.
type rejectsFile struct {
	out       io.Writer
	hasHeader bool
}

func (r *rejectsFile) add(copyTo func(io.Writer) error) error {
	w := &headerSkipper{out: r.out, skip: r.hasHeader}
	r.hasHeader = true
	return copyTo(w)
}

// headerSkipper drops the first line written to it if skip is set.
type headerSkipper struct {
	out  io.Writer
	skip bool
}

func (h *headerSkipper) Write(p []byte) (int, error) {
	rest := p
	if h.skip {
		at := bytes.IndexByte(p, '\n')
		if at < 0 {
			return len(p), nil
		}
		h.skip, rest = false, p[at+1:]
	}
	if _, err := h.out.Write(rest); err != nil {
		return 0, err
	}
	return len(p), nil
}
