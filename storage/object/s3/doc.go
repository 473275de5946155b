// Package s3 implements object.Store for S3 and compatible servers. It is the only package that imports the AWS SDK.
//
// The SDK takes long to compile and to link, so only packages that open a bucket import this one. The others get an
// object.Store, or [Open] as an object.S3Opener.
//
// A [Store] retries transient errors, slows down when the server throttles it, and limits each wait for data. It is
// safe for concurrent use, and starts no goroutines that outlive a call.
package s3
