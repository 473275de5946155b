// Package notice tells people and programs that something needs their attention, by mail or by signed webhook.
//
// A [Notice] has a link and no data, because it leaves the reach of rights, retention and the audit log. A [Sender]
// reaches only the destinations that the operator lists. It is safe for concurrent use, makes one attempt for each call
// and keeps no connection or goroutine. The caller retries, with the same ID.
package notice
