package failpoint

// Names lists all failpoints, roughly in the order in which a file passes them. A test in cmd/assay checks the list
// against the calls of Hit.
var Names = []string{
	// Resumable uploads.
	"upload/data-made",
	"upload/created",
	"upload/bytes-written",
	"upload/bytes-synced",
	"upload/offset-written",
	"upload/offset-noted",
	"upload/piece-counted",
	"upload/commit-recorded",
	"upload/job-begun",
	"upload/intent-noted",
	"upload/loaded",
	"upload/spent",
	"upload/truncated",

	// The first start on the data of an earlier release.
	"upgrade/copying",
	"upgrade/backup",
	"upgrade/level",
	"upgrade/embargo-replaced",
	"upgrade/embargoes",
	"upgrade/traits-defined",
	"upgrade/traits-kept",
	"upgrade/traits",
	"upgrade/studies",
	"upgrade/rights",
	"upgrade/inbox-begun",
	"upgrade/inbox-copied",
	"upgrade/inboxes",

	// Durable records and jobs.
	"record/written",
	"record/synced",
	"record/renamed",
	"record/durable",
	"job/recorded",
	"job/worked",
	"job/ended",

	// Loads.
	"load/spool-made",
	"load/spooled",
	"load/converted",
	"load/read-back",
	"load/side-files",
	"load/sealed",
	"keys/moved",
	"load/proposing",
	"load/proposed",
	"load/answering",
	"load/answered",

	// SQL statements that write rows.
	"statement/written",
	"statement/sealed",
	"patch/written",
	"patch/sealed",
	"change/proposing",
	"change/proposed",

	// Erasures.
	"erase/counted",
	"erase/rewritten",
	"erase/purging",
	"erase/swept",

	// Drafts.
	"draft/made",
	"draft/file-written",
	"draft/file-synced",
	"draft/segment-settled",
	"draft/folder-synced",
	"draft/target-made",
	"draft/target-synced",
	"draft/moved",
	"draft/table-synced",
	"draft/sealed",

	// Catalog commands.
	"catalog/to-be-logged",
	"catalog/logged",
	"catalog/applying",
	"catalog/applied",

	// Inboxes.
	"inbox/spec-kept",
	"inbox/listed",
	"inbox/due",
	"inbox/intent-noted",
	"inbox/loaded",
	"inbox/recorded",

	// Holding, approving and reverting deliveries.
	"hold/proposing",
	"hold/proposed",
	"approve/checked",
	"decide/proposing",
	"decide/proposed",
	"revert/proposing",
	"revert/proposed",
}
