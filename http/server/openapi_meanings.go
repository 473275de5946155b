package server

import (
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/node/mirror/ddl"
	"github.com/assaydb/assay/raft/saved"
)

// switchValues mark a parameter that is described as a boolean.
var switchValues = []string{"1", "0", "true", "false"}

// integerParameters are the query parameters that take only a whole number, wherever they occur.
var integerParameters = []string{
	"header_join", "header_rows", "limit", "max_rows", "min_index", "offset", "pageSize", "silent_months", "skip",
	"trailer",
}

var (
	sampleKeyMeaning    = parameterMeaning{text: "the headings that identify a result, separated by commas"}
	sampleLayoutMeaning = parameterMeaning{
		"for a sample with a column for each test: long gives a row for each result, and wide keeps the columns",
		[]string{"long", "wide"},
	}
)

// queryMeanings are by name, or by operation and name where that has a meaning of its own. The options of a load
// are in package loadoption.
var queryMeanings = map[string]parameterMeaning{
	"getCluster format": {"table gives the status in words", []string{"json", "table"}},

	"patient_column":         {text: "the heading of the patient's number; empty if there is none"},
	"time_column":            {text: "the heading of the time of sampling; empty if there is none"},
	"test_column":            {text: "the heading of the test's code; empty if there is none"},
	"name_column":            {text: "the heading of the test's name; empty if there is none"},
	"value_column":           {text: "the heading of the result; empty if there is none"},
	"unit_column":            {text: "the heading of the unit; empty if there is none"},
	"ref_low_column":         {text: "the heading of the lower reference limit; empty if there is none"},
	"ref_high_column":        {text: "the heading of the upper reference limit; empty if there is none"},
	"specimen_column":        {text: "the heading of the specimen that divides the tests; empty if there is none"},
	"tests_column":           {text: "in a wide file, further headings that are tests, with | between them"},
	"keep":                   {text: "headings to keep even if they could identify a patient, separated by commas"},
	"omit":                   {text: "headings to leave out of the table, separated by commas"},
	"withdrawn_when":         {text: "the statuses that withdraw a result, as COLUMN=VALUE,VALUE"},
	"time_zone":              {text: "the zone of the table's times and days, such as Europe/Berlin, or platform"},
	"unprotected":            {"the table is not about patients", switchValues},
	"shared_patient_numbers": {"a patient has the same number at all hospitals", switchValues},
	"putSample key":          sampleKeyMeaning,
	"postSample key":         sampleKeyMeaning,
	"putSample layout":       sampleLayoutMeaning,
	"postSample layout":      sampleLayoutMeaning,

	"all": {
		"also list ordinary views, which do not run with their owner's rights",
		switchValues,
	},
	"ansi_quotes": {"read text in double quotes as a name instead of a string", switchValues},
	"approve_reused": {
		"go on although keys then name another patient; it answers the error reused-keys",
		switchValues,
	},
	"listActivity state":   {"only the queries in this state", activityStates},
	"listStatements state": {"only the queries in this state", activityStates},
	"listDeleted kind":     {"only the deleted objects of this kind", saved.RestorableKinds()},
	"listActivity limit":   {text: "the most queries, up to 1,000; the default is 100"},
	"listStatements limit": {text: "the most statements, up to 1,000; the default is 100"},
	"shape":                {text: "only the queries with this shape"},
	"slowest":              {"list the slowest queries first, and not the newest", switchValues},
	"within":               {text: "only the queries that have run within this time before now, such as 1h"},
	"mix_up": {
		"rows that change their patient number were another patient's; it answers the error opt-out-unclear",
		switchValues,
	},
	"approveDelivery mode": {
		"whether a file that lacks its period's results is added to them, or replaces them",
		[]string{"append", "replace"},
	},
	"at": {
		text: "read the tables as of a catalog index, or of a time such as 2025-03-01T09:30:00Z",
	},
	"cache": {"whether a cached result may be used", []string{"use", "bypass"}},
	"complete_only": {
		"keep only the hospitals that delivered in every period that the query reads",
		switchValues,
	},
	"confirm": {
		text: "the member confirm of the dry run's report; it is needed if periods would be retired",
	},
	"cost": {
		"whether to report the size, which takes a listing of the files; the default is 1",
		switchValues,
	},
	"cursor":              {text: "where to go on: the next_cursor of the previous page"},
	"database":            {text: "the database of the table names that the statement does not qualify"},
	"listTables database": {text: "list only the tables of this database"},
	"dialect":             {"the SQL dialect whose meaning the statement has", []string{"mysql", "athena"}},
	"accept":              {text: "the doubts that warn instead of refusing, by their codes and separated by commas"},
	"signs":               {"add a column x__sign for each selected number x that may be a limit", switchValues},
	"doubles":             {"give decimals as doubles, with which data frames can calculate", switchValues},
	"layout":              {text: "arrange a CSV, TSV or Excel file by the layout that putLayout has returned"},
	"download": {
		text: "send an attachment of this name, in which a spreadsheet program runs no formula",
	},
	"encoding": {text: "the code page of a file that is not UTF-8, such as windows-1250"},
	"dry_run":  {"report what would be read or changed, without doing it", switchValues},
	"filters": {
		text: "a JSON array of conditions to add, such as [{\"column\":\"_source\",\"values\":[\"H1\"]}]",
	},
	"for": {"the engine that is to read the table, or iceberg for its location, or files for a list", ddl.Targets()},
	"format": {
		"the format of the rows; without it, Accept decides, and then JSON",
		resultFormats(),
	},
	"approveDelivery format": {"table gives the receipt in plain words", []string{"json", "table"}},
	"getDelivery format":     {"table gives the receipt in plain words", []string{"json", "table"}},
	"rejectDelivery format":  {"table gives the receipt in plain words", []string{"json", "table"}},
	"from":                   {text: "the first period to include, such as 2025-01"},
	"grantee":                {text: "list only the grants to this user or role"},
	"limit":                  {text: "the most items on a page, up to 10,000; the default is 100"},
	"getResults limit":       {text: "the most rows to return; the default is all"},
	"max_bytes":              {text: "refuse a statement that is estimated to read more than this, such as 50GB"},
	"max_rows":               {text: "fail if the result has more rows than this"},
	"min_index": {
		text: "wait until the node has applied this catalog index, such as that of a receipt",
	},
	"node":               {text: "the ID of the node to ask; the default is the one that answers"},
	"offset":             {text: "the number of rows to skip"},
	"owner":              {text: "the user who is to own the object; only an administrator can name another"},
	"pageSize":           {text: "the most items on a page"},
	"pageToken":          {text: "where to go on: the next-page-token of the previous page"},
	"parent":             {text: "list the namespaces below this one; databases have none"},
	"period":             {text: "only this period, such as 2025-01"},
	"runSchedule period": {text: "the period that the run is for, such as 2025-01"},
	"q":                  {text: "the SQL statement, unless the body holds it"},
	"searchDictionary q": {text: "the words to search for"},
	"running": {
		"list the statements that are running instead of the background queries",
		switchValues,
	},
	"search":        {text: "only the hospitals whose code or name contains this text"},
	"silent_months": {text: "only the hospitals that have sent nothing for at least this many months"},
	"snapshots": {
		"whether to return all snapshots, or only those that a branch or tag names",
		[]string{"all", "refs"},
	},
	"source":             {text: "only this source, such as H0042"},
	"runSchedule source": {text: "the source that the run is for, such as H0042"},
	"standard":           {"use the standard tests and units instead of those that were sent", switchValues},
	"getCoverage state":  {"only the slots in this state", coverage.States()},
	"getGrid state":      {"only the hospitals that have a slot in this state", coverage.GridStates()},
	"exportGrid state":   {"only the hospitals that have a slot in this state", coverage.GridStates()},
	"exportGrid sort": {
		"the order of the hospitals: by code or name, or with the highest count first",
		coverage.GridOrders(),
	},
	"plain_words": {
		"explain each error as the console does, and not by the options of a load",
		switchValues,
	},
	"with_corrections": {
		"also revert the deliveries that correct its rejects; it answers the error amended",
		switchValues,
	},
	"listDeliveries state": {
		"only the deliveries in this state",
		[]string{"live", "superseded", "reverted", "retired", "held", "rejected", "deletions"},
	},
	"listJobs state": {
		"only the jobs in this state",
		[]string{"RUNNING", "SUCCEEDED", "FAILED", "CANCELED"},
	},
	"table":                  {text: "only this table"},
	"getCohort table":        {text: "also return the SQL that selects the cohort's patients in this table"},
	"getCohortQueries table": {text: "the table in which the patients will be looked up; required"},
	"releaseCohort table":    {text: "the name of the release to create; the default is the cohort's with _count"},
	"proposeTable layout":    sampleLayoutMeaning,
	"zone_suffices":          {"answer also for a table that declares only its time zone", switchValues},
	"test":                   {text: "only the test with this code"},
	"timeout":                {text: "cancel the statement after this time, such as 30s or 5m"},
	"to":                     {text: "the last period to include, such as 2025-12"},
	"transferLeader to":      {text: "the ID of the node that is to lead; without it, one is chosen"},
	"tz": {
		text: "the time zone of the statement and of local times in its result, such as Europe/Vienna or +01:00",
	},
	"getResults tz": {
		text: "the time zone for a format that has local times; the default is that of the query",
	},
	"user":    {text: "only those of this user"},
	"dormant": {text: "only enabled users who have not signed in for this long, such as 90d"},

	"listActivity search":   {text: "only the queries whose statement has all these words"},
	"listStatements search": {text: "only the statements that have all these words"},

	"beginOIDC next":               {text: "the path on this server to open after signing in"},
	"dropMask name":                {text: "the name of the mask, if it has one"},
	"finishOIDC code":              {text: "the authorization code from the identity provider"},
	"finishOIDC error":             {text: "the identity provider's error code, if it refused"},
	"finishOIDC error_description": {text: "the identity provider's explanation of its error"},
	"finishOIDC state":             {text: "the value that ties the answer to the sign-in that this browser began"},
	"listJobs kind": {
		text: "only the jobs of this kind, as their member kind has it, such as load or verify",
	},
	"rejectDelivery reason": {text: "why the delivery is rejected; its sender sees this"},
	"removeNode force":      {"count the mirror's copy of segments that only this node has", switchValues},
	"retryInbox key":        {text: "retry only the object with this key"},
	"retryInbox withdrawn": {
		"instead, load the objects whose rows were reverted, replaced or deleted before a restore",
		switchValues,
	},
	"retypeColumn column":  {text: "the column to convert; required"},
	"retypeColumn force":   {"drop leading zeros, and go on even if most cells do not fit", switchValues},
	"retypeColumn job":     {"answer at once with a job, which outlasts the request and the node", switchValues},
	"retypeColumn dry_run": {"only count the cells that would fit", switchValues},
	"retypeColumn type":    {text: "the new type, such as DECIMAL(12,3); required"},
}

