package main

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
)

// trusting returns a client's configuration with the certificates of a file as its only authorities.
func trusting(t *testing.T, file string) *tls.Config {
	t.Helper()
	certificates, err := os.ReadFile(file)
	noError(t, err)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(certificates)
	return config
}

func TestMySQLBeyondLoopback(t *testing.T) {
	notShort(t)
	network, data := newHosts(t), t.TempDir()
	host := network.add(t, 1)
	network.add(t, 2)
	start := func(flags ...string) (*process, error) {
		args := network.inside(1, []string{binary(t), "serve", "--data", data, "--mysql", host + ":3306"})
		return launchCommand(t, exec.Command(args[0], append(args[1:], flags...)...))
	}

	if _, err := start(); err == nil || !strings.Contains(err.Error(), "beyond loopback needs authentication") {
		t.Fatalf("without authentication: %v", err)
	}
	const token = "0123456789abcdef0123456789abcdef"
	_, err := start("--token-file", localFile(t, "ops "+token+"\n"))
	noError(t, err)

	config := trusting(t, data+"/"+mysqlCertFile)
	config.ServerName = host
	noError(t, mysql.RegisterTLSConfig("remote", config))
	n := &mysqlNode{address: strings.TrimPrefix(network.proxy(t, 2, host+":3306"), "http://")}
	_, err = n.dial(t, "ops", token, "assay")
	wantMySQLError(t, err, "3159 (HY000): Connections using insecure transport are prohibited")
	_, err = n.dial(t, "ops", "", "assay?tls=remote")
	wantMySQLError(t, err, "1045")

	c, err := n.dial(t, "ops", token, "assay?tls=remote")
	noError(t, err)
	c.mentions(hostIP(2), "SHOW PROCESSLIST")
}

// testMySQLCertificates signs in to the node of TestClientCertificates.
func testMySQLCertificates(t *testing.T, p *process, dir string) {
	n := &mysqlNode{address: mysqlAddress(t, p)}
	dial := func(user, holder string) (*mysqlConn, error) {
		pair, err := tls.LoadX509KeyPair(dir+holder+"/node.crt", dir+holder+"/node.key")
		noError(t, err)
		config := trusting(t, dir+"/ours/ca/ca.crt")
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
		noError(t, mysql.RegisterTLSConfig("holder", config))
		return n.dial(t, user, "", "assay?tls=holder")
	}

	for _, claimed := range []string{"lab", "root"} { // the certificate decides
		c, err := dial(claimed, "/ours/gateway")
		noError(t, err)
		c.returns("lab", "SELECT CURRENT_USER()")
	}
	_, err := dial("root", "/ours/root")
	wantMySQLError(t, err, "1045")
	if _, err := dial("lab", "/theirs/gateway"); err == nil {
		t.Error("another authority's certificate was accepted")
	}
}
