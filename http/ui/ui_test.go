package ui

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func get(target, header, value string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, target, nil)
	r.Header.Set(header, value)
	Handler(http.NotFoundHandler()).ServeHTTP(w, r)
	return w
}

func TestOnlyBrowsersGetThePage(t *testing.T) {
	page := get("/", "Accept", "text/html,*/*")
	nonce := regexp.MustCompile(`'nonce-(\w+)'`).FindStringSubmatch(page.Header().Get("Content-Security-Policy"))
	if nonce == nil || !strings.Contains(page.Body.String(), nonce[1]) {
		t.Errorf("page and policy share no nonce: %v", page)
	}

	for _, target := range []string{"/", "/v1/tables", "/assets/", "/assets/missing.js"} {
		if got := get(target, "Accept", "*/*").Code; got != http.StatusNotFound {
			t.Errorf("%s did not reach the API: %d", target, got)
		}
	}
}

func TestSizeBudget(t *testing.T) {
	page := get("/", "Accept", "text/html").Body.String()
	first, all := len(page), len(page)

	files, _ := dist.ReadDir("dist")
	for _, f := range files {
		name, ok := strings.CutSuffix(f.Name(), ".br")
		if !ok {
			continue
		}

		packed := get("/assets/"+name, "Accept-Encoding", "gzip, br, zstd")
		plain := get("/assets/"+name, "Accept-Encoding", "gzip")
		if packed.Header().Get("Content-Encoding") != "br" || !strings.HasSuffix(plain.Body.String(), "\n") {
			t.Errorf("%s is not served both compressed and plain", name)
		}

		all += packed.Body.Len()
		if strings.Contains(page, name) { // the page preloads all that the first paint needs
			first += packed.Body.Len()
		}
	}

	t.Logf("first paint %d bytes, everything %d", first, all)
	if first == len(page) || first > 40_000 {
		t.Error("the limit for the first paint is 40,000")
	}
}
