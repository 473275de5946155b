package definitions

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Whoever knows the URL of a chat's webhook can post to it. Files and plans therefore have only its host and a digest,
// which tells the webhooks of one host apart: https://hooks.example.org/***5d41402a.

const concealedPath = "/***"

func conceal(to string) string {
	u, err := url.Parse(to)
	if err != nil || u.Host == "" || u.RequestURI() == "/" {
		return to
	}
	return fmt.Sprintf("%s://%s%s%.4x", u.Scheme, u.Host, concealedPath, sha256.Sum256([]byte(to)))
}

// withoutSecrets returns a definition as it may be written or printed.
func withoutSecrets(d definition) definition {
	s, ok := d.(*schedule)
	if !ok {
		return d
	}
	shown := *s
	shown.Notify = nil
	for _, to := range s.Notify {
		shown.Notify = append(shown.Notify, conceal(to))
	}
	return &shown
}

// revealWebhooks puts the whole URLs back into the declared schedules. They come from the cluster or from the caller.
func revealWebhooks(declared, live set, given []string) error {
	known := slices.Clone(given)
	for _, o := range live {
		if s, ok := o.definition.(*schedule); ok {
			known = append(known, s.Notify...)
		}
	}
	whole := map[string]string{}
	for _, to := range known {
		whole[conceal(to)] = to
	}

	var refusals []error
	for _, o := range declared.sorted() {
		s, ok := o.definition.(*schedule)
		if !ok {
			continue
		}
		for i, to := range s.Notify {
			if !strings.Contains(to, concealedPath) {
				continue
			}
			if s.Notify[i], ok = whole[to]; !ok {
				refusals = append(refusals, o.explain(fmt.Errorf(
					"this cluster does not have the webhook %s; list its whole URL in ASSAY_NOTIFY_URLS", to)))
			}
		}
	}
	return firstErrors(refusals)
}
