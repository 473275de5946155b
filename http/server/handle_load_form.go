package server

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"unicode/utf8"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
)

// maxFormFiles limits the files in a form, and therefore the size of the response.
const maxFormFiles = 1000

// uploadForm streams a multipart form. A field applies to all later files until it is set again:
//
//	source=H1, period=2025-01, a.csv, period=2025-02, b.csv
//
// loads a.csv into H1/2025-01 and b.csv into H1/2025-02. A field after the last file could only be ignored, so it fails
// that file before the commit.
type uploadForm struct {
	parts   *multipart.Reader
	url     url.Values // URL parameters, which fields must not repeat
	fields  url.Values
	pending url.Values       // fields since the last file
	last    string           // the name of the last field, as it was sent
	digests []declaredDigest // of the next file
	next    *multipart.Part  // the next file, or nil
	files   int
	err     error // the form cannot be read any further
}

func newUploadForm(r *http.Request, body io.Reader, q *urlParams) (*uploadForm, error) {
	header := r.Header.Get("Content-Type")
	kind, params, err := mime.ParseMediaType(header)
	if err != nil || kind != "multipart/form-data" || params["boundary"] == "" {
		// If the form were loaded as a plain body, its boundaries and headers would become rows.
		return nil, errs.New(errs.MediaType, "bad-content-type", "Content-Type %q is not supported here", header).
			WithHint("send the file as the body, or as multipart/form-data with its boundary")
	}

	f := &uploadForm{parts: multipart.NewReader(body, params["boundary"]), url: q.values, fields: url.Values{}}
	if err := f.advance(); err != nil {
		return nil, err
	}
	if f.next == nil {
		return nil, errs.New(errs.Invalid, "no-file", "the form has no file")
	}
	return f, nil
}

// advance reads up to the next file.
func (f *uploadForm) advance() error {
	f.next, f.pending = nil, url.Values{}
	for {
		part, err := f.parts.NextPart()
		switch {
		case errors.Is(err, io.EOF):
			if f.files > 0 && len(f.pending) > 0 {
				return f.fail(errs.New(errs.Invalid, "late-field",
					"form field %q follows the last file, so that file was not loaded", f.last).
					WithHint("put each field before the files it applies to"))
			}
			return nil
		case errs.As(err) != nil: // the body could not be received
			return f.fail(err)
		case err != nil:
			return f.fail(errs.New(errs.Invalid, "bad-form", "the multipart form is truncated or malformed: %w", err))
		case part.FileName() != "":
			f.next = part
			f.digests, err = parseDigests(http.Header(part.Header))
			return f.fail(err)
		}

		if err := f.readField(part); err != nil {
			return f.fail(err)
		}
	}
}

func (f *uploadForm) fail(err error) error {
	f.err = err
	return err
}

func (f *uploadForm) readField(part *multipart.Part) error {
	name := part.FormName()
	if !slices.Contains(loadParams(), name) {
		return unknownParameter(name, loadParams())
	}
	if f.url.Has(name) || f.pending.Has(name) {
		return repeatedParameter(name)
	}

	text, err := io.ReadAll(&limitedReader{r: part, left: maxFieldBytes, limit: maxFieldBytes})
	if err != nil {
		return err
	}
	if !utf8.Valid(text) {
		return errNotUTF8(fmt.Sprintf("form field %q", name))
	}
	f.pending.Set(name, string(text))
	f.last = name
	if name == rehearseParam && f.url.Has(dryRunParam) {
		return repeatedParameter(name)
	}
	return normalizeDryRun(f.pending)
}

// nextFile returns the next file and its parameters.
func (f *uploadForm) nextFile() (*formFile, *urlParams) {
	maps.Copy(f.fields, f.pending)
	values := url.Values{}
	maps.Copy(values, f.url)
	maps.Copy(values, f.fields)
	f.files++
	return &formFile{Part: f.next, content: digestReader{f.next, f.digests}, form: f}, &urlParams{values: values}
}

// formFile is one file of a form. It reports EOF only after the fields that follow it have been validated.
type formFile struct {
	*multipart.Part
	content io.Reader
	form    *uploadForm
	ended   bool
	err     error
}

