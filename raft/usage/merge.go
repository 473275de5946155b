package usage

import (
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// Behind a proxy every user has a row for each node and day: 2 million for 200 users on 100 nodes. So each node adds
// its rows of past days to rows that all nodes share, which leaves 40,000. Readers sum a day's rows whatever their
// node, so earlier releases read the shared ones correctly.
//
// A node merges only its own rows, which nobody else changes, and does so in a command that it writes anyway.

const (
	// allNodes stands for the node in the name of a shared row. No node has this ID.
	allNodes = ""

	maxMerged = 1024 // rows that one command merges
	// maxMergePause spreads the next attempts of nodes that have collided on a shared row.
	maxMergePause = time.Minute
)

// rowsToMerge returns the keys of this node's rows from the day oldest until before today. It leaves out those that
// are about to change. complete is false if any are left.
func (l *Ledger) rowsToMerge(oldest, today string, changes map[Key]Counts) (keys []Key, complete bool) {
	complete = true
	for name, body := range l.catalog.Snapshot().Records(RecordKind).Prefix(rowPrefix) {
		day, node, ok := parseName(name)
		isPast := oldest <= day && day < today
		isOwn := ok && node == l.node && node != allNodes
		if !isOwn || !isPast {
			continue
		}

		row, err := decodeRow(name, body)
		if err != nil || row.recordName(node) != name {
			continue // it is damaged, and stays as it is until it expires
		}
		if _, isChanging := changes[row.Key]; isChanging || len(keys) == maxMerged {
			complete = false
		} else {
			keys = append(keys, row.Key)
		}
	}
	return keys, complete
}

// appendMerges moves counts to the shared rows. The command fails if another node changes one of those first.
func (b *batch) appendMerges(cmd *catalog.WriteRecords, records catalog.Records) {
	for _, key := range b.merges {
		ownName, sharedName := key.recordName(b.node), key.recordName(allNodes)
		own, _ := records.Get(ownName)
		shared, _ := records.Get(sharedName)
		ownRow, ownErr := decodeRow(ownName, own)
		sharedRow, sharedErr := decodeRow(sharedName, shared)
		if ownErr != nil || sharedErr != nil {
			continue // overwriting a damaged row would renew the budget
		}

		sum := Row{key, sharedRow.Plus(ownRow.Counts)}
		cmd.Expect = append(cmd.Expect, record(sharedName, shared))
		cmd.Put = append(cmd.Put, record(sharedName, sum.encode()), record(ownName, ""))
	}
}

// safeNow is the time by which rows expire. Any node deletes shared rows, so one wrong clock must not decide.
func (l *Ledger) safeNow() time.Time {
	if cluster, ok := l.catalog.(interface{ SafeNow() time.Time }); ok {
		return cluster.SafeNow()
	}
	return time.Now()
}
