package unpack

import (
	"archive/zip"
	"compress/bzip2"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/klauspost/compress/flate"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/errs"
)

const (
	maxDirectoryBytes = 2 << 20 // about 20,000 members; archive/zip holds them all in memory
	encryptedFlag     = 1
	bzip2Method       = 12
)

// archive is a spooled ZIP file.
type archive struct {
	ctx      context.Context
	body     *source.Reader
	spool    *tempfile.File
	budget   int64 // bytes that ReadAt may still read
	expanded int64 // bytes decompressed from all members
	files    []*zip.File
	byName   map[string]*zip.File // in lower case
}

// readDirectory spools the body, and lists its files.
func (a *archive) readDirectory() error {
	size, err := io.Copy(a.spool, a.body)
	if err != nil {
		return err
	}

	z, err := zip.NewReader(a, size)
	switch {
	case a.budget < 0:
		return errs.New(errs.TooLarge, "too-many-members", "the ZIP archive's list of files is larger than %d bytes",
			maxDirectoryBytes).WithHint("send an archive with fewer files")
	case err != nil:
		return unsupported("a truncated or damaged ZIP archive or workbook", "send the complete file, in binary mode")
	}
	z.RegisterDecompressor(zip.Deflate, flate.NewReader)
	z.RegisterDecompressor(bzip2Method, func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(r)) })

	a.files, a.budget = z.File, math.MaxInt64
	a.byName = map[string]*zip.File{}
	for _, f := range a.files {
		f.Name = normalizeName(f.Name)
		a.byName[strings.ToLower(f.Name)] = f
	}
	return nil
}

// normalizeName undoes the habits of Windows (code page 437, backslashes) and macOS (decomposed accents).
func normalizeName(name string) string {
	if !utf8.ValidString(name) {
		name, _ = charmap.CodePage437.NewDecoder().String(name) // every byte is assigned
	}
	return norm.NFC.String(strings.ReplaceAll(name, `\`, "/"))
}

// ReadAt implements io.ReaderAt.
func (a *archive) ReadAt(p []byte, offset int64) (int, error) {
	if a.budget -= int64(len(p)); a.budget < 0 {
		return 0, io.ErrShortBuffer
	}
	return a.spool.ReadAt(p, offset)
}

func (a *archive) has(name string) bool { return a.byName[name] != nil }

// Open implements spreadsheet.Archive.
func (a *archive) Open(name string) (io.ReadCloser, error) {
	f := a.byName[strings.ToLower(name)]
	if f == nil {
		return nil, errs.New(errs.Invalid, "bad-workbook", "the workbook is damaged: its part %.100q is missing", name)
	}
	return a.openFile(f)
}

func (a *archive) openFile(f *zip.File) (io.ReadCloser, error) {
	if f.Flags&encryptedFlag != 0 {
		return nil, unsupported("a password-protected ZIP archive", "unpack it and send the file inside")
	}
	if err := a.body.CheckSize(int64(min(f.UncompressedSize64, math.MaxInt64))); err != nil {
		return nil, err
	}

	r, err := f.Open()
	switch {
	case errors.Is(err, zip.ErrAlgorithm):
		return nil, unsupported(fmt.Sprintf("a ZIP archive with compression method %d", f.Method),
			"compress it with plain Deflate or gzip, not Deflate64 or LZMA")
	case err != nil:
		return nil, damagedMember(f.Name, err)
	}
	return &memberReader{r, a, f.Name}, nil
}

func damagedMember(name string, cause error) error {
	return errs.New(errs.Invalid, "damaged", "%.100q in the archive is damaged: %s", name, cause.Error()).
		WithHint("send the file again")
}

// memberReader adds cancellation, the size limits and error codes to a member.
type memberReader struct {
	io.ReadCloser
	archive *archive
	name    string
}

func (m *memberReader) Read(p []byte) (int, error) {
	a := m.archive
	if err := a.ctx.Err(); err != nil {
		return 0, err
	}
	if err := a.body.CheckSize(a.expanded); err != nil {
		return 0, err
	}

	n, err := m.ReadCloser.Read(p)
	if a.expanded += int64(n); err != nil && !errors.Is(err, io.EOF) {
		err = damagedMember(m.name, err)
	}
	return n, err
}
