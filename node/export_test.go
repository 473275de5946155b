package node

// StopBackground ends the node's own scheduler and upkeep, for a test that decides when things happen.
func (n *Node) StopBackground() {
	n.stop()
	n.wg.Wait()
}
