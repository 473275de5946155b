// Package timezone is the only source of named time zones. It reads them from an archive in the binary, and never from
// the machine or ZONEINFO, so that an answer does not depend on the node that computes it.
//
// The archive is compiled from the IANA Time Zone Database (https://www.iana.org/time-zones), which is in the public
// domain. renew.sh rebuilds it.
//
// The package is safe for concurrent use and starts no goroutines.
package timezone
