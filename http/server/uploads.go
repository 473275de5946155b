package server

import (
	"crypto/sha1" //nolint:gosec // tus names it; it guards against damage, not against people
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"hash"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/upload"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The protocol is tus 1.0.0 (https://tus.io/protocols/resumable-upload): core, creation, creation-with-upload, checksum, termination
// and expiration.
const (
	tusVersion    = "1.0.0"
	tusExtensions = "creation,creation-with-upload,checksum,termination,expiration"
	tusChecksums  = "sha1,sha256,sha512"
	offsetMedia   = "application/offset+octet-stream"

	statusChecksumMismatch = 460 // defined by tus
)

// withTus adds the tus response headers and checks the protocol version. Unless strict is set, the version may be omitted, for clients that only read.
func (s *Server) tus(strict bool, handle func(http.ResponseWriter, *http.Request) error) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		h := w.Header()
		h.Set("Tus-Resumable", tusVersion)
		h.Set("Cache-Control", "no-store")
		if v := r.Header.Get("Tus-Resumable"); v != tusVersion && (strict || v != "") {
			h.Set("Tus-Version", tusVersion)
			return statusError{http.StatusPreconditionFailed, errs.New(errs.Invalid, "tus-version", "Tus-Resumable is %q, but this server supports %s", v, tusVersion).
				WithHint("send the header Tus-Resumable: %s", tusVersion)}
		}
		return handle(w, r)
	}
}

// StatusError is an error whose HTTP status is prescribed by a protocol such as tus.
type statusError struct {
	Status int
	Err    error
}

func (e statusError) Error() string { return e.Err.Error() }
func (e statusError) Unwrap() error { return e.Err }

