package relay

import (
	"context"
	"net/http"
	"strconv"
	"strings"
)

// ParseProbe reports whether r is another member asking if this node has a resource. The response is a JSON boolean.
func ParseProbe(r *http.Request) (kind Kind, name string, ok bool) {
	resource, ok := strings.CutPrefix(r.URL.Path, hasPath)
	collection, name, _ := strings.Cut(resource, "/")
	return Kind(collection), name, ok
}

// Receive restores the original path of a forwarded request and passes it to next.
func Receive(w http.ResponseWriter, r *http.Request, next http.Handler) {
	r = r.WithContext(context.WithValue(r.Context(), identityKey{}, readIdentity(r.Header)))

	u := *r.URL
	u.Path = "/" + strings.TrimPrefix(u.Path, Pattern)
	u.RawPath = strings.Replace(u.RawPath, Pattern, "/", 1)
	r.URL, r.RequestURI = &u, u.RequestURI()

	next.ServeHTTP(&statusTunnel{ResponseWriter: w}, r)
}

// statusTunnel always responds with 200 and puts the real status in a header.
type statusTunnel struct {
	http.ResponseWriter
	wroteHeader bool
}

// Unwrap supports http.ResponseController.
func (w *statusTunnel) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *statusTunnel) WriteHeader(status int) {
	if status >= 200 && !w.wroteHeader {
		w.wroteHeader = true
		w.Header().Set(statusHeader, strconv.Itoa(status))
		w.ResponseWriter.WriteHeader(http.StatusOK)
	}
}

// FlushError supports http.ResponseController.
func (w *statusTunnel) FlushError() error {
	w.WriteHeader(http.StatusOK)
	return http.NewResponseController(w.ResponseWriter).Flush()
}

func (w *statusTunnel) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	return w.ResponseWriter.Write(p)
}
