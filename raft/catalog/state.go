package catalog

import (
	"sync/atomic"

	"github.com/assaydb/assay/raft/btree"
)

// DefaultRetention is how long retired data is retained, in microseconds: 7 days.
const DefaultRetention int64 = 7 * 24 * 3600 * 1_000_000

// state is the whole catalog. Only a Machine modifies it, or a dry run its own fork; readers get frozen copies.
type state struct {
	// Replicated: saved in snapshots and covered by the state hash, for which newState gives each tree a Hash.
	scalars
	tables     tableSet
	documents  documentSet
	options    optionsDict
	members    btree.Tree[stringKey, Member]
	entries    btree.Tree[entryKey, entry]
	partitions btree.Tree[partitionKey, partition]
	purgeQueue btree.Tree[purgeKey, int64] // time of retirement, Unix microseconds
	intervals  btree.Tree[intervalKey, uint64]
	compacted  btree.Tree[groupKey, compactionMark]
	replicas   uint32 // 0 until SetReplicas

	// Secondary indexes: rebuilt by Load.
	ids        btree.Tree[idKey, entryKey]
	slots      btree.Tree[slotKey, slotTag]
	groups     btree.Tree[groupKey, uint32]
	totals     btree.Tree[uintKey, Totals] // by table
	usage      btree.Tree[nameKey, Usage]
	amendments btree.Tree[refKey, struct{}]
	changes    btree.Tree[refKey, struct{}]
	merges     btree.Tree[mergeKey, struct{}]

	bySource, byPeriod, byContent nameIndex
	byChange, byPatch, byWrite    timeline
	slotTallies                   btree.Tree[nameKey, SlotTally]
	sourceTallies, periodTallies  tallyTree
	tableChanged                  btree.Tree[uintKey, uint64] // the latest change of any partition

	sharesIndex bool // a Supersede has its index already

	generation   uint64         // of all trees
	summaries    *summaryCache  // nil in a dry run, which must not pollute the cache
	cachedGroups *groupCache    // likewise
	heldSlots    *heldSlotCache // likewise
	decoded      *atomic.Int64  // see Snapshot.Decoded
}

// scalars are the state's counters and clocks.
type scalars struct {
	epoch         uint64
	index         uint64
	horizon       uint64 // the oldest readable index
	clock         int64  // highest proposer clock seen; stamps retirements so that they expire in index order
	lastCommit    int64  // time of the latest commit
	retention     int64  // microseconds
	nextTable     uint32
	nextSeq       uint32
	nextPartition uint32
}

func newState() *state {
	s := &state{
		scalars:      scalars{epoch: 1, retention: DefaultRetention, nextTable: 1, nextSeq: 1, nextPartition: 1},
		summaries:    &summaryCache{},
		cachedGroups: newGroupCache(),
		heldSlots:    &heldSlotCache{},
		decoded:      new(atomic.Int64),
	}
	s.tables.versions.Hash = itemHasher(frameTables, wireTableItem)
	s.documents.bodies.Hash = itemHasher(frameDocuments, wireDocumentItem)
	s.options.digests.Hash = itemHasher(frameOptions, wireOptionsItem)
	s.members.Hash = hashMember
	s.entries.Hash = hashEntry
	s.partitions.Hash = hashPartition
	s.purgeQueue.Hash = itemHasher(framePurgeQueue, wirePurgeItem)
	s.intervals.Hash = itemHasher(frameIntervals, wireIntervalItem)
	s.compacted.Hash = itemHasher(frameCompacted, wireCompactedItem)

	s.setGeneration(1)
	return s
}

// freeze returns an immutable copy.
func (s *state) freeze() *state {
	frozen := *s
	s.setGeneration(s.generation + 1)
	return &frozen
}

// forkGeneration is a generation that no published tree node has.
const forkGeneration = 1 << 63

// fork returns a private, mutable copy of a frozen state.
func (s *state) fork() *state {
	c := *s
	c.summaries, c.cachedGroups, c.heldSlots = nil, nil, nil
	c.setGeneration(forkGeneration)
	return &c
}

func (s *state) setGeneration(gen uint64) {
	s.generation = gen
	for _, tree := range [...]interface{ SetGeneration(uint64) }{
		&s.tables.versions, &s.tables.ids, &s.documents.bodies, &s.options.digests, &s.options.numbers,
		&s.members, &s.entries, &s.partitions, &s.purgeQueue, &s.intervals, &s.compacted,
		&s.ids, &s.slots, &s.groups, &s.totals, &s.usage, &s.amendments, &s.changes, &s.merges,
		&s.bySource, &s.byPeriod, &s.byContent, &s.byChange, &s.byPatch, &s.byWrite, &s.slotTallies,
		&s.sourceTallies, &s.periodTallies, &s.tableChanged, &s.documents.edits,
	} {
		tree.SetGeneration(gen)
	}
}

// advance assigns the current command its index, moves the catalog clock forward to at, and returns the clock.
func (s *state) advance(at int64) int64 {
	if !s.sharesIndex {
		s.index++
	}
	s.clock = max(s.clock, at)
	return s.clock
}
