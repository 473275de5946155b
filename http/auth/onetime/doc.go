// Package onetime makes and checks the codes of a second factor: those of an authenticator app (RFC 6238), and
// recovery codes. It has no state, so its caller must see to it that each code works only once.
package onetime
