package admin

// checkZones warns if the loss of one zone would leave no quorum. With fewer than three zones, no choice of voters
// avoids that.
func (c *Cluster) checkZones() {
	if c.countFailureDomains() < 3 {
		return
	}

	voters, largest := 0, ""
	votes := map[string]int{}
	for _, n := range c.Members {
		if !n.Voter {
			continue
		}
		voters++
		if n.Zone != "" {
			votes[n.Zone]++
		}
		if votes[n.Zone] > votes[largest] {
			largest = n.Zone
		}
	}
	keepsQuorum := voters-votes[largest] > voters/2
	if keepsQuorum || voters < 3 { // checkVoters reports too few voters
		return
	}

	state, do := busy, "votes move within seconds once the nodes of the other zones are up"
	if len(c.versions()) > 1 { // a rolling upgrade that waits for a healthy cluster must be able to finish
		state, do = healthy, "finish the upgrade, since a leader of release 0.4 does not move votes"
	}
	c.add(state, "", do, "zone %s has %d of the %d votes, and %s if it fails",
		largest, votes[largest], voters, c.withoutQuorum())
}

// countFailureDomains counts the zones of the storage nodes. A node without a zone forms its own.
func (c *Cluster) countFailureDomains() (domains int) {
	seen := map[string]bool{}
	for _, n := range c.Members {
		if !n.storesSegments() {
			continue
		}
		if n.Zone == "" || !seen[n.Zone] {
			domains++
		}
		seen[n.Zone] = true
	}
	return domains
}
