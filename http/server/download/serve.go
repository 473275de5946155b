package download

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/storage/errs"
)

// A new reading shares the file of one that is probably still going on. maxAge bounds how stale NOW() can get.
const (
	sharingWindow = 10 * time.Second
	maxAge        = 5 * time.Minute
)

// Result is a query result that the caller is allowed to read.
type Result struct {
	Key        []byte // the caller and everything else that determines the result, except the catalog
	Version    uint64 // changes with the permissions and with the data that the query reads
	Fresh      bool   // a new reading must run the query
	Repeatable bool   // the query has one result for each Version

	// Encode runs the query and writes the file. It returns the headers that are known only afterwards. Without
	// an ETag among them, that is a hash of the file.
	Encode func(io.Writer) (http.Header, error)
	// Release, if set, is called before the file is sent, so that a slow client does not occupy a query slot.
	Release func()
}

// Serve answers a request with the result. One that does not fit the cache is streamed, without length or ranges.
func (c *Cache) Serve(w http.ResponseWriter, r *http.Request, res Result) error {
	f, err := c.open(w, r, res)
	if f == nil {
		return err
	}
	defer f.Close()

	if res.Release != nil {
		res.Release()
	}
	return ServeContent(w, r, time.Time{}, f)
}

// open returns the file and sets its headers. It returns nil if the result was streamed instead.
func (c *Cache) open(w http.ResponseWriter, r *http.Request, res Result) (*os.File, error) {
	e, release, err := c.acquire(r.Context(), sha256.Sum256(res.Key))
	if err != nil {
		return nil, err
	}
	defer release()

	if !e.reusable(r, res) {
		if err := c.fill(e, w, r, res); e.file == nil {
			return nil, err
		}
	}

	validates := r.Header.Get("If-Range") != "" || r.Header.Get("If-Match") != ""
	if continuesReading(r) && !validates && e.announced != e.file.etag && time.Since(e.served) < idleTimeout {
		changed := errs.New(errs.Conflict, "result-changed", "the result changed while it was being read in ranges").
			WithHint("read it again from the start; the result of POST /v1/queries never changes")
		return nil, problem.StatusError{Status: http.StatusPreconditionFailed, Err: changed}
	}
	if !continuesReading(r) || !validates || e.announced == "" {
		e.announced = e.file.etag
	}
	e.served, e.partial = time.Now(), isPartial(r)

	maps.Copy(w.Header(), e.file.header.Clone())
	w.Header().Set("ETag", e.file.etag)
	return os.Open(e.file.name)
}

func isPartial(r *http.Request) bool {
	return r.Method == http.MethodHead || r.Header.Get("Range") != ""
}

// continuesReading reports whether a request relies on an earlier answer. Readers start with HEAD, the whole file, its
// last bytes or a probe of its first.
func continuesReading(r *http.Request) bool {
	switch span := strings.TrimPrefix(r.Header.Get("Range"), "bytes="); span {
	case "", "0-", "0-0", "0-1":
		return false
	default:
		return r.Method == http.MethodGet && span[0] != '-'
	}
}

func (e *entry) reusable(r *http.Request, res Result) bool {
	switch {
	case e.file == nil || e.file.version != res.Version:
		return false
	case continuesReading(r), res.Repeatable && !res.Fresh && r.Header.Get("If-None-Match") == e.file.etag:
		return true
	}
	recent := time.Since(e.served) < sharingWindow && time.Since(e.file.created) < maxAge
	return recent && !res.Fresh && (e.partial || isPartial(r))
}

// resultFile is an encoded result.
type resultFile struct {
	name, etag string
	size       int64
	version    uint64
	created    time.Time
	header     http.Header
}

// fill replaces the entry's file. The entry has none afterwards if the query failed or was streamed.
func (c *Cache) fill(e *entry, w http.ResponseWriter, r *http.Request, res Result) error {
	c.discard(e)
	f, err := createFile(c.dir)
	switch {
	case err == nil:
		e.file = &resultFile{name: f.Name(), version: res.Version}
	case isPartial(r): // others get a stream, as when the disk fills up later
		return err
	}
	defer func() {
		if f.Close(); e.file != nil && e.file.etag == "" {
			c.discard(e)
		}
	}()

	out, sum := &entryWriter{cache: c, entry: e, file: f, client: w, partial: isPartial(r)}, sha256.New()
	header, err := res.Encode(io.MultiWriter(out, sum))
	switch {
	case err != nil:
		return err
	case e.file == nil:
		for name, values := range header {
			if !slices.Equal(w.Header()[name], values) {
				w.Header()[http.TrailerPrefix+name] = values
			}
		}
	default:
		e.file.header, e.file.created = header, time.Now()
		e.file.etag = cmp.Or(header.Get("ETag"), fmt.Sprintf(`"%x"`, sum.Sum(nil)[:16]))
	}
	return nil
}

func createFile(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the downloads directory: %w", err)
	}
	f, err := os.CreateTemp(dir, "result-*")
	if err != nil {
		return nil, fmt.Errorf("create the result: %w", err)
	}
	return f, nil
}

// entryWriter writes to an entry's file until the cache or the disk is full, and from then on to the client.
type entryWriter struct {
	cache   *Cache
	entry   *entry
	file    *os.File
	client  io.Writer
	partial bool
}

func (s *entryWriter) Write(p []byte) (int, error) {
	if s.entry.file == nil {
		return s.client.Write(p)
	}

	written := s.entry.file.size
	if s.cache.reserve(int64(len(p))) {
		s.entry.file.size += int64(len(p))
		if n, err := s.file.Write(p); err == nil {
			return n, nil
		}
	}
	if s.partial {
		return 0, errs.New(errs.Limit, "result-too-large", "there is no room to keep the result for HEAD and ranges; "+
			"the limit is %d bytes", s.cache.limit).WithHint("download it with a plain GET, or select less")
	}

	if _, err := io.Copy(s.client, io.NewSectionReader(s.file, 0, written)); err != nil {
		return 0, err
	}
	s.file.Close()
	s.cache.discard(s.entry)
	return s.client.Write(p)
}
