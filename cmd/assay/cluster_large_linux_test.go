package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/storage/testtier"
)

// The steps share one cluster, because starting it takes most of the time.
func TestLargeCluster(t *testing.T) {
	testtier.Integration(t, "runs twelve nodes")
	f := newLargeFleet(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"a shuffle needs few connections", f.checkConnections},
		{"a join builds once on each node", f.checkJoinBuilds},
		{"a throttled store fails no query", f.checkThrottledQueries},
		{"a query outlives the leader's zone", f.checkZoneFailure},
		{"a load waits for no listing", f.checkLoadAfterElection},
		{"the audit log names all sources", f.checkAuditedSources},
	} {
		passed := t.Run(step.name, func(sub *testing.T) {
			f.t = sub
			defer func() { f.t = t }()
			step.run(sub)
		})
		if !passed {
			return // the next step depends on the state that this one leaves
		}
	}
}

// connectionsTo counts the established TCP connections from a member's process to the peer ports of other members.
func (m *member) connectionsTo(t *testing.T, others []*member) (count int) {
	process := fmt.Sprint("/proc/", m.p.cmd.Process.Pid)
	descriptors, err := filepath.Glob(process + "/fd/*")
	noError(t, err)
	owned := map[string]bool{}
	for _, descriptor := range descriptors {
		if target, err := os.Readlink(descriptor); err == nil { // it may have been closed meanwhile
			owned[target] = true
		}
	}
	peerPorts := map[string]bool{}
	for _, other := range others {
		peerPorts[fmt.Sprintf("%04X", netip.MustParseAddrPort(other.peer).Port())] = true
	}

	sockets, err := os.ReadFile(process + "/net/tcp")
	noError(t, err)
	const remoteAddress, state, inode, established = 2, 3, 9, "01" // see proc_net(5)
	for line := range strings.Lines(string(sockets)) {
		fields := strings.Fields(line)
		_, port, _ := strings.Cut(fields[remoteAddress], ":")
		if fields[state] == established && peerPorts[port] && owned["socket:["+fields[inode]+"]"] {
			count++
		}
	}
	return count
}

// checkConnections pauses several queries, each of which has left 64 buffers on the nodes.
func (f *largeFleet) checkConnections(t *testing.T) {
	const queries, peers = 4, largeNodes - 1
	coordinator := f.members[5]
	before := coordinator.connectionsTo(t, f.members)

	var during int
	var pauseQueries func(left int)
	pauseQueries = func(left int) {
		if left == 0 {
			during = coordinator.connectionsTo(t, f.members)
			return
		}
		noError(t, twoShufflesQuery().check(coordinator, func() { pauseQueries(left - 1) }))
	}
	pauseQueries(queries)

	// Each query holds a lease. The queries start in turn, so they share the pooled connections of their tasks and
	// fetches: two of each for a peer, and as many again for hedged requests.
	const pooled = 8
	t.Logf("the coordinator had %d connections before the queries, and %d during them", before, during)
	if during < peers || during-before > (queries+pooled)*peers {
		t.Errorf("%d paused queries have taken %d more connections to %d peers", queries, during-before, peers)
	}
}

func (f *largeFleet) checkJoinBuilds(t *testing.T) {
	noError(t, joinQuery().check(f.members[5], nil))
	plan := queryCSV(t, f.members[5].url, distributed+"EXPLAIN ANALYZE "+joinQuery().sql)
	nodes := regexp.MustCompile(`Receive stage 2 rows=(\d+)`).FindAllStringSubmatch(plan, -1)
	received := 0
	for _, node := range nodes {
		rows, err := strconv.Atoi(node[1])
		noError(t, err)
		received += rows
	}
	// A busy machine may break a lease, after which that node builds again. There are 64 tasks.
	if builds := received / labsPatients; builds == 0 || builds > 2*largeNodes {
		t.Errorf("%d nodes have built the table %d times:\n%s", len(nodes), builds, plan)
	}
}

func (f *largeFleet) checkThrottledQueries(t *testing.T) {
	defer f.throttle()()
	f.bucket.TakeCounts()
	var queries errgroup.Group
	for _, m := range f.members[:4] {
		queries.Go(func() error { return coldQuery().check(m, nil) })
	}
	noError(t, queries.Wait())
	if counts := f.bucket.TakeCounts(); counts.Throttled == 0 || counts.Ranges < coldSegments {
		t.Errorf("the queries did not meet a throttled store: %+v", counts)
	}
}

