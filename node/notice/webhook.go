package notice

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Payload, headers and signature follow Standard Webhooks 1.0.0, so receivers can verify with its libraries.

const minKeyBytes = 24

func (s *Sender) checkWebhookSettings() error {
	for _, text := range s.cfg.WebhookURLs {
		if _, ok := parseWebhook(text); !ok {
			return errSetting("webhook-urls: the entry for %s is not a plain https URL", Describe(text)).
				WithHint("http is only for loopback")
		}
	}
	if len(s.cfg.WebhookURLs) == 0 {
		return nil
	}
	_, err := s.signingKey()
	return err
}

func (s *Sender) signingKey() ([]byte, error) {
	const how = `make one with: echo "whsec_$(openssl rand -base64 32)"`
	if s.cfg.WebhookSecretFile == "" {
		return nil, errSetting("webhook-urls needs webhook-secret-file").WithHint(how)
	}
	text, err := readSecret("webhook-secret-file", s.cfg.WebhookSecretFile)
	if err != nil {
		return nil, err
	}

	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(text, "whsec_"))
	if err != nil || len(key) < minKeyBytes {
		return nil, errSetting("webhook-secret-file must hold at least %d bytes in base64", minKeyBytes).WithHint(how)
	}
	return key, nil
}

// parseWebhook refuses a path that a server might resolve to one outside its prefix.
func parseWebhook(text string) (*url.URL, bool) {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.User != nil || u.Fragment != "" && u.Fragment != teamsFragment ||
		strings.Contains(u.Path, "..") || strings.ContainsAny(u.Path, `\%`) {
		return nil, false
	}
	u.Path = cmp.Or(u.Path, "/")
	if u.Scheme == "https" { // Teams writes the default port out
		u.Host = strings.TrimSuffix(u.Host, ":443")
	}
	return u, u.Scheme == "https" || u.Scheme == "http" && isLoopback(u.Hostname())
}

func (s *Sender) checkWebhook(to string) error {
	if strings.Contains(to, "/***") {
		return errs.New(errs.Invalid, "bad-destination", "this URL was concealed by an export; give the whole one")
	}
	u, ok := parseWebhook(to)
	covers := func(text string) bool {
		allowed, _ := parseWebhook(text)
		if allowed.Scheme != u.Scheme || !strings.EqualFold(allowed.Host, u.Host) {
			return false
		}
		isPrefix := strings.HasSuffix(allowed.Path, "/") && allowed.RawQuery == ""
		return u.RequestURI() == allowed.RequestURI() ||
			isPrefix && strings.HasPrefix(u.EscapedPath(), allowed.EscapedPath())
	}
	if !ok || !slices.ContainsFunc(s.cfg.WebhookURLs, covers) {
		return errDenied(to, "webhook-urls")
	}
	return nil
}

func (s *Sender) post(ctx context.Context, to string, n Notice) error {
	req, err := s.signedRequest(ctx, to, n)
	if err != nil {
		return err
	}

	// A redirect could lead off the operator's list.
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err != nil { // its outer layer quotes the whole URL
		return errs.New(errs.Unavailable, "webhook-failed", "%s did not answer: %w", Describe(to), errors.Unwrap(err))
	}
	defer resp.Body.Close()

	if resp.StatusCode/100 != 2 {
		return errs.New(errs.Unavailable, "webhook-failed", "%s answered with status %d: %s", Describe(to),
			resp.StatusCode, cmp.Or(webhookReason(req.URL, resp.Body), http.StatusText(resp.StatusCode)))
	}
	return nil
}

func (s *Sender) signedRequest(ctx context.Context, to string, n Notice) (*http.Request, error) {
	key, err := s.signingKey()
	if err != nil {
		return nil, err
	}
	u, _ := parseWebhook(to) // Send has checked it
	body, err := json.Marshal(payload(u, n))
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}

	attempt := strconv.FormatInt(time.Now().Unix(), 10)
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(n.ID + "." + attempt + "." + string(body)))

	req.Close = true
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "Assay")
	req.Header.Set("Webhook-Id", n.ID)
	req.Header.Set("Webhook-Timestamp", attempt)
	req.Header.Set("Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	return req, nil
}
