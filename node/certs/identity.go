package certs

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

const (
	reloadInterval        = 5 * time.Second
	expiryWarningInterval = 24 * time.Hour
)

// Identity holds this node's certificate and trusted roots, from the most recent valid files.
type Identity struct {
	dir     string
	log     *slog.Logger
	current atomic.Pointer[credentials]
	stop    chan struct{}
	done    chan struct{}
	once    sync.Once

	failures atomic.Pointer[loop.Failures]

	mu          sync.Mutex
	lastError   string // suppresses repeated log lines
	lastWarning time.Time
}

// Open loads a node's certificate directory and watches it until Close. Invalid files fail Open; on reload they are
// only logged.
func Open(dir string, log *slog.Logger) (*Identity, error) {
	f, err := loadCredentials(dir)
	if err != nil {
		return nil, err
	}
	if err := f.validate(time.Now()); err != nil {
		return nil, errs.New(errs.Invalid, "bad-certificate", "%s: %w", filepath.Join(dir, CertFile), err).
			WithHint("assay cert show %s says what to do", dir)
	}

	i := &Identity{dir: dir, log: log, stop: make(chan struct{}), done: make(chan struct{})}
	i.current.Store(f)
	i.warnIfKeyReadable()
	i.warnIfExpiring(time.Now())
	go i.watch()
	return i, nil
}

// ReportTo says where to report files that are rejected on reload.
func (i *Identity) ReportTo(failures *loop.Failures) { i.failures.Store(failures) }

// Close stops watching the files. The Identity remains usable.
func (i *Identity) Close() {
	i.once.Do(func() { close(i.stop) })
	<-i.done
}

// Node returns the node id in the certificate. It never changes.
func (i *Identity) Node() string { return i.current.Load().node }

// Until returns the expiry time of the current certificate.
func (i *Identity) Until() time.Time { return i.current.Load().pair.Leaf.NotAfter }

// GossipKeys returns the path of the gossip key file.
func (i *Identity) GossipKeys() string { return filepath.Join(i.dir, GossipFile) }

func (i *Identity) watch() {
	defer close(i.done)
	tick := time.NewTicker(reloadInterval)
	defer tick.Stop()
	for {
		select {
		case <-i.stop:
			return
		case now := <-tick.C:
			err := loop.Transient(i.Reload()) // the files are replaced one by one
			i.failures.Load().ReportItem(context.Background(), loop.Credentials, "certificate", err)
			i.warnIfExpiring(now)
		}
	}
}

// Reload rereads the files now. If they are rejected, it returns the reason and logs it once.
func (i *Identity) Reload() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	files, digest, err := readIdentityFiles(i.dir)
	if err == nil && digest == i.current.Load().digest {
		i.lastError = ""
		return nil
	}

	var f *credentials
	if err == nil {
		f, err = i.parseReplacement(files, digest)
	}
	if err != nil {
		if text := err.Error(); text != i.lastError {
			i.lastError = text
			i.log.Warn("new certificates were rejected, the old ones stay in use", "dir", i.dir, "error", err)
		}
		return err
	}

	i.lastError = ""
	i.current.Store(f)
	i.log.Info("reloaded certificates", "dir", i.dir, "until", f.pair.Leaf.NotAfter)
	return nil
}

// parseReplacement parses new files and refuses those that would cut this node off.
func (i *Identity) parseReplacement(files [3][]byte, digest [sha256.Size]byte) (*credentials, error) {
	f, err := parseCredentials(files)
	if err != nil {
		return nil, err
	}
	f.digest = digest
	if old := i.Node(); f.node != old {
		return nil, errs.New(errs.Conflict, "other-node", "%s names node %s, this is node %s", CertFile, f.node, old)
	}
	return f, f.validate(time.Now())
}

// warnIfExpiring logs a daily warning once renewal is due.
func (i *Identity) warnIfExpiring(now time.Time) {
	until := i.Until()
	if now.Before(until.Add(-renewAhead)) || now.Sub(i.lastWarning) < expiryWarningInterval {
		return
	}
	i.lastWarning = now
	i.log.Warn("the certificate of this node expires soon: renew it with assay cert renew and copy it here",
		"dir", i.dir, "until", until)
}

func (i *Identity) warnIfKeyReadable() {
	name := filepath.Join(i.dir, KeyFile)
	if st, err := os.Stat(name); err == nil && st.Mode().Perm()&0o007 != 0 {
		i.log.Warn("every user of this machine can read the node's private key: restrict it with chmod o=",
			"file", name)
	}
}

// Server returns a TLS 1.3 configuration that requires a node certificate from clients. Use NodeOf to identify them.
func (i *Identity) Server() *tls.Config {
	return &tls.Config{
		MinVersion:                  tls.VersionTLS13,
		ClientAuth:                  tls.RequireAnyClientCert,
		SessionTicketsDisabled:      true,
		DynamicRecordSizingDisabled: true,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &i.current.Load().pair, nil
		},
		VerifyConnection: func(cs tls.ConnectionState) error {
			return i.verifyPeer(cs, x509.ExtKeyUsageClientAuth, "")
		},
	}
}

// Client returns a TLS configuration that accepts only the node want, or any node if want is empty.
func (i *Identity) Client(want string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, DynamicRecordSizingDisabled: true,
		InsecureSkipVerify: true, // VerifyConnection checks the chain and node id, not the host name
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &i.current.Load().pair, nil
		},
		VerifyConnection: func(cs tls.ConnectionState) error {
			return i.verifyPeer(cs, x509.ExtKeyUsageServerAuth, want)
		},
	}
}

func (i *Identity) verifyPeer(cs tls.ConnectionState, usage x509.ExtKeyUsage, want string) error {
	if len(cs.PeerCertificates) == 0 {
		return errs.New(errs.Unauthed, "no-certificate", "the peer presented no certificate")
	}
	if err := i.current.Load().verifyChain(cs.PeerCertificates, usage, time.Now()); err != nil {
		return errs.New(errs.Unauthed, "bad-certificate", "the certificate of the other side (%s) is refused: %w",
			cs.PeerCertificates[0].Subject.CommonName, err).
			WithHint("all nodes need certificates from the same authority; assay cert show explains what is wrong " +
				"with them")
	}

	node, err := NodeOf(cs.PeerCertificates[0])
	if err != nil {
		return err
	}
	if want != "" && node != want {
		return errs.New(errs.Unavailable, errcode.WrongNode, "node %s answers there, not node %s", node, want)
	}
	return nil
}
