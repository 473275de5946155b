package loop

import (
	"maps"
	"slices"
)

// Work is a kind of background work. It is a label of a metric and travels between nodes, so it must never change.
type Work string

// Kinds of work.
const (
	Announce     Work = "announce"
	Audit        Work = "audit"
	AuditArchive Work = "audit-archive"
	Backup       Work = "backup"
	BackupDamage Work = "backup-damage"
	CatalogLog   Work = "catalog-log"
	Cleanup      Work = "cleanup"
	Compaction   Work = "compaction"
	Credentials  Work = "credentials"
	Disk         Work = "disk"
	DiskReserve  Work = "disk-reserve"
	Erasure      Work = "erasure"
	Iceberg      Work = "iceberg"
	Inbox        Work = "inbox"
	Jobs         Work = "jobs"
	Keys         Work = "keys"
	LatestBackup Work = "latest-backup"
	Mirror       Work = "mirror"
	MirrorRead   Work = "mirror-read"
	MirrorUpkeep Work = "mirror-upkeep"
	Notices      Work = "notices"
	OptOuts      Work = "opt-outs"
	Origin       Work = "origin"
	Peers        Work = "peers"
	Purge        Work = "purge"
	Replicas     Work = "replicas"
	Retention    Work = "retention"
	Rollups      Work = "rollups"
	Indexes      Work = "indexes"
	Scheduler    Work = "scheduler"
	Schedules    Work = "schedules"
	Tiering      Work = "tiering"
	Usage        Work = "usage"
)

type description struct {
	task   string // completes "node n1 cannot ..."
	advice string

	leaderOnly bool
	// confidential work handles patients' rows, identifiers or files, which its errors might quote.
	confidential bool
}

var descriptions = map[Work]description{
	Announce: {
		task:   "record its address in the catalog",
		advice: "check its connection to the leader",
	},
	Audit: {
		task:   "write the audit log",
		advice: "restore the quorum or the mirror, or users' requests will be refused",
	},
	AuditArchive: {
		task:   "move old audit entries to the mirror",
		advice: "check that the node may list, read, write and delete the audit log in the mirror",
	},
	Backup: {
		task:       "make or prune the scheduled backups",
		advice:     "check that the node may list, read, write and delete backups in the mirror",
		leaderOnly: true,
	},
	BackupDamage: {
		task:       "restore every backup",
		advice:     "put the objects back and run assay verify, or remove the backup with assay backup discard",
		leaderOnly: true,
	},
	CatalogLog: {
		task:   "shorten the catalog's log",
		advice: "check the disk that holds the directory raft",
	},
	Cleanup: {
		task:   "delete files that are no longer needed",
		advice: "check the data disk and its permissions",
	},
	Compaction: {
		task:   "finish a compaction",
		advice: "check the free space, and look for damage with assay verify",
	},
	Credentials: {
		task:   "reload its certificates or keys",
		advice: "correct or replace the files",
	},
	Disk: {
		task:   "write to its disk, so the other nodes do its work",
		advice: "check the volume that holds its data directory, or replace it",
	},
	DiskReserve: {
		task:   "set room aside for the catalog",
		advice: "free some space on the data disk",
	},
	Erasure: {
		task:         "finish an erasure",
		advice:       "see with assay erasure list what it waits for",
		confidential: true,
	},
	Iceberg: {
		task:   "update the Iceberg view",
		advice: "run assay repair if this persists",
	},
	Inbox: {
		task:         "load from an inbox",
		advice:       "see why with assay inbox list",
		confidential: true,
	},
	Jobs: {
		task:   "record the progress of jobs",
		advice: "check its connection to the leader",
	},
	Keys: {
		task:         "compare the keys of results after a restore, so some may be missing or count twice",
		advice:       "check the free space, and look for damage with assay verify",
		leaderOnly:   true,
		confidential: true,
	},
	LatestBackup: {
		task:   "provide a recent backup",
		advice: "mend the cause, and run assay backup create --wait",
	},
	Mirror: {
		task:   "write the mirror",
		advice: "check the object store and the node's credentials",
	},
	MirrorRead: {
		task:   "read the mirror",
		advice: "check that node's credentials, and its route to the object store",
	},
	MirrorUpkeep: {
		task:   "maintain the mirror",
		advice: "check that the node may list, read, write and delete objects in the mirror",
	},
	Notices: {
		task:       "tell people by mail what awaits them",
		advice:     "check the mail server, and the settings smtp and smtp-password-file",
		leaderOnly: true,
	},
	OptOuts: {
		task:         "search for the numbers that are spelled like an opt-out",
		advice:       "check the mirror, and look for damage with assay verify",
		leaderOnly:   true,
		confidential: true,
	},
	Origin: {
		task:   "tell whether the cluster that it was restored from has stopped, so it holds the schedules",
		advice: "make that cluster's mirror readable",
	},
	Peers: {
		task:   "save the addresses of the other nodes",
		advice: "check that the data directory can be written",
	},
	Purge: {
		task:       "purge expired history",
		advice:     "check the quorum and the data disk",
		leaderOnly: true,
	},
	Replicas: {
		task:   "fetch its replicas",
		advice: "check the data disk and the other nodes",
	},
	Retention: {
		task:       "apply the tables' retention",
		advice:     "check the quorum, the audit log and the tables' lifecycles",
		leaderOnly: true,
	},
	Indexes: {
		task:         "update the index by test, so some queries read each hospital's segments instead",
		advice:       "check the free space, and look for damage with assay verify",
		confidential: true,
	},
	Rollups: {
		task:         "build a rollup, so some queries read the rows instead",
		advice:       "check the free space, and look for damage with assay verify",
		confidential: true,
	},
	Scheduler: {
		task:         "record the runs of schedules",
		advice:       "check the quorum",
		leaderOnly:   true,
		confidential: true,
	},
	Schedules: {
		task:         "run a schedule or refresh a materialized view",
		advice:       "ask its owner",
		leaderOnly:   true,
		confidential: true,
	},
	Tiering: {
		task:   "move segments to or from the cold tier",
		advice: "check that the node may read the mirror and write its data disk",
	},
	Usage: {
		task:   "record the usage of queries",
		advice: "restore the quorum, since budgets depend on it",
	},
}

// AllWork returns every kind of work, sorted.
func AllWork() []Work { return slices.Sorted(maps.Keys(descriptions)) }

// Describe returns what a node cannot do while the work fails, and what an operator can do about it.
func (w Work) Describe() (task, advice string) {
	if d, ok := descriptions[w]; ok {
		return d.task, d.advice
	}
	return "do the work " + string(w), "ask a node of its version about " + string(w)
}
