package report

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/assaydb/assay/storage/plural"
)

// Into returns a copy of page with the result between the track's marker lines:
//
//	<!-- bench: own -->
//	<!-- end: own -->
//
// plot is the path of the plot relative to the page.
func (r *Result) Into(page []byte, plot string) ([]byte, error) {
	return Replace(page, "bench", r.Track, r.markdown(plot))
}

// Replace returns a copy of page with text between the lines "<!-- KIND: NAME -->" and "<!-- end: NAME -->".
func Replace(page []byte, kind, name, text string) ([]byte, error) {
	begin, end := "<!-- "+kind+": "+name+" -->\n", "<!-- end: "+name+" -->"
	from := bytes.Index(page, []byte(begin))
	if from < 0 {
		return nil, fmt.Errorf("the page has no line %q to insert the results after", strings.TrimSpace(begin))
	}
	from += len(begin)
	length := bytes.Index(page[from:], []byte(end))
	if length < 0 {
		return nil, fmt.Errorf("the page has no line %q after %q", end, strings.TrimSpace(begin))
	}
	out := append(bytes.Clone(page[:from]), "\n"+text+"\n"...)
	return append(out, page[from+length:]...), nil
}

// Markdown renders rows as a table. The first row is the header; all columns but the first are right-aligned.
func Markdown(rows [][]string) string {
	var b strings.Builder
	writeMarkdownTable(&b, rows)
	return b.String()
}

func (r *Result) markdown(plot string) string {
	var b strings.Builder
	m := r.Machine
	fmt.Fprintf(&b, "%s %d rows (%s of CSV), %s, %s of each engine in turn. %s, revision %s; %s, %d "+
		"cores, %s of memory; load average %.1f before and %.1f after.\n\n", r.About, r.Data.Rows,
		formatSize(r.Data.CSVBytes), plural.Count(r.Threads, "thread"), plural.Count(r.Runs, "hot run"),
		r.Started.Format("2006-01-02"), shortRevision(r.Revision), m.CPU, m.Cores, formatSize(m.MemoryBytes),
		m.LoadBefore, m.LoadAfter)
	fmt.Fprintf(&b, "![best hot run of every query](%s)\n\n", plot)
	writeMarkdownTable(&b, r.engineRows())
	if len(r.Queries) > 0 {
		b.WriteString("\n")
		writeMarkdownTable(&b, r.queryRows("query", r.Queries))
	}

	b.WriteString("\n")
	for _, line := range r.summaryLines() {
		fmt.Fprintf(&b, "- %s\n", strings.ReplaceAll(line, "\n", " "))
	}
	return b.String()
}

func shortRevision(revision string) string {
	hash, dirty, cut := strings.Cut(revision, "-")
	hash = hash[:min(len(hash), 12)]
	if cut {
		return hash + "-" + dirty
	}
	return hash
}

func writeMarkdownTable(b *strings.Builder, rows [][]string) {
	for i, row := range rows {
		fmt.Fprintf(b, "| %s |\n", strings.Join(row, " | "))
		if i == 0 {
			fmt.Fprintf(b, "|---|%s\n", strings.Repeat("---:|", len(row)-1))
		}
	}
}
