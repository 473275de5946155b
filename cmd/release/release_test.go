package main

import (
	"archive/tar"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSemverOf(t *testing.T) {
	for version, want := range map[string]string{
		"1.2.3":             "1.2.3",
		"v1.2.3-rc.1":       "1.2.3-rc.1",
		"v1.2":              "1.2.0",
		"1.2.3+site.4":      "1.2.3+site.4",
		"v1.2.3-4-g6e19433": "1.2.3-4-g6e19433",
		"6e194332-dirty":    "0.0.0-snapshot-6e194332-dirty",
		"01234567":          "0.0.0-snapshot-01234567",
		"2026.01.05":        "0.0.0-snapshot-2026-01-05",
		"":                  "",
		"../1":              "",
		"1 -X main.other=2": "",
	} {
		if got, err := semverOf(version); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", version, got, err, want)
		}
	}
}

func TestParsePlatforms(t *testing.T) {
	got, err := parsePlatforms("linux/arm64, darwin/arm64 linux/arm64")
	if want := []platform{{"darwin", "arm64"}, {"linux", "arm64"}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := parsePlatforms("linux"); err == nil {
		t.Error("a platform without an architecture is accepted")
	}
}

func TestArchivesIgnoreTheCheckout(t *testing.T) {
	at := time.Unix(1_700_000_000, 0).UTC()
	pack := func(mode os.FileMode) tree {
		files, dir := tree{}, t.TempDir()
		for name, text := range map[string]string{"a.sh": "#!/bin/sh\n", "b": "b", "c": "c", "d": "d"} {
			check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), mode))
			check(t, files.read(name, filepath.Join(dir, name)))
		}
		return files
	}

	a, b := pack(0o600), pack(0o755)
	if !bytes.Equal(a.tarGzip(at), b.tarGzip(at)) || !bytes.Equal(a.zip(at), b.zip(at)) {
		t.Error("the archives differ")
	}
	for r := tar.NewReader(bytes.NewReader(a.tar(at))); ; {
		h, err := r.Next()
		if err == io.EOF {
			break
		}
		check(t, err)
		if !h.ModTime.Equal(at) || (h.Mode == 0o755) != (h.Name == "a.sh") {
			t.Errorf("%+v", h)
		}
	}
}

// A new dependency without a licence fails here, and not on the day of a release.
func TestNoticesCoverEveryComponent(t *testing.T) {
	t.Chdir("../..")
	r := &release{goTool: "go", semver: "1.0.0"}
	all, err := r.components(platform{"linux", "amd64"})
	check(t, err)

	text, bill := string(notices(all)), string(r.billOfMaterials(nil, all))
	for _, want := range []string{"Mozilla Public License", "==== stdlib ", "==== preact ", ": NOTICE.txt", "/LICENSE"} {
		if !strings.Contains(text, want) {
			t.Errorf("the notices lack %q", want)
		}
	}
	for _, want := range []string{"pkg:golang/github.com/hashicorp/raft@v1.", "pkg:npm/%40codemirror/view@6."} {
		if !strings.Contains(bill, want) {
			t.Errorf("the bill of materials lacks %q", want)
		}
	}
	for _, unwanted := range []string{"nfpm", "pgregory.net/rapid", "esbuild"} {
		if strings.Contains(bill, unwanted) {
			t.Errorf("the bill of materials lists %s, which is not in the binary", unwanted)
		}
	}
}

func TestArchivesHoldTheManual(t *testing.T) {
	t.Chdir("../..")
	files, err := accompanyingFiles()
	for _, name := range []string{"LICENSE", "README.md", "docs/README.md", "docs/install.md", "bench/README.md"} {
		if err != nil || len(files[name].data) == 0 {
			t.Errorf("%s is missing: %v", name, err)
		}
	}
}
