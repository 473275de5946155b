package auth

import (
	"net"
	"net/http"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// CheckSite guards against cross-site request forgery. Browsers attach cookies, Basic credentials and certificates on
// their own, and an open node needs none at all. An open node is also guarded against DNS rebinding.
func (s *Service) CheckSite(r *http.Request) error {
	if err := http.NewCrossOriginProtection().Check(r); err != nil {
		return errs.New(errs.Denied, "other-site", "cross-site requests are not allowed").
			WithHint("use a non-browser client, or a bearer token on a node that has users or --token-file; " +
				"a proxy must pass the Host header on")
	}
	if r.TLS == nil && !isLocalName(r.Host) && s.IsOpen(r.Context()) {
		return errs.New(errs.Denied, "other-site",
			"host name %q is not accepted without token authentication, to prevent DNS rebinding", r.Host).
			WithHint("connect or proxy to 127.0.0.1 or localhost, or start the node with --auth required")
	}
	return nil
}

// isLocalName reports whether a host is an IP address or a name that no outsider can register. The owner of any other
// name could point it at this machine and read the responses from a web page. Under TLS, the certificate prevents that.
func isLocalName(hostport string) bool {
	host, _, err := net.SplitHostPort(hostport)
	if err != nil {
		host = strings.Trim(hostport, "[]")
	}
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	return !strings.Contains(host, ".") || strings.HasSuffix(host, ".localhost") || net.ParseIP(host) != nil
}