// headerMeanings are by name.
var headerMeanings = map[string]parameterMeaning{
	"Assay-Dialect": {
		"the SQL dialect of a program that writes its own statements",
		[]string{"mysql", "athena"},
	},
	"Assay-From": {text: "the console's page that sends the statement, such as ask or dashboard/NAME/CARD"},
	"Assay-Footer": {
		text: "a random text; a streamed result then ends with the byte 0x1E, that text and the trailers in JSON",
	},
	"Assay-Warnings": {"the client shows warnings, so strict warnings do not apply", []string{"shown"}},
	"Assay-Study":    {text: "the study under whose rights the request runs"},
	"Content-Digest": {
		text: "a digest of the body as sent, such as sha-256=:BASE64: (RFC 9530); a body that differs is refused",
	},
	"Repr-Digest": {text: "the same as Content-Digest"},
	"Digest":      {text: "the same as Content-Digest, in the form of RFC 3230, such as SHA-256=BASE64"},
	"Content-MD5": {text: "the MD5 digest of the body as sent, in Base64"},
	"Idempotency-Key": {
		text: "a text of your choice; a repeat with it within 24 hours gets the first response again",
	},
	"If-Match": {
		text: "the ETag that you have read; if it has changed since, the request fails with 412",
	},
	"If-None-Match": {
		text: "in a read, the ETag of your copy, for a 304 if it is current; in a write, * to create but never " +
			"replace",
	},
	"If-Range":      {text: "the ETag of the bytes that you have; Range applies only if it is current"},
	"Prefer":        {text: "respond-async asks for a job, which outlasts the query timeout and a restart"},
	"Last-Event-ID": {text: "the ID of the last event that you received, to go on after it"},
	"Range":         {text: "the part of the result to send, such as bytes=1048576-"},
	"Tus-Resumable": {"the version of the tus protocol", []string{"1.0.0"}},
	"Upload-Checksum": {
		text: "the name of an algorithm, a space, and the digest of this request's body in Base64",
	},
	"Upload-Length":          {text: "the size of the whole file in bytes"},
	"Upload-Metadata":        {text: "pairs of a key, a space and a value in Base64, separated by commas"},
	"Upload-Offset":          {text: "the number of bytes that the server has already; HEAD tells it"},
	"X-HTTP-Method-Override": {"the method that this POST stands for", []string{"PATCH", "DELETE", "HEAD"}},
}

