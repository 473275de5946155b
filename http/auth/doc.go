// Package auth decides who a client is; raft/access decides what that client may do.
//
// A Service turns a password, token, session or client certificate into an Identity. Identify does so for an HTTP
// request, and Verify for any other protocol. Both end in Recheck, which long-lived connections call again.
//
// VerifyPassword refuses a password alone if the user has a second factor or sign-in is strict.
// SignIn takes a password with its code, and also enrolls. Both count wrong guesses with package throttle.
//
// API tokens, sessions, one-time links and device codes are Credential records in the catalog, so every node accepts
// the same ones. Only hashes of their secrets are stored. A Service is safe for concurrent use and starts no
// goroutines.
package auth