// segmentFiles returns the size of each segment on the disks of some members, by its path.
func segmentFiles(members []*member) map[string]int64 {
	files := map[string]int64{}
	for _, m := range members {
		filepath.Walk(m.data, func(path string, info os.FileInfo, err error) error {
			if err == nil && strings.HasSuffix(path, ".parquet") {
				files[path] = info.Size()
			}
			return nil
		})
	}
	return files
}

// checkZoneFailure leaves the zone down, and the listings of the next leader unanswered.
func (f *largeFleet) checkZoneFailure(t *testing.T) {
	f.awaitSpreadVoters()
	zone, survivors := f.zoneOf(f.leader())
	coordinator := survivors[0]
	before := segmentFiles(survivors)
	recomputed := coordinator.recomputations()

	f.listingsHang.Store(true)
	noError(t, twoShufflesQuery().check(coordinator, func() { killAll(zone...) }))
	f.members = survivors
	if coordinator.recomputations() == recomputed {
		t.Error("the zone held no buffer of the query")
	}
	for _, q := range []knownQuery{windowQuery(), sortedQuery(), sourcesQuery()} {
		noError(t, q.check(survivors[1], nil))
	}

	var downloaded int64
	for path, size := range segmentFiles(survivors) {
		downloaded += size - before[path]
	}
	if downloaded > 0 {
		t.Errorf("the other zones have downloaded %d bytes of segments", downloaded)
	}
}

func (f *largeFleet) checkLoadAfterElection(t *testing.T) {
	defer f.listingsHang.Store(false)
	eventually(t, func() error {
		if f.hungListings.Load() == 0 {
			return errors.New("no new leader lists the mirror")
		}
		return nil
	})

	ctx, cancel := context.WithTimeout(t.Context(), healthyFor)
	defer cancel()
	body, _ := file(1, 100)
	op := operation{at: slotKey{table: "late"}, values: slotValues("H0000", "ack", "mirror"), body: body}
	eventually(t, func() error {
		if status, text, _ := op.send(ctx, f.members[0].url); status/100 != 2 {
			return fmt.Errorf("a load that waits for the mirror: status %d: %s", status, text)
		}
		return nil
	})
}

// Later entries only refer to the list of sources. Another node must still tell whose rows they read.
func (f *largeFleet) checkAuditedSources(t *testing.T) {
	c := &tenants{t: t, urls: []string{f.members[0].url}, tokens: map[string]string{}}
	c.addUsers()
	f.signInAs(c.tokens["root"])
	const queries = 3
	for range queries {
		noError(t, sourcesQuery().check(f.members[0], nil))
	}

	eventually(t, func() error {
		lists, err := f.members[1].query("SELECT sources FROM assay.audit " +
			"WHERE table_names = 'visits' AND outcome = 'started'")
		if named := strings.Count(lists, "H"); err == nil && named != queries*largeSources {
			return fmt.Errorf("%d entries name %d sources: %.200s", queries, named, lists)
		}
		return err
	})
}

// Nodes of the last release and of this source coordinate shuffles and joins for each other, also while one dies.
func TestUpgradeKeepsShufflesWorking(t *testing.T) {
	notShort(t)
	flags := []string{"--replicas", "2", "--compact", "off", "--mirror", "none", "--result-cache", "off"}
	f := newFleet(t, 4, site{release: lastRelease().binary(t), flags: flags})
	f.loadSources("labs", 24, labsRows/24)
	f.loadSources("patients", 1, labsPatients)
	old, upgraded := f.members[:2], f.members[2:]
	for _, m := range upgraded {
		m.bin = f.bin
		f.restart(m.id)
		f.healthy()
	}

	for _, c := range []struct {
		coordinator, victim *member
		interrupted         knownQuery
	}{{old[0], upgraded[1], wideWindowQuery()}, {upgraded[0], old[1], twoShufflesQuery()}} {
		for _, q := range []knownQuery{joinQuery(), windowQuery(), twoShufflesQuery(), sortedQuery(), zoneQuery()} {
			noError(t, q.check(c.coordinator, nil))
		}
		if err := c.interrupted.check(c.coordinator, c.victim.p.kill); err != nil {
			f.fail("%v", err)
		}
		c.victim.start()
		f.healthy()
	}
}
