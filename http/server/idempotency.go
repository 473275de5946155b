package server

import (
	"bytes"
	"container/list"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Cache limits. A response above maxReplyBytes is not cached, so repeating its request runs it again.
const (
	maxReplies      = 1024
	maxReplyBytes   = 256 << 10
	maxRepliesBytes = 32 << 20
	retention       = 24 * time.Hour
	maxKeyBytes     = 255
)

// Cache stores responses by idempotency key. It is safe for concurrent use.
type Cache struct {
	mu    sync.Mutex
	byKey map[string]*list.Element
	order *list.List // oldest first
	bytes int        // total size of the cached bodies
}

type reply struct {
	key, rawQuery string
	created       time.Time
	running       bool
	status        int
	header        http.Header
	body          []byte
	request       *fingerprint // nil if the request body was not fully read
}

// fingerprint identifies a request body.
type fingerprint struct {
	size int64
	sum  [sha256.Size]byte
}

func newReplies() *Cache { return &Cache{byKey: map[string]*list.Element{}, order: list.New()} }

// once runs handle for the first request with a key and replays its answer to the later ones.
func (c *Cache) once(key string, x *requestState, r *http.Request, handle func(http.ResponseWriter, *http.Request) error) (err error) {
	if len(key) > maxKeyBytes {
		return errs.New(errs.Invalid, "bad-idempotency-key", "the Idempotency-Key is longer than %d bytes", maxKeyBytes)
	}
	key = x.principal + "\x00" + r.URL.Path + "\x00" + x.sessionToken + "\x00" + key // the same words may mean another thing in another session
	old, err := c.begin(key, r.URL.RawQuery)
	if err != nil {
		return err
	}
	body := &hashingBody{ReadCloser: r.Body, sum: sha256.New()}
	if old != nil {
		return old.replay(x, body)
	}
	r.Body = body
	copied := &recorder{ResponseWriter: x.ResponseWriter}
	x.ResponseWriter = copied
	whole := false
	// A handler that panics must not leave its key running for ever.
	defer func() {
		if !whole {
			c.removeKey(key)
		}
	}()
	err = handle(x, r)
	if err != nil && x.status == 0 {
		writeProblem(x, err)
	}
	whole = err == nil || x.status >= 400
	c.store(key, x.status, x.Header().Clone(), copied, body.fingerprint())
	return err
}

// replay sends the cached response after checking that the request body is the same.
func (old *reply) replay(x *requestState, body *hashingBody) error {
	if old.request != nil {
		if _, err := io.Copy(io.Discard, io.LimitReader(body, old.request.size+1)); err != nil {
			return err
		}
		if got := body.fingerprint(); got == nil || *got != *old.request {
			return errs.New(errs.Meaning, "idempotency-key-reused", "this Idempotency-Key was already used with a different body")
		}
	}
	for name, v := range old.header {
		x.Header()[name] = v
	}
	x.Header().Set("Idempotency-Replayed", "true")
	x.WriteHeader(old.status)
	_, err := x.Write(old.body)
	return err
}

// begin returns the cached response for key. If there is none, it marks the key as running and returns nil.
func (c *Cache) begin(key, target string) (*reply, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e, ok := c.byKey[key]; ok {
		old := e.Value.(*reply)
		switch {
		case old.rawQuery != target:
			return nil, errs.New(errs.Meaning, "idempotency-key-reused", "this Idempotency-Key was already used with different parameters")
		case old.running:
			return nil, errs.New(errs.Conflict, "idempotency-key-running", "a request with this Idempotency-Key is still running")
		case time.Since(old.created) < retention:
			return old, nil
		}
		c.remove(e)
	}
	c.evict(func() bool { return c.order.Len() >= maxReplies })
	c.byKey[key] = c.order.PushBack(&reply{key: key, rawQuery: target, created: time.Now(), running: true})
	return nil, nil
}

// store caches a response, unless it is too large or reports a failure that a retry might overcome.
func (c *Cache) store(key string, status int, header http.Header, body *recorder, sent *fingerprint) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.byKey[key]
	if !ok {
		return
	}
	if status >= 500 || status == 0 || status == http.StatusTooManyRequests || status == statusClientClosed || body.overflowed {
		c.remove(e)
		return
	}
	header.Del("Trailer")
	for _, late := range header[http.TrailerPrefix+warningHeader] {
		header.Add(warningHeader, late)
	}
	delete(header, http.TrailerPrefix+warningHeader)
	done := *e.Value.(*reply)
	done.running, done.status, done.header, done.body, done.request = false, status, header, body.buf.Bytes(), sent
	e.Value = &done
	c.bytes += len(done.body)
	c.evict(func() bool { return c.bytes > maxRepliesBytes })
}

// evict removes the oldest responses while tooMany holds. Running requests stay, or a retry could run concurrently with them.
func (c *Cache) evict(tooMany func() bool) {
	for e := c.order.Front(); e != nil && tooMany(); {
		old := e
		if e = e.Next(); !old.Value.(*reply).running {
			c.remove(old)
		}
	}
}

func (c *Cache) removeKey(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e, ok := c.byKey[key]; ok {
		c.remove(e)
	}
}

func (c *Cache) remove(e *list.Element) {
	old := e.Value.(*reply)
	delete(c.byKey, old.key)
	c.order.Remove(e)
	c.bytes -= len(old.body)
}

// recorder captures the status and up to maxReplyBytes of the body.
type recorder struct {
	http.ResponseWriter
	buf        bytes.Buffer
	overflowed bool
}

func (c *recorder) Unwrap() http.ResponseWriter { return c.ResponseWriter }

func (c *recorder) Write(p []byte) (int, error) {
	if c.overflowed = c.overflowed || c.buf.Len()+len(p) > maxReplyBytes; c.overflowed {
		c.buf = bytes.Buffer{}
	} else {
		c.buf.Write(p)
	}
	return c.ResponseWriter.Write(p)
}

// hashingBody hashes a request body as it is read.
type hashingBody struct {
	io.ReadCloser
	sum    hash.Hash
	size   int64
	sawEOF bool
}

func (f *hashingBody) Read(p []byte) (int, error) {
	n, err := f.ReadCloser.Read(p)
	f.sum.Write(p[:n])
	f.size += int64(n)
	f.sawEOF = f.sawEOF || errors.Is(err, io.EOF)
	return n, err
}

// fingerprint returns nil unless the body was fully read.
func (f *hashingBody) fingerprint() *fingerprint {
	if !f.sawEOF {
		return nil
	}
	return &fingerprint{f.size, [sha256.Size]byte(f.sum.Sum(nil))}
}
