package s3_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/object/s3"
)

func TestS3ListsAndReadsForeignKeys(t *testing.T) {
	endpoint, bucket := objecttest.Mock(t, objecttest.EmptyPages)
	want := []string{"/b", "a", "d//c", `x\y`, strings.Repeat("z", 950)}
	for _, key := range want {
		objecttest.PutRaw(t, endpoint, "lake/"+key, key)
	}

	s := objecttest.ServerStore(t, endpoint, bucket, "lake")
	var got []string
	err := object.Each(t.Context(), s, "", func(i object.Info) error {
		r, err := s.Get(t.Context(), i.Key)
		if err != nil {
			return err
		}
		defer r.Close()

		contents, err := io.ReadAll(r)
		got = append(got, string(contents))
		return err
	})
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("got %q, %v", got, err)
	}
}

// responder is a transport that serves requests in memory and never opens a connection.
type responder http.HandlerFunc

func (f responder) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	f(w, r)
	if r.Method == http.MethodHead {
		w.Body.Reset()
	}
	return w.Result(), nil
}

func scripted(t *testing.T, query string, f responder) *s3.Store {
	t.Helper()
	c, err := object.ParseS3(&url.URL{Scheme: "s3", Host: "bucket", RawQuery: query})
	if err != nil {
		t.Fatal(err)
	}

	c.AccessKey, c.SecretKey, c.Transport, c.Attempts = "k", "s", f, 1
	s, err := s3.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return s.(*s3.Store)
}

const loopback = "endpoint=http://localhost"

func TestS3StuckListingFails(t *testing.T) {
	for _, token := range []string{"", "<NextContinuationToken>same</NextContinuationToken>"} {
		s := scripted(t, loopback, func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, "<ListBucketResult><IsTruncated>true</IsTruncated>%s</ListBucketResult>", token)
		})
		if err := object.Each(t.Context(), s, "", nil); !errs.Is(err, errs.Unavailable) {
			t.Errorf("token %q: %v", token, err)
		}
	}
}

func TestS3Errors(t *testing.T) {
	for _, c := range []struct {
		status int
		code   string
		kind   errs.Kind
		text   string
	}{
		{400, "RequestTimeout", errs.Unavailable, "RequestTimeout"},
		{400, "IncompleteBody", errs.Unavailable, "IncompleteBody"},
		{400, "ExpiredToken", errs.Unavailable, "renew"},
		{400, "TokenRefreshRequired", errs.Unavailable, "renew"},
		{403, "RequestTimeTooSkewed", errs.Unavailable, "clock"},
		{403, "InvalidObjectState", errs.Conflict, "archived"},
		{403, "AccessDenied", errs.Denied, "AccessDenied"},
		{301, "PermanentRedirect", errs.Invalid, "region=eu-north-1"},
		{400, "AuthorizationHeaderMalformed", errs.Invalid, "region=eu-north-1"},
		{400, "XAmzContentSHA256Mismatch", errs.Invalid, "checksums=required"},
	} {
		s := scripted(t, loopback, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Amz-Bucket-Region", "eu-north-1")
			objecttest.WriteError(w, c.status, c.code)
		})

		_, headErr := s.Head(t.Context(), "k")
		for _, err := range []error{headErr, s.Put(t.Context(), "k", strings.NewReader("x"))} {
			if !errs.Is(err, c.kind) || !strings.Contains(err.Error(), c.text) {
				t.Errorf("%s: kind %d: %v", c.code, errs.KindOf(err), err)
			}
		}
	}
}

func TestS3Settings(t *testing.T) {
	const checksums, endpoint = "AWS_REQUEST_CHECKSUM_CALCULATION", "AWS_ENDPOINT_URL_S3"
	for _, name := range []string{"AWS_REGION", "AWS_DEFAULT_REGION", "AWS_PROFILE", checksums} {
		t.Setenv(name, "")
	}
	t.Setenv("AWS_CONFIG_FILE", os.DevNull)

	for _, c := range []struct{ name, value, query, want, not string }{
		{"AWS_REGION", "", loopback, "/us-east-1/", "accept-encoding"},
		{"AWS_REGION", "eu-central-1", loopback, "/eu-central-1/", "us-east-1"},
		{"AWS_REGION", "eu-central-1", loopback + "&region=garage", "/garage/", "eu-central-1"},
		{checksums, "when_required", loopback, "identity", "Crc32"},
		{checksums, "when_required", loopback + "&checksums=supported", "Crc32", "accept-encoding"},
		{endpoint, "http://localhost", "", "//localhost/bucket/k", "bucket.localhost"},
		{endpoint, "http://localhost", "addressing=path", "//localhost/bucket/k", "bucket.localhost"},
		{endpoint, "http://localhost", "addressing=virtual", "//bucket.localhost/k", "/bucket/"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(c.name, c.value)
			s := scripted(t, c.query, func(_ http.ResponseWriter, r *http.Request) {
				if got := fmt.Sprint(r.URL, r.Header); !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
					t.Errorf("%+v: %s", c, got)
				}
			})

			body := strings.NewReader("x")
			if err := errors.Join(s.Upload(t.Context(), "k", body), s.Put(t.Context(), "k", body)); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestS3Traits(t *testing.T) {
	versioning := func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.URL.Query().Has("versioning") {
			fmt.Fprint(w, "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>")
			return
		}
		next.ServeHTTP(w, r)
	}
	versionIDs := func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.URL.Query().Has("versioning") {
			objecttest.WriteError(w, 403, "AccessDenied")
			return
		}
		w.Header().Set("X-Amz-Version-Id", "7")
		next.ServeHTTP(w, r)
	}

	for i, c := range []struct {
		quirk objecttest.Quirk
		want  object.Traits
	}{
		{objecttest.EmptyPages, object.Traits{}},
		{objecttest.IgnoreConditions, object.Traits{Unconditional: true}},
		{objecttest.RejectConditions, object.Traits{Unconditional: true}},
		{versioning, object.Traits{Versioned: true}},
		{versionIDs, object.Traits{Versioned: true}},
	} {
		endpoint, bucket := objecttest.Mock(t, c.quirk)
		s := objecttest.ServerStore(t, endpoint, bucket, "p").(*s3.Store)
		if err := s.PutIfAbsent(t.Context(), "k", strings.NewReader("x")); err != nil {
			t.Fatal(err)
		}
		if got := s.Traits(t.Context(), "k", "x"); got != c.want {
			t.Errorf("case %d: got %+v, want %+v", i, got, c.want)
		}
	}
}
