// Package script finds the statements in a text that has several, without parsing them. Start with Split.
package script
