package engine

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

func TestACacheHitFailsTheBenchmark(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("cache") != "bypass" {
			t.Error("the request allows the cache")
		}
		w.Header().Set(api.CacheHeader, "hit")
		w.Header().Set(api.StatusTrailer, "ok")
		fmt.Fprint(w, "{}")
	}))
	defer server.Close()

	c, err := client.New(server.URL, "")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := (&Assay{client: c}).Rows(t.Context(), "SELECT 1"); !strings.Contains(fmt.Sprint(err), "cache") {
		t.Errorf("got %v", err)
	}
}