func (s *Server) handleTusOptions(w http.ResponseWriter, _ *http.Request) error {
	h := w.Header()
	h.Set("Tus-Resumable", tusVersion)
	h.Set("Tus-Version", tusVersion)
	h.Set("Tus-Extension", tusExtensions)
	h.Set("Tus-Max-Size", strconv.FormatInt(s.deps.Uploads.Limit(), 10))
	h.Set("Tus-Checksum-Algorithm", tusChecksums)
	h.Set("Allow", "OPTIONS, GET, HEAD, POST, PATCH, DELETE")
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func setUploadHeaders(h http.Header, u upload.Upload) {
	h.Set("Upload-Offset", strconv.FormatInt(u.Offset, 10))
	h.Set("Upload-Expires", u.Expires.Format(http.TimeFormat))
}

func (s *Server) handleCreateUpload(w http.ResponseWriter, r *http.Request) error {
	if r.Header.Get("Upload-Concat") != "" || r.Header.Get("Upload-Defer-Length") != "" {
		return errs.New(errs.Invalid, "tus-extension", "Upload-Concat and Upload-Defer-Length are not supported").WithHint("supported extensions: %s", tusExtensions)
	}
	length, err := strconv.ParseInt(r.Header.Get("Upload-Length"), 10, 64)
	if err != nil || length < 0 {
		return errs.New(errs.Invalid, "bad-upload-length", "Upload-Length %q is not a valid byte count", r.Header.Get("Upload-Length"))
	}
	metadata := r.Header.Get("Upload-Metadata")
	if _, err := upload.ParseMetadata(metadata); err != nil {
		return err
	}
	u, err := s.deps.Uploads.Create(length, metadata)
	if err != nil {
		return err
	}
	w.Header().Set("Location", "/v1/uploads/"+u.ID.String())
	if r.Header.Get("Content-Type") == offsetMedia {
		// The upload survives an interrupted body: the client fetches the offset and resumes.
		got, err := s.appendChunk(w, r, u.ID, 0)
		if err != nil {
			s.log.Info("upload interrupted during creation", "upload", u.ID.String(), "offset", got.Offset, "error", err)
			if statusOf(err) == statusChecksumMismatch {
				return err
			}
		}
		if got.ID == u.ID {
			u = got
		}
	}
	setUploadHeaders(w.Header(), u)
	w.WriteHeader(http.StatusCreated)
	return nil
}

func uploadID(r *http.Request) (schema.ID, error) { return schema.ParseID(r.PathValue("id")) }

// get serves both GET, with a JSON body, and the tus HEAD request.
func (s *Server) handleUpload(w http.ResponseWriter, r *http.Request) error {
	id, err := uploadID(r)
	if err != nil {
		return err
	}
	u, err := s.deps.Uploads.Get(id)
	if err != nil {
		return err
	}
	h := w.Header()
	setUploadHeaders(h, u)
	h.Set("Upload-Length", strconv.FormatInt(u.Length, 10))
	if u.Metadata != "" {
		h.Set("Upload-Metadata", u.Metadata)
	}
	if r.Method == http.MethodHead {
		w.WriteHeader(http.StatusOK)
		return nil
	}
	return writeJSON(w, http.StatusOK, u)
}

func (s *Server) handleUploads(w http.ResponseWriter, r *http.Request) error {
	own := listOf(s, s.deps.Uploads.List(), func(u upload.Upload) string { return u.ID.String() }, func(u upload.Upload) any { return u })
	return s.writeEverywhere(w, r, own, newestFirst)
}

func (s *Server) handlePatchUpload(w http.ResponseWriter, r *http.Request) error {
	id, err := uploadID(r)
	if err != nil {
		return err
	}
	if media := r.Header.Get("Content-Type"); media != offsetMedia {
		return errs.New(errs.MediaType, "bad-content-type", "Content-Type %q is not supported here", media).WithHint("send %s", offsetMedia)
	}
	offset, err := strconv.ParseInt(r.Header.Get("Upload-Offset"), 10, 64)
	if err != nil || offset < 0 {
		return errs.New(errs.Invalid, "bad-upload-offset", "Upload-Offset %q is not a number of bytes", r.Header.Get("Upload-Offset"))
	}
	u, err := s.appendChunk(w, r, id, offset)
	if !u.ID.IsZero() {
		setUploadHeaders(w.Header(), u)
	}
	if err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// appendChunk appends the request body to an upload. A newer request for the same upload interrupts this one.
func (s *Server) appendChunk(w http.ResponseWriter, r *http.Request, id schema.ID, offset int64) (upload.Upload, error) {
	if r.Header.Get("Content-Encoding") != "" {
		return upload.Upload{}, errs.New(errs.MediaType, "bad-encoding", "Content-Encoding is not supported for upload chunks").WithHint("compress the file itself")
	}
	body := &interruptibleBody{Reader: r.Body, control: http.NewResponseController(w), header: w.Header()}
	p := upload.Piece{Offset: offset, Body: body, Length: r.ContentLength, Interrupt: body.interrupt}
	var err error
	if p.Sum, p.Want, err = parseChecksum(r.Header.Get("Upload-Checksum")); err != nil {
		return upload.Upload{}, err
	}
	u, err := s.deps.Uploads.Append(r.Context(), id, p)
	if errors.Is(err, upload.ErrChecksum) {
		err = statusError{statusChecksumMismatch, errs.New(errs.Invalid, "checksum-mismatch", "%s", err)}
	}
	return u, err
}

// interruptibleBody lets another request interrupt a read. After EOF the connection belongs to net/http again, and setting a deadline would look like a disconnect to this and every later request on it.
type interruptibleBody struct {
	io.Reader
	control *http.ResponseController
	mu      sync.Mutex
	header  http.Header
	done    bool
}

func (b *interruptibleBody) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	if err != nil {
		b.mu.Lock()
		b.done = true
		b.mu.Unlock()
	}
	return n, err
}

func (b *interruptibleBody) interrupt() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.done {
		b.header.Set("Connection", "close")   // in case this races with EOF
		b.control.SetReadDeadline(time.Now()) //nolint:errcheck // fails only on test writers
	}
}