// pathMeanings are by name, or by the preceding segment and the placeholder.
var pathMeanings = map[string]parameterMeaning{
	"access/{name}":     {text: "the user or role whose access is explained"},
	"backups/{name}":    {text: "the name of the backup, or of a state that was set aside"},
	"cohorts/{name}":    {text: "the name of the cohort"},
	"dashboards/{name}": {text: "the name of the dashboard"},
	"databases/{name}":  {text: "the name of the database"},
	"endpoints/{name}":  {text: "the name of the endpoint"},
	"functions/{name}":  {text: "the name of the function"},
	"inboxes/{name}":    {text: "the name of the inbox"},
	"roles/{name}":      {text: "the name of the role"},
	"schedules/{name}":  {text: "the name of the schedule"},
	"studies/{name}":    {text: "the name of the study"},
	"users/{name}":      {text: "the name of the user"},
	"views/{name}":      {text: "the name of the view"},
	"{kind}/{name}":     {text: "the name of the object"},
	"{table}/{name}":    {text: "the name of the row policy"},

	"changes/{id}":    {text: "the ID of the change, as assay.changes lists it"},
	"deleted/{id}":    {text: "the ID of the deleted dashboard, chart or cohort"},
	"deliveries/{id}": {text: "the ID of the delivery, as its receipt has it"},
	"erasures/{id}":   {text: "the ID of the erasure"},
	"jobs/{id}":       {text: "the ID of the job"},
	"nodes/{id}":      {text: "the ID of the node"},
	"queries/{id}":    {text: "the ID of the query"},
	"runs/{id}":       {text: "the ID of the schedule's run"},
	"saved/{id}":      {text: "the ID of the saved query or chart"},
	"sessions/{id}":   {text: "the ID of the session"},
	"tokens/{id}":     {text: "the ID of the token, not its secret"},
	"uploads/{id}":    {text: "the ID of the resumable upload"},

	"devices/{code}":    {text: "the code that assay login shows"},
	"mappings/{source}": {text: "the code of the source, or * for all that have no mapping"},
	"owners/{kind}":     {"the kind of the object", saved.ObjectKinds()},
	"q/{file}": {
		text: "the name of the endpoint, with a result format as its extension, such as counts.csv",
	},

	"column":    {text: "the name of the column"},
	"extract":   {text: "the name of the extract"},
	"grantee":   {text: "the name of a user or role"},
	"namespace": {text: "the name of the database"},
	"source":    {text: "the code of the source, such as H0042"},
	"version":   {text: "the number of the version"},
	"t":         {text: "the name of the table; write DATABASE.TABLE for one in another database"},
	"table":     {text: "the name of the table"},
}