func (f *formFile) Read(p []byte) (int, error) {
	if f.err != nil {
		return 0, f.err
	}

	n, err := f.content.Read(p)
	switch {
	case errors.Is(err, io.EOF):
		err = f.finish()
	case errors.Is(err, io.ErrUnexpectedEOF):
		err = errs.New(errs.Invalid, "bad-form", "the multipart form is truncated: %w", err)
	}
	f.err = err
	return n, err
}

// finish advances the form to the next file. It is idempotent.
func (f *formFile) finish() error {
	if f.ended {
		return io.EOF
	}
	f.ended = true
	if err := f.form.advance(); err != nil {
		return err
	}
	return io.EOF
}

// loadForm loads each file of a form as a separate delivery; one failure does not stop the rest. A form with a single
// file gets the same response as a plain upload.
func (h loadHandlers) loadForm(w http.ResponseWriter, r *http.Request, body io.Reader, q *urlParams) error {
	form, err := newUploadForm(r, body, q)
	if err != nil {
		return err
	}

	var out api.FormResult
	var first error
	slots, periods := map[string]string{}, map[[2]string]string{}
	for form.next != nil && form.err == nil {
		if form.files == maxFormFiles {
			first = errs.New(errs.Limit, "too-many-files", "the form has more than %d files; the rest were not loaded",
				maxFormFiles)
			break
		}
		file, fileParams := form.nextFile()
		name := file.FileName()
		if splits(fileParams) {
			first = cmp.Or(first, h.loadSplitPart(r, file, fileParams, &out, periods))
			continue
		}
		receipt, err := h.loadPart(r, file, fileParams, slots)
		switch {
		case err != nil && form.files == 1 && (form.next == nil || form.err != nil):
			return err
		case err == nil && form.files == 1 && form.next == nil:
			return writeReceipt(w, r, receipt)
		}

		if err != nil && first == nil {
			first = fmt.Errorf("%s: %w", name, err)
		}

		addFileResult(&out, name, receipt, err)
	}
	return writeForm(w, r, &out, first)
}

// writeForm responds with the outcome of several files, under the status of the first failure if there is one.
func writeForm(w http.ResponseWriter, r *http.Request, out *api.FormResult, first error) error {
	if first != nil {
		return &problem.FormError{First: first, Result: out}
	}

	status := http.StatusOK
	for _, f := range out.Files { // 202 outranks 201, so that a sender who reads only the status learns of a hold
		status = max(status, f.Status)
	}
	if report.Wanted(r) {
		return report.Write(w, status, report.Form(out))
	}
	return writeJSON(w, status, out)
}

// loadPart loads one file and advances to the next, even if the load fails.
func (h loadHandlers) loadPart(
	r *http.Request, file *formFile, q *urlParams, slots map[string]string,
) (receipt *ingest.Receipt, err error) {
	defer func() {
		if e := file.finish(); e != io.EOF && err == nil {
			receipt, err = nil, e
		}
	}()

	if err := applyPattern(q, file.FileName()); err != nil {
		return nil, err
	}

	q.values.Del("pattern")
	slot := fmt.Sprintf("%q %q", q.text("source"), calendar.Canonical(q.text("period")))
	replaces := q.text("mode") != "append" && q.text("amends") == "" && slot != `"" ""`
	replaces = replaces || q.text("mode") == "replace" // a reference table needs no slot
	if other, taken := slots[slot]; taken && replaces {
		return nil, errs.New(errs.Invalid, "same-slot", "%s and %s cannot replace one another in the slot %s",
			other, file.FileName(), slot).
			WithHint("set source and period before each file, use pattern, or load with mode=append")
	}
	slots[slot] = file.FileName()
	return h.loadFile(r, q, file, file.FileName(), file.Header.Get("Content-Type"))
}

// addFileResult records the outcome of one file.
func addFileResult(form *api.FormResult, name string, r *ingest.Receipt, err error) {
	if err != nil {
		p := problem.From(err)
		form.Files = append(form.Files, api.FileResult{Name: name, Status: p.Status, Problem: &p})
		form.Failed++
		return
	}

	file := api.FileResult{Name: name, Status: receiptStatus(r), Receipt: api.MustMarshal(r)}
	form.Files = append(form.Files, file)
	switch {
	case r.State == receipt.StateHeld:
		form.Held++
	case r.Duplicate:
		form.Duplicates++
	default:
		form.Loaded++
	}
}
