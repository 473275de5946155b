package objecttest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// Quirk makes a mock server behave like a particular real one. It may change a request or respond in place of next.
type Quirk func(w http.ResponseWriter, r *http.Request, next http.Handler)

// Mock starts an in-memory S3 server, for responses that real servers give too rarely to test.
func Mock(t *testing.T, quirks ...Quirk) (endpoint, bucket string) {
	t.Helper()
	server := httptest.NewServer(mockHandler(t, quirks))
	t.Cleanup(server.Close)
	return server.URL, testBucket
}

func mockHandler(t *testing.T, quirks []Quirk) http.Handler {
	t.Helper()
	backend := s3mem.New()
	must(t, backend.CreateBucket(testBucket))

	handler := gofakes3.New(backend, gofakes3.WithLogger(gofakes3.DiscardLog())).Server()
	for _, quirk := range quirks {
		next := handler
		handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { quirk(w, r, next) })
	}
	return handler
}

// IgnoreConditions overwrites objects despite If-None-Match.
func IgnoreConditions(w http.ResponseWriter, r *http.Request, next http.Handler) {
	r.Header.Del("If-None-Match")
	next.ServeHTTP(w, r)
}

// RejectConditions responds to If-None-Match with 501.
func RejectConditions(w http.ResponseWriter, r *http.Request, next http.Handler) {
	if r.Header.Get("If-None-Match") != "" {
		WriteError(w, http.StatusNotImplemented, "NotImplemented")
		return
	}
	next.ServeHTTP(w, r)
}

// EmptyPages precedes every page of a listing with an empty one, as S3 does when it passes many deleted objects.
func EmptyPages(w http.ResponseWriter, r *http.Request, next http.Handler) {
	if q := r.URL.Query(); q.Has("list-type") {
		original, resumed := strings.CutPrefix(q.Get("continuation-token"), "resume:")
		if !resumed {
			fmt.Fprintf(w, "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>"+
				"<![CDATA[resume:%s]]></NextContinuationToken></ListBucketResult>", r.URL.RawQuery)
			return
		}
		r.URL.RawQuery = original
	}
	next.ServeHTTP(w, r)
}

// WriteError responds with an S3 error.
func WriteError(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>injected</Message></Error>", code)
}

// PutRaw stores an object in a mock under any key, as another program could.
func PutRaw(t *testing.T, endpoint, key, contents string) {
	t.Helper()
	target := endpoint + (&url.URL{Path: "/" + testBucket + "/" + key}).EscapedPath()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, target, strings.NewReader(contents))
	must(t, err)

	resp, err := http.DefaultClient.Do(req)
	must(t, err)
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("put %q: %s", key, resp.Status)
	}
}
