package main

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/sqlparse/script"
	"github.com/peterh/liner"
)

func keywords() []string {
	return []string{
		"SELECT", "FROM", "WHERE", "GROUP BY", "ORDER BY", "HAVING", "LIMIT", "OFFSET", "DISTINCT", "COUNT(*)",
		"COUNT(DISTINCT",
		"BETWEEN", "IN (", "LIKE", "REGEXP", "IS NULL", "IS NOT NULL", "CASE WHEN", "INTERVAL", "EXPLAIN",
		"EXPLAIN ANALYZE", "SHOW TABLES", "DESCRIBE", "CREATE TABLE", "ALTER TABLE", "DROP TABLE",
	}
}

// prompt runs the interactive shell. Ctrl-C discards the current line or cancels the running statement.
func (sc sqlCmd) prompt(ctx context.Context, c *client.Client, st client.Statement) error {
	line := liner.NewLiner()
	defer line.Close()
	line.SetCtrlCAborts(true)
	line.SetMultiLineMode(true)
	line.SetCompleter(completer(append(schemaNames(ctx, c), functionNames(ctx, c)...)))
	history := historyFile()
	if f, err := os.Open(history); err == nil {
		line.ReadHistory(f) //nolint:errcheck // history is best effort
		f.Close()
	}

	fmt.Fprintln(sc.term.Err, "End statements with a semicolon. Type \\q to quit.")
	for {
		text, err := readStatement(line, func(text string) string { return dialectOf(ctx, c, &st, text) })
		switch {
		case errors.Is(err, liner.ErrPromptAborted):
			continue
		case errors.Is(err, io.EOF):
			saveHistory(line, history)
			return nil
		case err != nil:
			return fmt.Errorf("read the prompt: %w", err)
		}
		line.AppendHistory(strings.Join(strings.Fields(sqlparse.Redact(text)), " "))
		sc.runInput(c, &st, text)
	}
}

// readStatement reads lines until a statement is complete.
func readStatement(line *liner.State, dialect func(text string) string) (string, error) {
	text := ""
	for {
		prompt := "assay> "
		if text != "" {
			prompt = "    -> "
		}

		more, err := line.Prompt(prompt)
		if err != nil {
			return "", err
		}

		switch strings.TrimSpace(more) {
		case `\q`, "quit", "exit":
			return "", io.EOF
		}

		if text += more + "\n"; script.IsComplete(text, dialect(text)) {
			return text, nil
		}
		if strings.TrimSpace(text) == "" {
			text = ""
		}
	}
}

// runInput runs the statements of one input. Ctrl-C cancels the current one and skips the rest.
func (sc sqlCmd) runInput(c *client.Client, st *client.Statement, text string) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	for _, s := range script.Split(text, dialectOf(ctx, c, st, text)) {
		st.SQL = s
		if err := sc.runStatement(ctx, c, st); err != nil {
			if ctx.Err() != nil {
				err = errors.New("canceled")
			}
			fmt.Fprintln(sc.term.Err, "error:", err)
			return
		}
	}
}

// schemaNames returns table and column names for completion, or nil on error.
func schemaNames(ctx context.Context, c *client.Client) (out []string) {
	tables, err := client.List[api.Table](ctx, c, "/v1/tables")
	if err != nil {
		return nil
	}

	for _, t := range tables {
		out = append(out, t.Name)
		for _, col := range t.Columns {
			out = append(out, col.Name)
		}
	}
	return out
}

// functionNames returns "NAME(" for each SQL function, or nil on error.
func functionNames(ctx context.Context, c *client.Client) (out []string) {
	var table bytes.Buffer
	if _, err := c.Run(ctx, client.Statement{SQL: "SHOW FUNCTION STATUS", Format: "csv"}, &table); err != nil {
		return nil
	}

	rows, err := csv.NewReader(&table).ReadAll()
	if err != nil || len(rows) == 0 {
		return nil
	}

	for _, r := range rows[1:] {
		if name, signature := r[0], r[2]; strings.Contains(signature, name+"(") {
			out = append(out, name+"(")
		}
	}
	return out
}

// completer completes the last word with keywords and names.
func completer(names []string) liner.Completer {
	return func(line string) (out []string) {
		at := strings.LastIndexAny(line, " (,\t") + 1
		word := line[at:]
		if word == "" {
			return nil
		}

		for _, w := range append(names, keywords()...) {
			if len(w) >= len(word) && strings.EqualFold(w[:len(word)], word) {
				out = append(out, line[:at]+w)
			}
		}
		return out
	}
}

func historyFile() string {
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "assay", "history")
}

func saveHistory(line *liner.State, name string) {
	if name == "" || os.MkdirAll(filepath.Dir(name), 0o700) != nil {
		return
	}
	// Statements may contain patient data, so the file is private.
	f, err := os.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return
	}
	defer f.Close()
	line.WriteHistory(f) //nolint:errcheck // history is best effort
}
