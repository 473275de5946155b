package unpack

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// Config configures Open.
type Config struct {
	Member, Sheet string          // see docs/loading.md
	Options       dialect.Options // for the separators of numbers entered as text
	Encoding      string          // the Content-Encoding
	Limits        source.Limits
	TempDir       string
}

// Body is the decoded content of an upload.
type Body struct {
	*source.Reader
	Member, Sheet string // what was read, if the upload is an archive or a workbook
	Warnings      []string

	decimal, thousands string // of the sheet
	closers            []func()
}

// Open decodes an upload. The caller must close the result.
func Open(ctx context.Context, upload io.Reader, cfg Config) (*Body, error) {
	r, err := source.Open(upload, cfg.Encoding, cfg.Limits)
	if err != nil {
		return nil, err
	}

	b := &Body{Reader: r, closers: []func(){r.Close}}
	for b.IsZip() {
		if err := b.unzip(ctx, &cfg); err != nil {
			b.Close()
			return nil, err
		}
	}

	if cfg.Member != "" && b.Member == "" {
		b.Warnings = append(b.Warnings, "member= was ignored, because the file is not a ZIP archive")
	}
	if cfg.Sheet != "" && b.Sheet == "" {
		b.Warnings = append(b.Warnings, "sheet= was ignored, because the file is not a workbook")
	}
	return b, nil
}

func (b *Body) unzip(ctx context.Context, cfg *Config) error {
	a, err := openArchive(ctx, b.Reader, cfg.TempDir)
	if err != nil {
		return err
	}
	b.closers = append(b.closers, a.close)

	switch {
	case a.has("xl/workbook.bin"):
		return unsupported("a binary Excel workbook (.xlsb)", "save it as .xlsx or CSV")
	case a.has("mimetype") && a.has("content.xml"):
		return unsupported("an OpenDocument file (.ods)", "save it as .xlsx or CSV")
	case a.has("index/document.iwa"):
		return unsupported("an Apple Numbers document", "export it as .xlsx or CSV")
	case a.has("word/document.xml") || a.has("ppt/presentation.xml"):
		return unsupported("a Word or PowerPoint document", "copy the table into a workbook")
	case a.has("_rels/.rels"):
		return b.openSheet(a, cfg)
	case b.Member != "":
		return unsupported("a ZIP archive inside a ZIP archive", "send the inner archive")
	}
	return b.openMember(a, cfg.Member)
}

func unsupported(what, hint string) error {
	return errs.New(errs.MediaType, "not-csv", "the upload is %s, which cannot be loaded", what).WithHint("%s", hint)
}

func (b *Body) openMember(a *archive, pattern string) error {
	member, skipped, err := chooseMember(a.files, pattern)
	if err != nil {
		return err
	}
	if b.Member = member.Name; len(skipped) > 0 {
		b.Warnings = append(b.Warnings, "the archive's other files were not read: "+listMembers(skipped))
	}

	r, err := a.openFile(member)
	if err != nil {
		return err
	}
	return b.descend(r, func() { r.Close() })
}

func (b *Body) openSheet(a *archive, cfg *Config) error {
	declared, err := cfg.Options.Apply(dialect.Dialect{})
	if err != nil {
		return err
	}
	if declared.Thousands == "," {
		declared.Decimal = "."
	}

	sheet, err := spreadsheet.Read(a, spreadsheet.Options{
		Sheet: cfg.Sheet, Decimal: declared.Decimal, TempDir: cfg.TempDir, CheckSize: b.CheckSize,
	})
	if err != nil {
		return err
	}
	b.Sheet, b.Warnings = sheet.Name, append(b.Warnings, sheet.Warnings...)
	b.decimal, b.thousands = sheet.Decimal, cmp.Or(cfg.Options.Thousands, "none")
	return b.descend(sheet, sheet.Close)
}

// descend replaces the body with content that was extracted from it.
func (b *Body) descend(content io.Reader, release func()) error {
	b.closers = append(b.closers, release)
	inner, err := b.OpenNested(content)
	if err != nil {
		return err
	}
	b.Reader, b.closers = inner, append(b.closers, inner.Close)
	return nil
}

// PickFormat returns the format of the content, and overrides the options that the container determines. A sheet's
// separators are declared so that no other column or earlier delivery can turn the number 1.234 into 1234.
func (b *Body) PickFormat(o *dialect.Options) (source.Format, error) {
	isSheet := b.decimal != ""
	switch format := source.Format(strings.ToLower(o.Format)); {
	case format == source.XLSX && !isSheet, format == source.Zip && b.Member == "":
		return "", errs.New(errs.MediaType, "bad-format", "the upload is not %s, as format= declares", format).
			WithHint("omit format=")
	case isSheet:
		o.Format, o.Charset = string(source.CSV), string(source.UTF8)
		o.Delimiter, o.Quote, o.Escape = ",", `"`, `"`
		o.Decimal, o.Thousands = b.decimal, b.thousands
	case format == source.Zip:
		o.Format = ""
	}
	return dialect.PickFormat(b.Reader, o)
}

// Close frees the decoders and removes the temporary files. It does not close the upload.
func (b *Body) Close() {
	for _, release := range slices.Backward(b.closers) {
		release()
	}
	b.closers = nil
}
