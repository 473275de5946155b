package node_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

// failedChecksums downloads the extract x, and returns the files that differ from its SHA256SUMS.
func (s site) failedChecksums() (failed []string, sums string) {
	s.Helper()
	write, err := s.studies().Download(s.ctx, "g", "x")
	s.must(err)
	var out bytes.Buffer
	s.must(write(&out))
	archive, err := zip.NewReader(bytes.NewReader(out.Bytes()), int64(out.Len()))
	s.must(err)
	read := func(name string) []byte {
		content, err := fs.ReadFile(archive, name)
		s.must(err)
		return content
	}

	sums = string(read("SHA256SUMS"))
	for line := range strings.Lines(sums) {
		sum, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		if fmt.Sprintf("%x", sha256.Sum256(read(name))) != sum {
			failed = append(failed, name)
		}
	}
	return failed, sums
}

func TestChecksumsOfAnExtractFailOnceItLosesRows(t *testing.T) {
	s, _ := openSite(t, nil).withStudyOfTwoTables()
	dana := s.as("dana")
	_, err := s.studies().Keep(dana.ctx, "g", "x")
	s.must(err)
	failed, first := dana.failedChecksums()
	s.deliverMore()
	if _, again := dana.failedChecksums(); len(failed) > 0 || again != first || strings.Count(first, "\n") != 3 {
		t.Errorf("%q fail among\n%s\nwhich become\n%s", failed, first, again)
	}

	s.sql("INSERT INTO opt_outs VALUES ('H2', 'P3')")
	if failed, _ := dana.failedChecksums(); fmt.Sprint(failed) != "[labs.csv]" {
		t.Errorf("after an opt-out, %q fail", failed)
	}
}

func TestChecksumsOfAnExtractFailOnceItIsAltered(t *testing.T) {
	for _, change := range []string{
		"UPDATE study_g.extract_x_visits SET ward = 'Z'",
		"ALTER TABLE study_g.extract_x_visits RENAME COLUMN ward TO room",
	} {
		s, _ := openSite(t, nil).withStudyOfTwoTables()
		dana := s.as("dana")
		_, err := s.studies().Keep(dana.ctx, "g", "x")
		s.must(err)
		s.sql(change)
		if failed, _ := dana.failedChecksums(); fmt.Sprint(failed) != "[visits.csv]" {
			t.Errorf("after %s, %q fail", change, failed)
		}
	}
}
