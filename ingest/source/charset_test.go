package source_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/assaydb/assay/ingest/source"
)

func TestCodePagesAreDecodedAndProposed(t *testing.T) {
	for _, c := range []struct{ name, raw, want string }{
		{"CP1250", "P\xb3ytki;Wap\xf1;S\xf3d", "Płytki;Wapń;Sód"},
		{"win-1251", "\xca\xe0\xeb\xe8\xe9;\xcd\xe0\xf2\xf0\xe8\xe9", "Калий;Натрий"},
		{"IBM850", "H\x84moglobin;Gr\x94\xe1e", "Hämoglobin;Größe"},
		{"Mac Roman", "H\x8amoglobin;M\x9fller", "Hämoglobin;Müller"},
		{"Shift_JIS", "\x8c\x8c\x93\x9c;\x8c\x9f\x8d\xb8", "血糖;検査"},
	} {
		charset, err := source.ParseCharset(c.name)
		if err != nil {
			t.Fatal(err)
		}
		text, err := source.NewText(iotest.OneByteReader(strings.NewReader(c.raw)), charset)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(text); err != nil || string(got) != c.want {
			t.Errorf("%s: %q, %v", c.name, got, err)
		}
		if err := source.CheckCodePage([]byte(c.raw)); !strings.Contains(fmt.Sprint(err), "encoding="+string(charset)) {
			t.Errorf("%s, undeclared: %v", c.name, err)
		}
	}
}

func TestWesternTextIsNotRefused(t *testing.T) {
	for _, word := range []string{
		"Gr\xf6\xdfe", "\xb5mol/l", "10\xb3/\xb5l", "37\xb0C", "l\x92h\xf4pital", "cr\xe9\xe9e", "a\xe7\xe3o", "\x84gut\x93",
		"M\xaa", "kg/m\xb2", "M\xdcLLER", "\x8aimon", "c\x9cur", "T\xe4t\xe4", "mm\xb3",
	} {
		text := []byte("Z\xfcrich;" + word)
		if err := source.CheckCodePage(text); err != nil || !source.LooksWindows1252(text) {
			t.Errorf("%q: %v", word, err)
		}
	}
}

func TestAmbiguityIsDescribed(t *testing.T) {
	if got := source.DescribeAmbiguity([]byte("name\nKov\xe1\xf8")); got != "'ø' in line 2 would be 'ř' in windows-1250" {
		t.Error(got)
	}
}
