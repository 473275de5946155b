package server

import (
	"net/http"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/storage/errs"
)

const exposedHeaders = "ETag, Content-Range, Content-Disposition, Retry-After, " +
	api.QueryIDHeader + ", " + api.WarningHeader

// withOrigins lets the web pages of allowed origins call endpoints (Fetch standard, "CORS protocol"). They must send a
// bearer token: what a browser attaches by itself would lend them the rights of whoever is signed in to the console.
func (s *Server) withOrigins(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, endpointPrefix) && r.URL.Path != "/v1/openapi.json" {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Add("Vary", "Origin")
		origin := foreignOrigin(r)
		if origin == "" {
			next.ServeHTTP(w, r)
			return
		}

		allowed := s.allowsOrigin(r, origin)
		if allowed {
			w.Header().Set("Access-Control-Allow-Origin", origin)
			w.Header().Set("Access-Control-Expose-Headers", exposedHeaders)
		}
		if r.Method == http.MethodOptions {
			answerPreflight(w, allowed)
			return
		}
		next.ServeHTTP(w, withOnlyBearer(r))
	})
}

// foreignOrigin returns the origin of the page that sent a request, unless that is this server.
func foreignOrigin(r *http.Request) string {
	origin := r.Header.Get("Origin")
	if _, host, _ := strings.Cut(origin, "://"); host == r.Host || r.Header.Get("Sec-Fetch-Site") == "same-origin" {
		return ""
	}
	return origin
}

// allowsOrigin ignores "*" on a node that asks for no token, where it would open the data to every web site.
func (s *Server) allowsOrigin(r *http.Request, origin string) bool {
	return slices.Contains(s.cfg.AllowedOrigins, origin) ||
		slices.Contains(s.cfg.AllowedOrigins, "*") && !s.deps.Auth.IsOpen(r.Context())
}

func answerPreflight(w http.ResponseWriter, allowed bool) {
	if !allowed {
		problem.Write(w, errs.New(errs.Denied, "other-site", "pages of this origin may not call endpoints").
			WithHint("the operator can add it to --allowed-origins"))
		return
	}

	w.Header().Set("Access-Control-Allow-Methods", "GET, HEAD")
	w.Header().Set("Access-Control-Allow-Headers", "Authorization, Content-Type, If-None-Match, If-Range, Range")
	w.Header().Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
}

func withOnlyBearer(r *http.Request) *http.Request {
	if auth.BearerToken(r) != "" { // it takes precedence over all other credentials
		return r
	}

	r = r.Clone(r.Context())
	r.Header.Del("Cookie")
	r.Header.Del("Authorization")
	if r.TLS != nil {
		r.TLS = new(*r.TLS)
		r.TLS.VerifiedChains = nil
	}
	return r
}
