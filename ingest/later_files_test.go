package ingest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/txn"
)

// columnFile returns a file with an ID and the given cells, which are separated by |.
func columnFile(cells string) string {
	var csv strings.Builder
	csv.WriteString("id;v\n")
	for i, cell := range strings.Split(cells, "|") {
		fmt.Fprintf(&csv, "P%d;%s\n", i, cell)
	}
	return csv.String()
}

// reported returns the stored cells of v as columnFile takes them, with its companions in brackets.
func (r *rig) reported() string {
	var cells []string
	for _, row := range r.rows("t") {
		cell := strings.ReplaceAll(row[1]+"["+strings.Join(row[2:], "")+"]", "NULL", "")
		cells = append(cells, strings.TrimSuffix(cell, "[]"))
	}
	return strings.Join(cells, "|")
}

func TestLaterFiles(t *testing.T) {
	for name, c := range map[string]struct{ first, then, options, want, told string }{
		"a new word":       {"70|80", "90|below range|Not detected", "", "70|80|90|[below range]|[Not detected]", "v__text"},
		"only results":     {"70|80", "neg|3+", "", "70|80|[neg]|[3+]", "v__text"},
		"only strange":     {"70|80|neg", "Smith|Jones", "", "70|80|[neg]", "nothing was loaded"},
		"only units":       {"70|80|neg", "7 mg|8 mg|9", "", "70|80|[neg]", "unit"},
		"short years":      {"2025-03-04|?", "05/03/25|06/03/25", "", "2025-03-04|[?]", "date_format"},
		"spelled limits":   {"= 8|<= 0.5", "Less than 2|=4", "", "8.0|0.5[<=]|2.0[<]|4.0", "v__comparator"},
		"exponents":        {"30|7", "3.5E+06|2e+05|9.0", "", "30|7|3500000|200000|9", ""},
		"small exponent":   {"0.5|7", "2.5E-4|1", "", "0.50000|7.00000|0.00025|1.00000", "widened"},
		"noise":            {"90000|0.5", "0.7000000000000001|0.25|1", "places=exact", "90000.00|0.50|0.25|1.00", "widened"},
		"rounded noise":    {"90000|0.5", "0.7000000000000001|0.25|1", "", "90000.00|0.50|0.70|0.25|1.00", "rounded"},
		"NaN":              {"3.5|NaN", "nan|4", "", "3.5|||4.0", "read as NULL"},
		"NaN among powers": {"1e-30|NaN", "NaN|4", "", "1e-30|||4", "read as NULL"},
		"times":            {"2025-03-01|2025-03-02", "2025-04-01 07:00|2025-04-02", "", "2025-03-01|2025-03-02", "retype"},
		"first numbers":    {"|", "8,5|11", "", "||8.5|11.0", "no values so far"},
		"first dates":      {"|", "17.03.2025|", "", "||2025-03-17|", "no values so far"},
		"first pending":    {"pending|?|", "8,5|pending|<1", "", "[pending]|[?]||8.5|[pending]|1.0[<]", "no values so far"},
		"pending status":   {"pending|?", "final|true", "", "[pending]|[?]|final|true", ""},
		"pending flags":    {"pending|?", "false|true", "", "[pending]|[?]|false|true", ""},
		"numbers as text":  {"a|b", "8.5|11", "", "a|b|8.5|11", "retype"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 0)
			r.mustSend("t", columnFile(c.first), "source=a&period=first&header=1")
			receipt, err := r.send("t", columnFile(c.then), "source=b&period=then&"+c.options)
			told := fmt.Sprint(err)
			if err == nil {
				told = fmt.Sprint(remarks(receipt))
			}
			if got := r.reported(); got != c.want || !strings.Contains(told, c.told) {
				t.Errorf("got %s, want %s and %q in: %s", got, c.want, c.told, told)
			}
		})
	}
}

// Only a steward's retype may take the words of earlier rows out of their column.
func TestNumbersAfterWords(t *testing.T) {
	f := hintFollower{rig: newRig(t, 0), file: columnFile("8,5|11|<1")}
	want := func(cells string) {
		t.Helper()
		if got := f.reported(); got != cells {
			t.Fatalf("got %s, want %s", got, cells)
		}
	}
	f.mustSend("t", columnFile("clotted|?"), "header=1")
	if again := f.mustSend("t", columnFile("clotted|?"), "header=1"); !again.Duplicate || again.Fixed != nil {
		t.Errorf("sent again: %+v", again)
	}

	must(f.loader.Revert(t.Context(), f.mustSend("t", columnFile("7|8"), "").DeliveryID, txn.Choices{}))
	want("clotted|?")

	f.submit()
	want("clotted|?|8,5|11|<1")
	wantMention(t, f.answer, "assay table retype t v")
	f.runCommands()
	want("[clotted]|[?]|8.5|11.0|1.0[<]")
}

func TestChosenTextStaysText(t *testing.T) {
	for _, choice := range []string{"types=text", "template=v:VARCHAR"} {
		r := newRig(t, 0)
		r.mustSend("t", columnFile("|"), "header=1&"+choice)
		r.mustSend("t", columnFile("250.00|250.0"), "")
		if got := r.reported(); got != "||250.00|250.0" {
			t.Errorf("%s: %s", choice, got)
		}
	}
}

// The numbers come after several chunks of words, which the first pass only sieves.
func TestLargeFileOfWordsThenNumbers(t *testing.T) {
	const words, pairs = 300_000, 20_000
	csv := "test;v\n" + strings.Repeat("urine;no growth\n", words) + strings.Repeat("Na;139,5\nWBC;7.200\n", pairs)
	for _, before := range []string{"", "test;v\nNa;140\n"} {
		r := newRig(t, 0)
		if before != "" {
			r.mustSend("t", before, "")
		}
		got := r.mustSend("t", csv, "thousands=.")
		if v := got.Columns[1]; got.Rejected != 0 || v.Nulls != words || v.Min != "139.5" || v.Max != "7200.0" {
			t.Errorf("after %q: %d rejected, %+v", before, got.Rejected, v)
		}
	}
}
