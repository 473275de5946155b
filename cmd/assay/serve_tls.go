package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/assaydb/assay/node/config"
)

// httpsConfig returns the TLS configuration of the HTTP API, or nil if no certificate is set.
func httpsConfig(s *config.Settings, log *slog.Logger) (*tls.Config, error) {
	if s.TLSCert == "" {
		return nil, nil
	}

	cert := &reloadingCert{cert: s.TLSCert, key: s.TLSKey, log: log}
	if err := cert.reload(); err != nil {
		return nil, fmt.Errorf("load the TLS certificate: %w", err)
	}

	c := &tls.Config{GetCertificate: cert.get, MinVersion: tls.VersionTLS12}
	if s.TLSCA == "" {
		return c, nil
	}

	raw, err := os.ReadFile(s.TLSCA)
	if err != nil {
		return nil, fmt.Errorf("read the TLS authorities: %w", err)
	}

	c.ClientCAs, c.ClientAuth = x509.NewCertPool(), tls.RequireAndVerifyClientCert
	if s.TLSClientAuth == "optional" {
		c.ClientAuth = tls.VerifyClientCertIfGiven
	}
	if !c.ClientCAs.AppendCertsFromPEM(raw) {
		return nil, fmt.Errorf("%s contains no PEM certificate", s.TLSCA)
	}
	return c, nil
}

// certReloadEvery is how often the certificate files are reread.
const certReloadEvery = 10 * time.Second

// reloadingCert picks up a renewed certificate without a restart.
type reloadingCert struct {
	cert, key string
	log       *slog.Logger
	mu        sync.Mutex
	checked   time.Time
	pair      *tls.Certificate
}

func (r *reloadingCert) reload() error {
	pair, err := tls.LoadX509KeyPair(r.cert, r.key)
	if r.checked = time.Now(); err == nil {
		r.pair = &pair
	}
	return err
}

// get returns the last valid certificate. A reload can fail briefly when only one of the two files has been replaced.
func (r *reloadingCert) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.checked) > certReloadEvery {
		if err := r.reload(); err != nil {
			r.log.Warn("cannot reload the HTTPS certificate; still using the old one", "error", err)
		}
	}
	return r.pair, nil
}
