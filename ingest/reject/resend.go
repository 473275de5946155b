package reject

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
)

// Resend writes the header and the rejected lines byte for byte in the sender's dialect, each with an error column.
// That column comes first, where it can be read no matter what is wrong with the line. Rejects of JSON Lines and
// Parquet are written as JSON objects.
func (r *Reader) Resend(to io.Writer, origin *Origin, wording Wording, include func(*Record) bool) error {
	d, header := origin.Dialect, origin.header()
	w := bufio.NewWriter(to)
	end := cmp.Or(map[string]string{"crlf": "\r\n", "cr": "\r"}[d.LineEnd], "\n")
	if header != "" {
		fmt.Fprint(w, dialect.ErrorColumn, d.Delimiter, header, end)
	}

	err := r.Each(func(rec *Record) error {
		if rec.Erased || !include(rec) {
			return nil
		}
		worded := *rec
		worded.Reason = wording.of(rec.Reason)
		_, err := fmt.Fprint(w, worded.labeled(origin.text(rec), d), end)
		return err
	})
	if err != nil {
		return err
	}
	return w.Flush()
}

// labeled puts the error column before the text of a record.
func (r *Record) labeled(text string, d *dialect.Dialect) string {
	if d.Format != "" {
		return r.asObject(text)
	}
	return d.QuoteField(r.errorCell()) + d.Delimiter + text
}

// asObject inserts the error as the first member of a rejected JSON line. A line that is not an object is wrapped in
// one as a string.
func (r *Record) asObject(raw string) string {
	text := strings.TrimSpace(raw)
	if !strings.HasPrefix(text, "{") {
		return `{` + jsonText(dialect.ErrorColumn) + `: ` + jsonText(r.errorCell()) + `, "line": ` + jsonText(raw) + `}`
	}
	rest := strings.TrimLeft(text[1:], " \t")
	if !strings.HasPrefix(rest, "}") {
		rest = ", " + rest
	}
	return `{` + jsonText(dialect.ErrorColumn) + `: ` + jsonText(r.errorCell()) + rest
}

func jsonText(s string) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(s); err != nil {
		panic("BUG: ingest: a text does not marshal: " + err.Error())
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// stewardsAdvice matches the end of a reason that tells how to alter the table, which a sender cannot do.
var stewardsAdvice = regexp.MustCompile(`(: add a VARCHAR column|; change the column's type).*`)

// errorCell returns the explanation that the sender sees next to the line.
func (r *Record) errorCell() string {
	where := "line"
	if r.RowGroup > 0 {
		where = "row"
	}
	reason := stewardsAdvice.ReplaceAllString(r.Reason, "; the table's steward can make room for it")
	text := fmt.Sprintf("%s %d: %s", where, r.Line, reason)
	if r.Column != "" {
		text = fmt.Sprintf("%s %d, column %s: %s", where, r.Line, r.Column, reason)
	}
	if kept := int64(len(r.Raw) + len(r.RawBase64)); r.RawBytes > kept {
		text += fmt.Sprintf("; only the first %d of its %d bytes were kept", kept, r.RawBytes)
	}
	return text
}

// errEnough ends the copying of lines.
var errEnough = errors.New("enough lines")

// WriteLines writes a file that was kept whole, or its first lines up to about limit bytes. Each line keeps its number,
// so an erased one is blank.
func (r *Reader) WriteLines(to io.Writer, limit int64) error {
	w, next := bufio.NewWriter(to), int64(1)
	err := r.Each(func(rec *Record) error {
		if limit < 0 {
			return errEnough
		}
		text := strings.Repeat("\n", int(max(rec.Line-next, 0))) + rec.Raw + string(rec.RawBase64) + "\n"
		next, limit = next+int64(strings.Count(text, "\n")), limit-int64(len(text))
		_, err := w.WriteString(text)
		return err
	})
	if err != nil && !errors.Is(err, errEnough) {
		return err
	}
	return w.Flush()
}
