// Package share is the transport for distributed loads: POST /share on the peer port, a full-duplex call whose response
// starts while the request is still being sent. Client calls it and Server serves it. The payload is defined by
// ingest/distribute.
package share
