package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/storage/bytesize"
)

// Recommended resources. A node works with less, but more slowly.
const (
	minMemory    = 2 << 30
	minOpenFiles = 16_384
	minFreeDisk  = 10 << 30
	slowSync     = 20 * time.Millisecond
	syncRounds   = 9
)

func checkMemory() finding {
	if has := node.MachineMemory(); has < minMemory {
		return failed("memory", "provide at least 2 GiB, or large queries will spill to disk", "this machine has %s",
			bytesize.Format(has))
	}
	return passed("memory", "this machine has %s", bytesize.Format(node.MachineMemory()))
}

func checkOpenFiles() finding {
	limit, err := maxOpenFiles()
	if err != nil {
		return skipped("open files", "the limit cannot be read: %s", err)
	}
	if limit < minOpenFiles {
		return failed("open files", "raise it with ulimit -n 65536, or LimitNOFILE=65536 in the systemd unit",
			"the limit is only %d", limit)
	}
	return passed("open files", "the limit is %d", limit)
}

// checkDisk checks free space and fsync latency. Every load waits for several fsyncs.
func checkDisk(data string, minFree int64) []finding {
	dir := data
	for errors.Is(statError(dir), os.ErrNotExist) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir) // the node creates missing directories
	}

	space := skipped("disk", "cannot determine free space")
	if d := admin.DiskOf(dir); d != nil {
		space = passed("disk", "%s of %s are free at %s", bytesize.Format(d.Free), bytesize.Format(d.Total), dir)
		if d.Free < cmp.Or(minFree, min(minFreeDisk, d.Total/10)) {
			space = failed("disk", "free up space or use another disk", "only %s of %s are free at %s",
				bytesize.Format(d.Free), bytesize.Format(d.Total), dir)
		}
	}

	took, err := syncTime(dir)
	for retry := 0; retry < 3 && took > slowSync; retry++ { // the disk may only be busy for a moment
		time.Sleep(time.Second / 2)
		took, err = syncTime(dir)
	}

	switch {
	case err != nil:
		const remedy = "run this as the node's user, who alone should be able to write there"
		return []finding{space, failed("durable writes", remedy, "%s", err)}
	case took > slowSync:
		return []finding{
			space, failed("durable writes", "use a local SSD; fsync is slow or unreliable on network file systems",
				"fsync takes %s", took.Round(time.Millisecond)),
		}
	}
	return []finding{space, passed("durable writes", "fsync takes %s", took.Round(10*time.Microsecond))}
}

func statError(name string) error { _, err := os.Stat(name); return err }

// syncTime returns the median time to write and fsync 4 KiB.
func syncTime(dir string) (time.Duration, error) {
	f, err := os.CreateTemp(dir, ".assay-doctor-*")
	if err != nil {
		return 0, fmt.Errorf("write to %s: %w", dir, err)
	}
	defer os.Remove(f.Name())
	defer f.Close()

	took := make([]time.Duration, syncRounds)
	for i := range took {
		began := time.Now()
		if _, err := f.Write(make([]byte, 4096)); err != nil {
			return 0, fmt.Errorf("write to %s: %w", dir, err)
		}

		if err := f.Sync(); err != nil {
			return 0, fmt.Errorf("fsync in %s: %w", dir, err)
		}
		took[i] = time.Since(began)
	}
	slices.Sort(took)
	return took[syncRounds/2], nil
}

// checkCertificates checks the node's cluster certificates.
func checkCertificates(s *config.Settings) []finding {
	if s.Certs == "" {
		return []finding{skipped("certificates", "not needed for a standalone node")}
	}

	found, err := certs.Inspect(s.Certs)
	if err != nil {
		return []finding{failed("certificates", "create them with assay cert new", "%s", err)}
	}

	var all []finding
	for _, c := range found {
		switch {
		case c.Kind == "node" && c.Name != "" && s.IsSet("node-id") && c.Name != s.NodeID:
			all = append(all, failed("certificates", "use the directory that was created for this node",
				"%s belongs to node %s, but this is node %s", s.Certs, c.Name, s.NodeID))
		case c.State != "ok":
			all = append(all, failed("certificates", c.Advice, "%s is %s (expiry date %s)",
				c.File, c.State, c.Until.Format(time.DateOnly)))
		default:
			all = append(all, passed("certificates", "%s is valid until %s", c.File, c.Until.Format(time.DateOnly)))
		}
	}
	return all
}

// checkServerCertificate checks the one that clients see.
func checkServerCertificate(s *config.Settings, now time.Time) []finding {
	const check, notice = "tls_cert", 14 * 24 * time.Hour // automatic renewals come earlier
	if s.TLSCert == "" {
		return nil
	}
	pair, err := tls.LoadX509KeyPair(s.TLSCert, s.TLSKey)
	if err != nil {
		return []finding{failed(check, "set tls_cert and tls_key to a matching pair that you can read", "%s", err)}
	}

	from, until := pair.Leaf.NotBefore, pair.Leaf.NotAfter
	if now.Before(from) || until.Sub(now) < min(notice, until.Sub(from)/4) {
		return []finding{failed(check, "renew it, unless the clock is wrong", "%s is valid only from %s to %s",
			s.TLSCert, from.Format(time.DateOnly), until.Format(time.DateOnly))}
	}
	return []finding{passed(check, "%s is valid until %s", s.TLSCert, until.Format(time.DateOnly))}
}

// checkAddress reports the address that a cluster node would publish.
func checkAddress(ctx context.Context, s *config.Settings) []finding {
	if s.Certs == "" {
		return nil
	}

	address, err := node.AdvertisedAddress(ctx, s)
	if err != nil {
		return []finding{failed("address", "set advertise, and a fixed port in peer", "%s", err)}
	}
	return []finding{passed("address", "other nodes will connect to %s", cmp.Or(address, s.Peer))}
}

// checkTokenFile checks that the token file, if any, exists and is private.
func checkTokenFile(path string) []finding {
	if path == "" {
		return nil
	}

	switch info, err := os.Stat(path); {
	case err != nil:
		return []finding{failed("token file", "create it, or unset token-file", "%s", err)}
	case info.Mode().Perm()&0o006 != 0:
		return []finding{failed("token file", "chmod o-rw "+path, "every user of this machine has access to it")}
	}
	return []finding{passed("token file", "%s is private", path)}
}

// checkPorts checks that the addresses of a stopped node are free.
func checkPorts(s *config.Settings) []finding {
	var all []finding
	for _, p := range []struct{ flag, address string }{
		{"http", s.HTTP}, {"mysql", s.MySQL}, {"peer", s.Peer}, {"gossip", s.Gossip},
	} {
		if p.address == "" || (p.flag == "peer" || p.flag == "gossip") && s.Certs == "" {
			continue // not opened
		}
		l, err := net.Listen("tcp", p.address)
		if err != nil {
			all = append(all, failed("ports", "stop the process using it, or change --"+p.flag,
				"cannot listen on %s (%s)", p.address, oneLine(err.Error())))
			continue
		}
		l.Close()
		all = append(all, passed("ports", "%s is free for --%s", p.address, p.flag))
	}
	return all
}
