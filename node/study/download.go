package study

import (
	"archive/zip"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/raft/access"
)

// writePart writes a table as CSV. Its rows are sorted, so the same rows give the same checksum.
// It completes the part with what the file has now.
func (s Studies) writePart(ctx context.Context, w io.Writer, part *Part) error {
	res, err := s.queryPart(ctx, part, " ORDER BY ALL")
	if err != nil {
		return err
	}
	defer res.Close()

	now, sum := contentOf(res), sha256.New()
	_, err = encode.WriteAll(ctx, io.MultiWriter(w, sum), res, encode.CSV, encode.Options{Defuse: true})
	part.RowsNow, part.SHA256Now = &now.rows, hex.EncodeToString(sum.Sum(nil))
	if now.hash() == part.Hash {
		part.SHA256 = part.SHA256Now
	}
	return err
}

// Download returns a function that writes an extract as a ZIP archive. If that fails, the archive lacks its end.
func (s Studies) Download(ctx context.Context, study, name string) (func(io.Writer) error, error) {
	o, _, err := s.asMember(ctx, study)
	if err != nil {
		return nil, err
	}
	e, err := o.extract(name)
	err = cmp.Or(err, o.checkOpen(e))

	// The rows are read as the member, whose budget and audit entry they are, and who may lose the right meanwhile.
	member := o.Rights.Principal()
	member.ActiveRoles = []string{o.database()}
	return func(w io.Writer) error {
		return s.writeArchive(access.WithPrincipal(ctx, member), zip.NewWriter(w), e)
	}, err
}

func (s Studies) writeArchive(ctx context.Context, archive *zip.Writer, e Extract) error {
	create := func(name string) (io.Writer, error) {
		return archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: e.KeptAt})
	}
	var sums []byte
	for i := range e.Parts {
		part := &e.Parts[i]
		w, err := create(part.File)
		if err != nil {
			return err
		}
		if err := s.writePart(ctx, w, part); err != nil {
			return err
		}
		// The checksum of a part that has changed must fail, also if the one that it had is unknown.
		sums = fmt.Appendf(sums, "%s  %s\n", cmp.Or(part.SHA256, strings.Repeat("0", 2*sha256.Size)), part.File)
	}

	e.describeChange()
	indented := func(v any) string {
		text, _ := json.MarshalIndent(v, "", "  ") // it has been stored
		return string(text) + "\n"
	}
	described := indented(e.Dictionary)
	e.Dictionary = nil
	for _, file := range [][2]string{
		{"extract.json", indented(e)},
		{"dictionary.json", described},
		{"SHA256SUMS", string(sums)},
		{"CHANGED.txt", e.Changed},
	} {
		if file[1] == "" {
			continue
		}
		w, err := create(file[0])
		if err == nil {
			_, err = io.WriteString(w, file[1])
		}
		if err != nil {
			return err
		}
	}
	return archive.Close()
}