// parseChecksum parses an Upload-Checksum header, such as "sha1 BASE64".
func parseChecksum(text string) (hash.Hash, []byte, error) {
	if text == "" {
		return nil, nil, nil
	}
	name, encoded, _ := strings.Cut(text, " ")
	var h hash.Hash
	switch name {
	case "sha1":
		h = sha1.New() //nolint:gosec // as above
	case "sha256":
		h = sha256.New()
	case "sha512":
		h = sha512.New()
	default:
		return nil, nil, errs.New(errs.Invalid, "bad-checksum", "Upload-Checksum algorithm %q is not one of %s", name, tusChecksums)
	}
	want, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(want) != h.Size() {
		return nil, nil, errs.New(errs.Invalid, "bad-checksum", "Upload-Checksum is not a base64-encoded %s digest", name)
	}
	return h, want, nil
}

func (s *Server) handleDeleteUpload(w http.ResponseWriter, r *http.Request) error {
	id, err := uploadID(r)
	if err != nil {
		return err
	}
	if err := s.deps.Uploads.Remove(r.Context(), id); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// override serves clients that can send only GET and POST.
func (s *Server) handlePostUpload(w http.ResponseWriter, r *http.Request) error {
	switch method := r.Header.Get("X-HTTP-Method-Override"); strings.ToUpper(method) {
	case http.MethodPatch:
		return s.handlePatchUpload(w, r)
	case http.MethodDelete:
		return s.handleDeleteUpload(w, r)
	case http.MethodHead:
		r.Method = http.MethodHead
		return s.handleUpload(w, r)
	default:
		return errs.New(errs.Invalid, "bad-method-override", "a POST to an upload needs X-HTTP-Method-Override: PATCH, DELETE or HEAD; it is %q", method).
			WithHint("to load the upload, POST to %s/commit", r.URL.Path)
	}
}

func (s *Server) handlePreview(w http.ResponseWriter, r *http.Request) error {
	id, err := uploadID(r)
	if err != nil {
		return err
	}
	opts, err := ingest.ParseOptions(paramsOf(r).text)
	if err != nil {
		return err
	}
	found, err := s.deps.Uploads.Preview(r.Context(), id, opts)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, found)
}

// commit starts loading a completed upload.
func (s *Server) handleCommitUpload(w http.ResponseWriter, r *http.Request) error {
	id, err := uploadID(r)
	if err != nil {
		return err
	}
	params, err := commitValues(r)
	if err != nil {
		return err
	}
	table := params["table"]
	if table == "" {
		return errs.New(errs.Invalid, "missing-table", "a table is required").WithHint("add table=NAME")
	}
	delete(params, "table")
	j, err := s.deps.Uploads.Commit(r.Context(), id, table, params)
	if err != nil {
		return err
	}
	return acceptJob(w, j)
}

// commitValues merges the parameters from the URL with those in a form or JSON body.
func commitValues(r *http.Request) (map[string]string, error) {
	known, out := append([]string{"table"}, loadParams()...), map[string]string{}
	for name, v := range paramsOf(r).values {
		out[name] = v[0]
	}
	in, err := decompressBody(r, maxJSONBytes)
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(in)
	if err != nil {
		return nil, err
	}
	given := map[string]string{}
	switch media := r.Header.Get("Content-Type"); {
	case len(body) == 0:
	case strings.HasPrefix(media, jsonMedia):
		err = decodeJSON(body, &given)
	case strings.HasPrefix(media, "application/x-www-form-urlencoded"):
		var form url.Values
		if form, err = url.ParseQuery(string(body)); err != nil {
			err = errs.New(errs.Invalid, "bad-form", "the form cannot be read: %w", err)
		}
		for name, v := range form {
			given[name] = strings.Join(v, "")
		}
	default:
		err = errs.New(errs.MediaType, "bad-content-type", "Content-Type %q is not supported here", media).WithHint("give the parameters in the URL, as a form or as JSON")
	}
	for name, v := range given {
		if !slices.Contains(known, name) {
			return nil, unknownParameter(name, known)
		}
		if _, twice := out[name]; twice {
			return nil, repeatedParameter(name)
		}
		out[name] = v
	}
	return out, err
}
