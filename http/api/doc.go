// Package api defines the JSON bodies, headers and constants of the HTTP API, for use by the server, the client and the
// command line. It has one file per resource and does not import the engine.
//
// Documents that a component already stores or produces as JSON are served unchanged and defined there: receipts, jobs,
// uploads, inboxes and coverage under ingest, and cluster status in node/admin.
//
// JSON names are a public contract (docs/http.md). Add fields, but never rename or remove one.
//
// Test it with: make test PKG=./http/server
package api
