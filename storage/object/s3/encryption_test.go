package s3_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/object/s3"
)

func TestS3BucketKey(t *testing.T) {
	const text = "the whole body"
	writes := map[string]func(*s3.Store) error{
		"put":    func(s *s3.Store) error { return s.Put(t.Context(), "k", strings.NewReader(text)) },
		"upload": func(s *s3.Store) error { return s.Upload(t.Context(), "k", strings.NewReader(text)) },
		"copy":   func(s *s3.Store) error { return s.Copy(t.Context(), "from", "k") },
	}
	for _, c := range []struct {
		sse           string
		with, without int    // the status of a write with and without the header
		want          string // the requests of two writes: + has the header
	}{
		{"aws:kms", 200, 200, "++"},
		{"aws:kms", 403, 200, "+--"},
		{"aws:kms", 400, 200, "+--"},
		{"aws:kms&checksums=required", 501, 200, "+--"},
		{"aws:kms", 403, 403, "+-+-"},
		{"aws:kms", 500, 500, "++"},
		{"aws:kms&sse-bucket-key=off", 200, 200, "--"},
		{"aws:kms:dsse", 200, 200, "--"},
		{"AES256", 200, 200, "--"},
	} {
		for name, write := range writes {
			for _, endpoint := range []string{loopback, "endpoint=https://localhost"} { // TLS sends trailing checksums
				got := ""
				s := scripted(t, endpoint+"&sse="+c.sse, func(w http.ResponseWriter, r *http.Request) {
					mark, status := "-", c.without
					if r.Header.Get("X-Amz-Server-Side-Encryption-Bucket-Key-Enabled") == "true" {
						mark, status = "+", c.with
					}
					got += mark
					if r.Header.Get("X-Amz-Server-Side-Encryption") == "" {
						t.Errorf("%s, %v: no encryption", name, c)
					}
					if name != "copy" {
						if body, _ := io.ReadAll(r.Body); !strings.Contains(string(body), text) {
							t.Errorf("%s, %v: the body is %q", name, c, body)
						}
					}
					w.WriteHeader(status)
					fmt.Fprint(w, "<CopyObjectResult></CopyObjectResult>")
				})
				for range 2 {
					if err := write(s); (err == nil) != (c.without == http.StatusOK) {
						t.Errorf("%s, %v: %v", name, c, err)
					}
				}
				if got != c.want {
					t.Errorf("%s, %v: the requests were %s", name, c, got)
				}
			}
		}
	}
}
