// Package saved keeps the console's saved charts and short links in the catalog.
//
// An ID is a short hash of the owner followed by 80 random bits. The hash finds a user's records without decoding
// everybody's, and the random part keeps a link from being guessed.
package saved
