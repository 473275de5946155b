package gate

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/schema"
)

// Rule returns the reason why a caller may not use a route, or nil. table is the name in the path, if any.
type Rule func(c permit.Caller, table string) error

// RuleOf returns the rule of a route by its operation ID. A route that is not classified is for administrators, and
// fails the tests. The routes of package accounts declare their own callers.
func RuleOf(operation string) (rule Rule, classified bool) {
	switch operation {
	case "getHealth", "getReady", "getOpenAPI":
		return Anybody, true

	// These show callers only their share, which may be nothing.
	case "querySQL", "runSQL", "startQuery", "listQueries", "getQuery", "cancelQuery", "getResults",
		"listTables", "getCoverage", "getChange",
		"getDelivery", "getRejects", "getRejectsCSV", "getRejectsNDJSON", "getResend",
		"listJobs", "getJob", "cancelJob", "watchJob",
		"listInboxes", "getInbox", "listInboxObjects", "listDeadObjects":
		return signedIn, true
	case "getTable", "listDeliveries", "getChecks", "getExpectations", "listMappings", "getMapping", "getUnits":
		return onTable(func(permit.Caller, *schema.Table) error { return nil }), true
	case "listPartitions", "listSegments", "listChanges", "getDDL":
		return onTable(permit.Caller.Whole), true
	case "listSaved", "createSaved", "getSaved", "deleteSaved":
		return Needs(access.Select), true

	// The Loader checks the table and source.
	case "putLoad", "postLoad", "revertDelivery", "describeUploads", "createUpload", "listUploads", "getUpload",
		"appendUpload", "deleteUpload", "overrideUpload", "previewUpload", "commitUpload":
		return Needs(access.Load), true
	case "approveDelivery", "rejectDelivery":
		return Needs(access.Approve), true
	case "revertChange":
		return Needs(access.Delete, access.Update, access.Manage), true

	case "putTable", "dropTable", "retypeColumn", "putMapping", "deleteMapping", "putChecks", "deleteChecks",
		"putExpectations", "deleteExpectations", "putUnits":
		return manages, true
	case "compactTable":
		return compacts, true
	case "attachTable", "putInbox", "deleteInbox", "retryInbox":
		return func(c permit.Caller, _ string) error { return c.Import() }, true

	case "getCluster", "putCluster", "upgradeCluster", "listPeers", "transferLeader", "getConfig",
		"listNodes", "getNode", "removeNode", "drainNode", "undrainNode", "decommissionNode",
		"startVerify", "startRepair", "startRebalance", "listBackups", "createBackup":
		return Needs(access.Operate), true
	case "getMetrics":
		return Needs(access.Metrics), true
	}
	return Needs(access.Administer), false
}

// CarriesData reports whether a route responds with rows or rejected records.
func CarriesData(operation string) bool {
	switch operation {
	case "querySQL", "runSQL", "getResults", "getRejects", "getRejectsCSV", "getRejectsNDJSON", "getResend":
		return true
	}
	return false
}

// Anybody is the rule that needs no right. Whether the route needs credentials is a separate matter.
func Anybody(permit.Caller, string) error { return nil }

// Needs returns the rule that one of the rights is held, if only for one table or source.
func Needs(rights ...access.Right) Rule {
	return func(c permit.Caller, _ string) error {
		if slices.ContainsFunc(rights, func(r access.Right) bool { return c.CanAny(r) == nil }) {
			return nil
		}
		return c.CanAny(rights[0])
	}
}

// signedIn admits every enabled user, except with a token that is only for metrics.
func signedIn(c permit.Caller, _ string) error {
	metricsOnly := access.Scope{Rights: []access.Right{access.Metrics}}.Covers(c.Principal().Scope)
	if !c.Active() || metricsOnly {
		return c.CanAny(access.Select)
	}
	return nil
}

func onTable(check func(permit.Caller, *schema.Table) error) Rule {
	return func(c permit.Caller, table string) error {
		t, err := c.Table(table)
		if err = cmp.Or(signedIn(c, table), err); err != nil {
			return err
		}
		return check(c, t)
	}
}

func manages(c permit.Caller, table string) error {
	return cmp.Or(c.CanAny(access.Manage), c.Define(table))
}

func compacts(c permit.Caller, table string) error {
	if c.Can(access.Operate) == nil {
		return nil
	}
	return manages(c, table)
}
