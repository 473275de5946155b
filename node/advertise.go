package node

import (
	"context"
	"net"

	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/gossip"
	"github.com/assaydb/assay/storage/errs"
)

// AdvertisedAddress returns the peer address to publish, or "" to use the listen address.
func AdvertisedAddress(ctx context.Context, s *config.Settings) (string, error) {
	if s.Advertise == "" && !isWildcard(s.Peer) {
		return "", nil
	}
	_, port, err := net.SplitHostPort(s.Peer)
	if err != nil || port == "0" {
		return "", errs.New(errs.Invalid, "bad-setting", "advertise needs a fixed port: peer is %q", s.Peer)
	}

	host := s.Advertise
	switch {
	case host != "":
	case !isWildcard(s.Gossip):
		host, _, err = net.SplitHostPort(s.Gossip)
	default:
		host, err = gossip.LocalHost(ctx, s.Join)
	}
	return net.JoinHostPort(host, port), err
}

// gossipHost returns the host to publish for gossip, or "" to use the listen address.
func gossipHost(s *config.Settings, peerAddress string) string {
	if s.Advertise == "" && !isWildcard(s.Gossip) {
		return ""
	}
	host, _, _ := net.SplitHostPort(peerAddress)
	return host
}

// isWildcard reports whether a listen address covers all interfaces.
func isWildcard(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	return host == "" || net.ParseIP(host).IsUnspecified()
}
