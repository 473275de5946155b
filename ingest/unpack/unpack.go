package unpack

import (
	"archive/zip"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Config configures Open.
type Config struct {
	Member, Sheet string // see docs/formats.md
	UsualSheet    string // the source's, which is read if the workbook has it
	Encoding      string // the Content-Encoding
	Limits        source.Limits
	TempDir       string

	// How the content will be read, which decides among sheets and hidden columns. See dialect.Config.
	Options    dialect.Options
	Table      *schema.Table
	Rename     map[string]*string
	TextLimits dialect.Limits
	Verbatim   bool
	List       *dialect.List

	UsualCharset string // see dialect.Usual

	Extracted *Extraction // set if the upload is the text of an earlier Body

	listing *Listing // set if the tables are only listed
}

// Body is the decoded content of an upload.
type Body struct {
	*source.Reader
	Member, Sheet string // what was read, if the upload is an archive or a workbook
	Warnings      []string
	Notes         []string
	Container     dialect.Container

	decimal, thousands string // of the sheet
	identity           []byte // see spreadsheet.Sheet.Identity
	otherSheets        string // a warning about those that were not read
	respelled          bool   // the numbers of all parts were given the decimal point
	isBundle           bool   // the lines are the Observations of FHIR Bundles
	closers            []func()
}

// Open decodes an upload. The caller must close the result.
func Open(ctx context.Context, upload io.Reader, cfg Config) (*Body, error) {
	r, err := source.Open(upload, cfg.Encoding, cfg.Limits)
	if err != nil {
		return nil, err
	}

	b := &Body{Reader: r, closers: []func(){r.Close}}
	if err := b.extract(ctx, &cfg); err != nil {
		b.Close()
		return nil, err
	}

	if cfg.Extracted != nil {
		b.restore(cfg.Extracted)
	}
	if cfg.Member != "" && b.Member == "" {
		b.Notes = append(b.Notes, "member= was ignored, because the file is not a ZIP archive")
	}
	if cfg.Sheet != "" && b.Sheet == "" {
		b.Notes = append(b.Notes, "sheet= was ignored, because the file is not a workbook")
	}
	return b, nil
}

func (b *Body) extract(ctx context.Context, cfg *Config) error {
	for b.IsZip() {
		if err := b.unzip(ctx, cfg); err != nil {
			return err
		}
	}
	if cfg.listing != nil || !b.IsBundle() || cfg.readsMembersOfBundles() {
		return nil
	}
	b.isBundle = true
	bundle := source.NewBundle(b.Reader)
	bundle.AtEnd = func(others int, hasNextPage bool) {
		if others > 0 {
			b.Notes = append(b.Notes, fmt.Sprintf("left out %s of the FHIR Bundle, as only Observations are read",
				plural.Count(others, "other resource")))
		}
		if hasNextPage {
			b.warn("%s", NextPageWarning)
		}
	}
	return b.descend(bundle)
}

// NextPageWarning says that an upload has only the first part of a search's results.
const NextPageWarning = "the FHIR Bundle links to a next page; send all pages in one file, one after the other"

// readsMembersOfBundles reports whether the table or its mapping takes each Bundle as one row.
func (c *Config) readsMembersOfBundles() bool {
	for from := range c.Rename {
		if strings.HasPrefix(strings.TrimPrefix(from, "$."), "entry") {
			return true
		}
	}
	return c.Table != nil && c.Table.Column("entry") >= 0
}

func (b *Body) unzip(ctx context.Context, cfg *Config) error {
	a := &archive{ctx: ctx, body: b.Reader, spool: b.newSpool(cfg.TempDir), budget: maxDirectoryBytes}
	if err := a.readDirectory(); err != nil {
		return err
	}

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
		return b.openWorkbook(ctx, a, cfg)
	case b.Member != "":
		return unsupported("a ZIP archive inside a ZIP archive", "send the inner archive")
	case cfg.listing != nil:
		return b.listMembers(ctx, a, cfg)
	}
	return b.openMembers(ctx, a, cfg)
}

// newSpool returns a temporary file that lasts as long as the body.
func (b *Body) newSpool(dir string) *tempfile.File {
	f := tempfile.New(dir)
	b.closers = append(b.closers, f.Close)
	return f
}

func unsupported(what, hint string) error {
	return errs.New(errs.MediaType, "not-csv", "the upload is %s, which cannot be loaded", what).WithHint("%s", hint)
}

func (b *Body) openMembers(ctx context.Context, a *archive, cfg *Config) error {
	members, skipped, err := chooseMembers(a.files, cfg.Member)
	if err != nil {
		return err
	}
	if len(skipped) > 0 {
		b.warn("the archive's other files were not read: %s", listMembers(skipped))
	}
	if len(members) == 1 {
		return b.readMember(a, members[0])
	}

	b.Member = cfg.Member
	return b.join(ctx, cfg, "member", memberNames(members), func(i int) (*Body, error) {
		part, same := &Body{Reader: b.Reader}, *cfg
		same.Options.Decimal = cmp.Or(b.decimal, cfg.Options.Decimal) // the first workbook decides
		err := part.readMember(a, members[i])
		if err == nil {
			err = part.extract(ctx, &same)
		}
		b.Sheet, b.isBundle = cmp.Or(b.Sheet, part.Sheet), b.isBundle || part.isBundle
		return part, err
	})
}

func (b *Body) readMember(a *archive, member *zip.File) error {
	b.Member = member.Name
	r, err := a.openFile(member)
	if err != nil {
		return err
	}
	b.closers = append(b.closers, func() { r.Close() })
	return b.descend(r)
}

func (b *Body) warn(format string, args ...any) {
	b.Warnings = append(b.Warnings, fmt.Sprintf(format, args...))
}

// Digest identifies the content, once it has been read.
func (b *Body) Digest() schema.Digest {
	if b.identity != nil {
		return schema.Digest(b.identity)
	}
	return b.Reader.Digest()
}

// input returns the configuration for reading a part.
func (b *Body) input(cfg *Config) (input dialect.Config, err error) {
	input = dialect.Config{
		Options: cfg.Options, Table: cfg.Table, Rename: cfg.Rename, Limits: cfg.TextLimits, Container: b.Container,
		List: cfg.List, Usual: dialect.Usual{Charset: cfg.UsualCharset},
	}
	input.Format, err = b.PickFormat(&input.Options)
	return input, err
}

// descend replaces the body with content that was extracted from it.
func (b *Body) descend(content io.Reader) error {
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
		o.Backslashes = ""
	case format == source.Zip || b.Container.Columns != nil:
		o.Format = ""
	}
	if b.isBundle {
		o.Format, o.Preset = string(source.JSONLines), dialect.PresetFHIR
	}
	if b.respelled {
		o.Decimal = "."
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
