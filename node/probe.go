package node

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/raft/catalog"
)

// probeTimeout is how long a member has to present its certificate.
const probeTimeout = 5 * time.Second

// reachableMembers lists the members that are up at their catalog addresses. It needs no client certificate, because a
// server presents its own first. A member that accepts the connection and stays silent counts as up: it is hung and may
// come back.
func reachableMembers(ctx context.Context, members []catalog.Member) (ids []string) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	up := make([]bool, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() { up[i] = probeMember(ctx, m) })
	}

	wg.Wait()
	for i, m := range members {
		if up[i] {
			ids = append(ids, m.ID+" at "+m.Address)
		}
	}
	return ids
}

func probeMember(ctx context.Context, m catalog.Member) bool {
	raw, err := (&net.Dialer{}).DialContext(ctx, "tcp", m.Address)
	if err != nil {
		return false
	}
	defer raw.Close()

	node := ""
	t := tls.Client(raw, &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // nothing is sent, and an impostor can only block a recovery
		VerifyConnection: func(s tls.ConnectionState) (err error) {
			node, err = certs.NodeOf(s.PeerCertificates[0])
			return err
		},
	})
	err = t.HandshakeContext(ctx)
	return node == m.ID || errors.Is(err, context.DeadlineExceeded)
}
