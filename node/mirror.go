package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// ownerFile holds the identity of this node's catalog: a mirror belongs to one.
const ownerFile = "CATALOG-ID"

// noMirror is the setting that does without one.
const noMirror = "none"

// mirroring is the mirror of a running node.
type mirroring struct {
	*mirror.Mirror
	location string
	stop     context.CancelFunc
	wait     sync.WaitGroup
}

// openMirror prepares mirroring to the object store that the settings name: by default a folder beside the data, which is none for several nodes.
func (n *Node) openMirror(ctx context.Context) error {
	owner, err := n.owner(ctx)
	if err != nil {
		return err
	}
	var objects object.Store
	location := ""
	if n.settings.Mirror != noMirror && (n.settings.Mirror != "" || n.peers == nil) {
		if location, err = MirrorURL(n.settings.Mirror, n.settings.Data); err != nil {
			return err
		}
		if objects, err = object.Open(ctx, location); err != nil {
			return fmt.Errorf("open the mirror: %w", err)
		}
	}
	if n.peers != nil {
		err := n.patiently(ctx, "the cluster to say where it mirrors to", func(ctx context.Context) error {
			return mirror.Agree(ctx, n.catalog, objects, config.MaskURL(location), n.peers.anew)
		})
		if err != nil {
			return err
		}
	}
	if objects == nil {
		return nil
	}
	n.backups = backup.New(n.backupConfig(objects))
	cfg := mirror.Config{Objects: objects, Catalog: n.catalog, Source: n.store, Logger: n.log.With("part", "mirror"), Owner: owner, Needed: n.backups.Needed}
	if n.peers != nil {
		cfg.Cluster = n.mirrorCluster()
	}
	n.mirror = &mirroring{location: location, Mirror: mirror.New(cfg), stop: func() {}}
	n.store.SetFetcher(n.mirror.Mirror)
	return nil
}

// backupConfig keeps backups beside the mirror.
func (n *Node) backupConfig(objects object.Store) backup.Config {
	c := backup.Config{Objects: objects, Catalog: n.catalog, Logger: n.log.With("part", "backup"), Leads: n.catalog.IsLeader, Keep: n.settings.BackupKeep}
	if n.settings.BackupKeep > 0 {
		c.Every = n.settings.BackupEvery
	}
	return c
}

// mirrorCluster is what the mirror needs to know where several nodes share it.
func (n *Node) mirrorCluster() *mirror.Cluster {
	p := n.peers
	return &mirror.Cluster{
		Self: p.self, Lead: n.catalog.LeaderTerm, Confirm: n.catalog.VerifyLeader, Barrier: n.catalog.Barrier, Peers: p.port,
		Leader:  func() string { id, _ := n.catalog.Leader(); return id },
		Members: func() []string { return append(p.live(), p.self) },
		Holders: func(id schema.ID) []string { return n.copies.Holders(id) },
	}
}

// startMirror begins to mirror, when all that it asks is there.
func (n *Node) startMirror(context.Context) error {
	m := n.mirror
	if m == nil {
		return nil
	}
	if n.peers != nil {
		for pattern, h := range m.Handlers() {
			n.peers.port.Handle(pattern, h)
		}
	}
	var run context.Context
	run, m.stop = context.WithCancel(context.Background())
	m.wait.Go(func() {
		if err := m.Run(run); err != nil {
			n.log.Error("the mirror has stopped", "error", err)
		}
	})
	if n.peers == nil { // in a cluster it is the others that a damaged catalog comes back from
		m.wait.Go(func() { n.watchComplete(run) })
	}
	return nil
}

// watchComplete keeps the note on whether the mirror holds everything.
func (n *Node) watchComplete(ctx context.Context) {
	tick := time.NewTicker(completeEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if err := n.noteComplete(); err != nil {
			n.log.Warn("a damaged catalog could not be rebuilt from the mirror by itself", "error", err)
		}
	}
}

func (n *Node) noteComplete() error {
	return n.complete.update(func() (uint64, bool) {
		index, settled := n.catalog.FullyApplied()
		st := n.mirror.Status()
		return index, settled && st.Index >= index && len(st.Damaged) == 0
	})
}

// MirrorURL is the mirror that a setting means.
func MirrorURL(setting, data string) (string, error) {
	if setting != "" {
		return setting, nil
	}
	dir, err := filepath.Abs(filepath.Join(data, mirrorDir))
	if err != nil {
		return "", fmt.Errorf("find the mirror's folder: %w", err)
	}
	return (&url.URL{Scheme: "file", Path: filepath.ToSlash(dir)}).String(), nil
}

// owner is the catalog's identity. A copy lies in the data folder, for the day on which the catalog cannot be read.
func (n *Node) owner(ctx context.Context) (string, error) {
	raw, err := os.ReadFile(n.path(ownerFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("read the catalog's identity: %w", err)
	}
	kept := strings.TrimSpace(string(raw))
	var id string
	identify := func(ctx context.Context) (err error) { id, err = mirror.Identify(ctx, n.catalog, kept); return err }
	if n.peers == nil {
		err = identify(ctx)
	} else {
		err = n.patiently(ctx, "the catalog's name", identify)
	}
	if err != nil || id == kept {
		return id, err
	}
	return id, WriteOwner(n.settings.Data, id)
}

// WriteOwner gives a data folder the identity of a catalog: a restored node goes on under the one that it was restored from.
func WriteOwner(data, id string) error {
	if err := writeDurably(filepath.Join(data, ownerFile), id+"\n"); err != nil {
		return fmt.Errorf("write the catalog's identity: %w", err)
	}
	return nil
}

func (m *mirroring) close() error {
	m.stop()
	m.wait.Wait()
	return nil
}

// mirrorView is the mirror in /v1/cluster.
type mirrorView struct {
	Location string `json:"location"`
	Index    uint64 `json:"catalog_index"`
	Objects  int    `json:"objects_behind"`
	Bytes    int64  `json:"bytes_behind"`
	Log      int    `json:"commands_behind"`
	Error    string `json:"error,omitempty"`

	Damaged []string `json:"damaged_segments,omitempty"` // no sound copy is known
}

func (m *mirroring) view() mirrorView {
	st := m.Status()
	return mirrorView{config.MaskURL(m.location), st.Index, st.Objects, st.Bytes, st.LogBehind, st.Error, st.Damaged}
}
