// Package literal converts SQL literals (Bind) and request parameters (FromGo) to typed constants, by MySQL's rules.
package literal
