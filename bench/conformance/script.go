package conformance

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Script is one parsed file.
type Script struct {
	Path   string
	Blocks []*Block
}

// Block is one paragraph of a script.
type Block struct {
	Kind     string // "table", "dataset", "query", "error", "statement", "oracle" or "" for comments
	Line     int
	Oracle   string // the oracle for this block
	Args     []string
	SQL      string
	Variants map[string]string // engine -> its own SQL
	Params   map[string]any    // values of :NAME
	Table    Table
	Answer   []string
	Filled   bool // the file has an expected result
	text     []string
}

// Table is the fixture of a table block.
type Table struct {
	Name    string
	Columns []string // "name TYPE"
	Rows    []string // CSV lines
}

// Sorted reports whether the order of the rows does not matter.
func (b *Block) Sorted() bool { return slices.Contains(b.Args, "rowsort") }

// ReadScript parses a file.
func ReadScript(path string) (*Script, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}

	s := &Script{Path: path}
	oracle := ""
	lines := strings.Split(strings.TrimRight(string(raw), "\n"), "\n")
	for start := 0; start < len(lines); {
		end := start
		for end < len(lines) && lines[end] != "" {
			end++
		}

		if end > start {
			b, err := parseBlock(lines[start:end], start+1)
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w", path, start+1, err)
			}
			if b.Kind == "oracle" {
				oracle = b.Args[0]
			}

			b.Oracle = oracle
			s.Blocks = append(s.Blocks, b)
			if b.Kind == "dataset" {
				if err := s.dataset(b); err != nil {
					return nil, fmt.Errorf("%s:%d: %w", path, start+1, err)
				}
			}
		}
		start = end + 1
	}
	return s, nil
}

// dataset appends the data set's tables after block b.
func (s *Script) dataset(b *Block) error {
	tables, err := dataset(strings.Join(b.Args, " "))
	for _, t := range tables {
		s.Blocks = append(s.Blocks, &Block{Kind: "table", Line: b.Line, Table: t})
	}
	return err
}

func parseBlock(lines []string, at int) (*Block, error) {
	b := &Block{Line: at, text: lines, Variants: map[string]string{}}
	body := lines
	for len(body) > 0 && strings.HasPrefix(body[0], "#") {
		body = body[1:]
	}

	if len(body) == 0 {
		return b, nil
	}

	words := strings.Fields(body[0])
	b.Kind, b.Args = words[0], words[1:]
	head, tail, cut := split(body[1:])
	switch b.Kind {
	case "dataset":
	case "oracle":
		if len(b.Args) == 0 {
			return nil, fmt.Errorf("oracle needs a name")
		}
	case "table":
		if len(b.Args) != 1 {
			return nil, fmt.Errorf("table needs a name")
		}
		b.Table = Table{Name: b.Args[0], Columns: head, Rows: tail}
	case "query", "error", "statement":
		if err := b.statement(head); err != nil {
			return nil, err
		}
		b.Answer, b.Filled = tail, cut
	default:
		return nil, fmt.Errorf("no such block %q", b.Kind)
	}
	return b, nil
}

// statement separates parameters and engine-specific variants from the statement.
func (b *Block) statement(lines []string) error {
	var sql []string
	for _, l := range lines {
		if rest, ok := strings.CutPrefix(l, "param "); ok {
			if err := b.param(rest); err != nil {
				return err
			}
			continue
		}
		engine, own, ok := strings.Cut(l, ": ")
		if ok && (engine == "mariadb" || engine == "duckdb") {
			b.Variants[engine] = own
			continue
		}
		sql = append(sql, l)
	}
	b.SQL = strings.Join(sql, "\n")
	return nil
}

// param reads "NAME TYPE VALUE".
func (b *Block) param(line string) error {
	name, rest, _ := strings.Cut(line, " ")
	typ, text, _ := strings.Cut(rest, " ")
	var v any
	var err error
	switch typ {
	case "null":
	case "text":
		v = text
	case "int":
		v, err = strconv.ParseInt(text, 10, 64)
	case "uint":
		v, err = strconv.ParseUint(text, 10, 64)
	case "double":
		v, err = strconv.ParseFloat(text, 64)
	case "bool":
		v, err = strconv.ParseBool(text)
	case "number":
		v = json.Number(text)
	case "time":
		v, err = time.Parse(time.RFC3339, text)
	default:
		err = fmt.Errorf("no parameter type %q", typ)
	}

	if b.Params == nil {
		b.Params = map[string]any{}
	}
	b.Params[name] = v
	return err
}

// For returns the engine's variant of the statement.
func (b *Block) For(engine string) string {
	if own, ok := b.Variants[engine]; ok {
		return own
	}
	return b.SQL
}

func split(lines []string) (head, tail []string, cut bool) {
	i := slices.Index(lines, "----")
	if i < 0 {
		return lines, nil, false
	}
	return lines[:i], lines[i+1:], true
}

// Fill sets the block's expected result.
func (b *Block) Fill(rows []string) {
	head := b.text
	if i := slices.Index(head, "----"); i >= 0 {
		head = head[:i]
	}
	b.text = append(append(slices.Clone(head), "----"), rows...)
	b.Answer, b.Filled = rows, true
}

// Write saves the script, including filled-in results.
func (s *Script) Write() error {
	var paragraphs []string
	for _, b := range s.Blocks {
		if b.text != nil {
			paragraphs = append(paragraphs, strings.Join(b.text, "\n"))
		}
	}
	return os.WriteFile(s.Path, []byte(strings.Join(paragraphs, "\n\n")+"\n"), 0o644)
}
