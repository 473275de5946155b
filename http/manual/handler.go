package manual

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"hash/crc32"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay"
)

const (
	pagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; base-uri 'none'; " +
		"form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'"
	// An SVG has its styles inside, and must run nothing if it is opened by itself.
	filePolicy = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'"
)

//go:embed assets page.html
var own embed.FS

var (
	layout = sync.OnceValue(func() *template.Template { return template.Must(template.ParseFS(own, "page.html")) })

	mediaTypes = map[string]string{
		".css": "text/css", ".js": "text/javascript", ".json": "application/json",
		".png": "image/png", ".svg": "image/svg+xml",
	}
)

// view is what page.html shows: a page, or else the hits of a search.
type view struct {
	Release, URL, Title string
	Chapters            []chapter
	Page                *page
	Query               string
	Hits                []Hit
	Missing, Alone      bool
}

// Handler serves the manual at /docs, and passes all other requests to next. Its links name no host and it never
// redirects, so it works behind a proxy.
func Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reads := r.Method == http.MethodGet || r.Method == http.MethodHead
		if reads && strings.HasPrefix(r.URL.Path+"/", root+"/") {
			embedded().ServeHTTP(w, r)
		} else {
			next.ServeHTTP(w, r)
		}
	})
}

// Alone serves the manual where there is no node, and so no console to link to.
func Alone() http.Handler {
	b := *embedded()
	b.alone = true
	return &b
}

func (b *book) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(time.Minute)) // not every writer has one
	h := w.Header()
	h.Set("Cache-Control", "no-cache") // an upgrade changes what an address holds
	h.Set("Referrer-Policy", "same-origin")
	h.Set("X-Content-Type-Options", "nosniff")

	file := b.fileOf(r.URL.Path)
	query := fmt.Sprintf("%.200s", strings.TrimSpace(r.URL.Query().Get("q")))
	switch p := b.pages[file]; {
	case query != "":
		b.show(w, view{Title: "Search", Query: query, Hits: b.search(query)})
	case p != nil:
		b.show(w, view{Title: p.Title, URL: urlOf(file), Page: p})
	case serveFile(w, r, b.files, file), serveFile(w, r, own, "assets/"+strings.TrimPrefix(file, "docs/assets/")):
	default:
		// The address may be that of a page which has become a section of another.
		query = fmt.Sprintf("%.200s", strings.ReplaceAll(strings.TrimSuffix(path.Base(file), ".md"), "-", " "))
		b.show(w, view{Title: "There is no such page", Query: query, Hits: b.search(query), Missing: true})
	}
}

func (b *book) show(w http.ResponseWriter, v view) {
	v.Release, v.Chapters = assay.Release, b.chapters
	v.Alone = b.alone
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", pagePolicy)
	if v.Missing {
		w.WriteHeader(http.StatusNotFound)
	}
	_ = layout().Execute(w, v) // fails only if the client has gone
}

func serveFile(w http.ResponseWriter, r *http.Request, files fs.FS, name string) bool {
	data, err := fs.ReadFile(files, name)
	if err != nil {
		return false
	}
	h := w.Header()
	h.Set("Content-Type", cmp.Or(mediaTypes[path.Ext(name)], "text/plain; charset=utf-8"))
	h.Set("Content-Security-Policy", filePolicy)
	h.Set("ETag", fmt.Sprintf(`"%08x"`, crc32.ChecksumIEEE(data)))
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(data))
	return true
}
