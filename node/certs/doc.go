// Package certs manages the credentials that nodes use to authenticate each other: node certificates, their certificate
// authority and the gossip keys.
//
// An [Authority] is a directory that `assay cert` maintains on an operator's machine. It contains ca/, with the signing
// key, and one directory per node with the four files to copy to that node:
//
//	ca.crt      trusted authorities; more than one during a rotation
//	node.crt    the node's certificate and any intermediates
//	node.key    its private key
//	gossip.key  base64 gossip keys, one per line; the first encrypts, all decrypt
//
// An [Identity] serves such a directory to a running node. One goroutine reloads the files every few seconds until
// Close; invalid files are logged and the previous ones stay in use. It is safe for concurrent use.
//
// Certificates from an external authority also work if they allow both server and client authentication. The node id
// comes from the subject alternative name assay://node/ID or, failing that, the common name. Any certificate that
// chains to ca.crt can request to join, so the authority should be dedicated to this cluster.
package certs
