package unpack_test

import (
	"archive/zip"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/storage/errs"
)

// zipOf takes pairs of name and content.
func zipOf(t *testing.T, pairs ...string) string {
	var out strings.Builder
	z := zip.NewWriter(&out)
	for i := 0; i < len(pairs); i += 2 {
		header := &zip.FileHeader{Name: pairs[i], Method: zip.Deflate}
		if header.Name == "encrypted" {
			header.Flags = 1
		}
		w, err := z.CreateHeader(header)
		if err == nil {
			_, err = io.WriteString(w, pairs[i+1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func content(t *testing.T, upload string, cfg unpack.Config) (string, error) {
	body, err := unpack.Open(t.Context(), strings.NewReader(upload), cfg)
	if err != nil {
		return "", err
	}
	defer body.Close()
	text, err := io.ReadAll(body)
	return string(text) + strings.Join(body.Warnings, ""), err
}

func TestArchives(t *testing.T) {
	two := zipOf(t, `q1\Ja`+"\u0308nner.csv", "first", "q1/M\x84rz.CSV", "third")
	for _, c := range []struct{ upload, member, want string }{
		{zipOf(t, "d/", "", "__MACOSX/d/._a.csv", "x", "d/.DS_Store", "x", "d/~$a.xlsx", "x", "d/a.csv", "rows"), "", "rows"},
		{zipOf(t, "README.txt", "x", "a.txt", "rows; "), "", `rows; the archive's other files were not read: "README.txt"`},
		{two, "", `has 2: "q1/Jänner.csv", "q1/März.CSV"`},
		{two, "*.csv", "its header differs"},
		{two, "Jänner.csv", "first"},
		{two, "q1/mä*.csv", "third"},
		{two, "May.csv", "no matching data file"},
		{two[:len(two)-30], "", "truncated"},
		{zipOf(t), "", "no files"},
		{zipOf(t, "a.zip", two), "", "inside a ZIP"},
		{zipOf(t, "encrypted", "x"), "", "password"},
		{zipOf(t, "mimetype", "x", "content.xml", "x"), "", "(.ods)"},
		{zipOf(t, "a.xls", "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"), "", "save it as .xlsx"},
		{zipOf(t, "a.csv", strings.Repeat("0", 20_000)), "", "max-decoded"},
	} {
		cfg := unpack.Config{Member: c.member, TempDir: t.TempDir(), Limits: source.Limits{MaxBytes: 10_000}}
		got, err := content(t, c.upload, cfg)
		if err != nil && !strings.Contains(err.Error(), c.want) || err == nil && got != c.want {
			t.Errorf("got %q, %v; want %q", got, err, c.want)
		}
		if left, _ := os.ReadDir(cfg.TempDir); len(left) > 0 {
			t.Errorf("%s: the spool was not removed", c.want)
		}
	}
}

func TestDamageNeverChangesContent(t *testing.T) {
	want := strings.Repeat("P1,K,4.2\n", 50)
	whole, cfg := zipOf(t, "a.csv", want), unpack.Config{TempDir: t.TempDir()}
	for i := len("PK34"); i < len(whole); i++ {
		damaged := []byte(whole)
		damaged[i] ^= 4
		if got, err := content(t, string(damaged), cfg); errs.As(err) == nil && got != want {
			t.Errorf("byte %d: %q, %v", i, got, err)
		}
	}
}
