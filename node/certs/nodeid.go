package certs

import (
	"crypto/x509"
	"net/url"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// maxIDBytes keeps a node id short enough for a file name and a common name.
const maxIDBytes = 63

// CheckID validates a node id: letters, digits, dots, dashes and underscores, starting with a letter or digit.
func CheckID(id string) error {
	bad := strings.IndexFunc(id, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' ||
			r == '-' || r == '_')
	})
	if id == "" || len(id) > maxIDBytes || bad >= 0 || strings.ContainsRune("._-", rune(id[0])) {
		return errs.New(errs.Invalid, "bad-node-id", "%q cannot be the id of a node", id).
			WithHint("use up to %d letters, digits, dots, dashes and underscores, beginning with a letter or digit",
				maxIDBytes)
	}
	return nil
}

// nodeURI returns the subject alternative name that identifies a node.
func nodeURI(id string) *url.URL { return &url.URL{Scheme: "assay", Host: "node", Path: "/" + id} }

// NodeOf returns the id of the node that a certificate names: in its URI assay://node/ID, else in its common name.
func NodeOf(c *x509.Certificate) (string, error) {
	id, found := "", false
	for _, u := range c.URIs {
		if u.Scheme != "assay" {
			continue
		}
		if found {
			return "", errs.New(errs.Unauthed, "bad-certificate", "the certificate names more than one node")
		}
		if u.Host != "node" {
			return "", errs.New(errs.Unauthed, "bad-certificate", "the certificate's name %q is not assay://node/ID", u)
		}
		id, found = strings.TrimPrefix(u.Path, "/"), true
	}

	if !found {
		id = c.Subject.CommonName
	}
	if err := CheckID(id); err != nil {
		return "", errs.New(errs.Unauthed, "bad-certificate", "the certificate names no node: %w", err)
	}
	return id, nil
}
