package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/spf13/cobra"
)

// jobFlags are the flags shared by commands that start a job.
type jobFlags struct {
	wait   bool
	format string
}

func (j *jobFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&j.wait, "wait", false, "wait for the job to end and print its result")
	cli.FormatFlag(cmd, &j.format)
}

// startJob starts a job and prints its ID or, with --wait, its result.
func startJob(ctx context.Context, term cli.Terminal, c *client.Client, f *jobFlags, path string) error {
	_, err := runJob(ctx, term, c, f, path)
	return err
}

// runJob is like startJob but also returns the result, which is nil without --wait.
func runJob(
	ctx context.Context, term cli.Terminal, c *client.Client, f *jobFlags, path string,
) (json.RawMessage, error) {
	var j client.Job
	if err := c.Call(ctx, http.MethodPost, path, nil, &j); err != nil {
		return nil, err
	}
	if !f.wait {
		if f.format == "json" {
			return nil, term.PrintJSON(j)
		}

		_, err := fmt.Fprintf(term.Out, "job %s started; follow it with: assay job watch %[1]s\n", j.ID)
		return nil, err
	}

	return printResult(ctx, term, c, j.ID)
}

// awaitJob shows a job's progress, and decodes its result.
func awaitJob(
	ctx context.Context, term cli.Terminal, c *client.Client, id string, result any,
) (json.RawMessage, error) {
	end, err := c.Follow(ctx, id, cli.ShowProgress(term, cli.ProgressEvery))
	if err != nil {
		return nil, err
	}
	if end.Error != nil {
		return nil, end.Error
	}

	if err := json.Unmarshal(end.Result, result); err != nil {
		return nil, fmt.Errorf("read the job's result: %w", err)
	}
	return end.Result, nil
}

func printResult(ctx context.Context, term cli.Terminal, c *client.Client, id string) (json.RawMessage, error) {
	var result any
	raw, err := awaitJob(ctx, term, c, id, &result)
	if err != nil {
		return nil, err
	}
	return raw, term.PrintJSON(result)
}

// announceJob starts a job that the command will wait for, and returns its ID.
func announceJob(ctx context.Context, term cli.Terminal, c *client.Client, path string, body any) (string, error) {
	var j client.Job
	if err := c.Call(ctx, http.MethodPost, path, body, &j); err != nil {
		return "", err
	}
	fmt.Fprintf(term.Err, "job %s started; it goes on if you stop waiting\n", j.ID)
	return j.ID, nil
}
