package config

import (
	"net/url"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Origins returns AllowedOrigins as browsers write them: in lower case, without a default port or a final slash.
func (s *Settings) Origins() (origins []string) {
	for _, origin := range s.AllowedOrigins {
		origin = strings.TrimSuffix(strings.ToLower(origin), "/")
		defaultPort := ":80"
		if strings.HasPrefix(origin, "https:") {
			defaultPort = ":443"
		}
		origins = append(origins, strings.TrimSuffix(origin, defaultPort))
	}
	return origins
}

func (s *Settings) checkOrigins() error {
	for _, origin := range s.Origins() {
		u, err := url.Parse(origin)
		plain := err == nil && u.Host != "" && (origin == "http://"+u.Host || origin == "https://"+u.Host)
		if origin != "*" && (!plain || strings.Contains(origin, "*")) {
			return errs.New(errs.Invalid, "bad-setting", "allowed-origins: %q is not https://HOST[:PORT] or *",
				MaskURL(origin))
		}
	}
	return nil
}
