// Package literal converts SQL literals (Bind) and request parameters (FromGo) to typed constants, by MySQL's rules.
//
// Test it with: make test PKG=./bench/conformance
package literal
