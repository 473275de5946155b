package download_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/http/server/download"
	"github.com/assaydb/assay/http/server/problem"
)

func TestRangesComeFromOneResult(t *testing.T) {
	dir, long := t.TempDir(), strings.Repeat("0123456789", 3)
	synctest.Test(t, func(t *testing.T) {
		cache, err := download.Open(dir, 20)
		if err != nil {
			t.Fatal(err)
		}
		defer cache.Close()

		for _, step := range []struct {
			why, caller, method, span string
			version                   uint64
			result, want              string // what the query would return now; the response
		}{
			{"start", "ann", "HEAD", "", 1, "abcdef", "200 "},
			{"footer", "ann", "GET", "-2", 1, "fedcba", "206 ef"},
			{"column", "ann", "GET", "1-2", 1, "fedcba", "206 bc"},
			{"another caller", "bob", "GET", "1-2", 1, "******", "206 **"},
			{"unrelated change", "ann", "GET", "1-2", 2, "abcdef", "206 bc"},
			{"changed result", "ann", "GET", "1-2", 3, "ABCDEF", "412"},
			{"retry", "ann", "GET", "0-2", 3, "ABCDEF", "412"},
			{"restart", "ann", "HEAD", "", 3, "ABCDEF", "200 "},
			{"GET after HEAD", "ann", "GET", "", 3, "FEDCBA", "200 ABCDEF"},
			{"GET after GET", "ann", "GET", "", 3, "FEDCBA", "200 FEDCBA"},
			{"too large to keep", "eve", "GET", "", 3, long, "200 " + long},
			{"too large for ranges", "eve", "HEAD", "", 3, long, "422"},
			{"evicted", "ann", "GET", "1-2", 3, "ABCDEF", "412"},
		} {
			w, r := httptest.NewRecorder(), httptest.NewRequest(step.method, "/", nil)
			if step.span != "" {
				r.Header.Set("Range", "bytes="+step.span)
			}
			err := cache.Serve(w, r, download.Result{Key: []byte(step.caller), Version: step.version, Encode: bytewise(step.result)})

			got := fmt.Sprint(w.Code, " ", w.Body)
			if err != nil {
				got = fmt.Sprint(problem.From(err).Status)
			}
			if got != step.want {
				t.Errorf("%s: got %q, want %q", step.why, got, step.want)
			}
		}

		time.Sleep(time.Hour)
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			t.Errorf("%d files did not expire", len(left))
		}
	})
}

func bytewise(text string) func(io.Writer) (http.Header, error) {
	return func(w io.Writer) (_ http.Header, err error) {
		for i := 0; i < len(text) && err == nil; i++ {
			_, err = w.Write([]byte{text[i]})
		}
		return nil, err
	}
}
