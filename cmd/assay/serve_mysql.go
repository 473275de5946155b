package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/mysql"
	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/config"
)

// mysqlCertFile is the self-signed certificate in the data directory.
const mysqlCertFile = "mysql-cert.pem"

// mysqlEndpoint is a node's MySQL port. Without --mysql its methods do nothing.
type mysqlEndpoint struct {
	settings *config.Settings
	listener net.Listener
}

// listenMySQL opens the port. The caller must call close.
func listenMySQL(s *config.Settings) (*mysqlEndpoint, error) {
	if s.MySQL == "" {
		return &mysqlEndpoint{}, nil
	}
	listener, err := net.Listen("tcp", s.MySQL)
	if err != nil {
		return nil, fmt.Errorf("listen on the MySQL address: %w", err)
	}
	s.MySQL = listener.Addr().String()
	return &mysqlEndpoint{settings: s, listener: listener}, nil
}

func (e *mysqlEndpoint) close() {
	if e.listener != nil {
		e.listener.Close()
	}
}

// serve accepts clients and starts to drain when ctx is done. stop drains too, and waits for the last client.
func (e *mysqlEndpoint) serve(
	ctx context.Context, n *node.Node, users *auth.Service, api *server.Server, log *slog.Logger,
) (stop func(), err error) {
	if e.listener == nil {
		return func() {}, nil
	}
	tlsConfig, err := mysqlTLS(e.settings, log)
	if err != nil {
		return nil, err
	}

	srv := mysql.Start(e.listener, mysql.Config{
		Engine:    n.Engine(),
		Loader:    n.Loader(),
		Catalog:   n.Catalog(),
		Auth:      users,
		Shared:    api,
		TLS:       tlsConfig,
		Logger:    log.With("part", "mysql"),
		MaxUpload: e.settings.MaxUpload,
		Memory:    int(n.Memory("limit") / 32),
	})
	log.Info("accepting MySQL clients", "address", e.settings.MySQL)

	stop = func() {
		drain, cancel := context.WithTimeout(context.Background(), e.settings.DrainTimeout)
		defer cancel()
		srv.Shutdown(drain)
	}
	context.AfterFunc(ctx, stop)
	return stop, nil
}

// mysqlTLS uses the certificate of the HTTP API, or else a self-signed one.
func mysqlTLS(s *config.Settings, log *slog.Logger) (*tls.Config, error) {
	if s.TLSCert != "" {
		return httpsConfig(s, log)
	}

	machine, _ := os.Hostname()
	host, _, _ := net.SplitHostPort(s.MySQL)
	pair, err := certs.SelfSigned(filepath.Join(s.Data, mysqlCertFile), filepath.Join(s.Data, "mysql-key.pem"),
		[]string{"localhost", "127.0.0.1", "::1", machine, host})
	if err != nil {
		return nil, fmt.Errorf("create a certificate for MySQL clients: %w", err)
	}
	return &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}, nil
}
