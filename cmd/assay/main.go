// Command assay is the Assay server and its command-line client.
//
// root.go builds the command tree. Each top-level command has a file named after it, with a type that holds its
// dependencies. serve.go shows how a node is assembled.
package main

import (
	"context"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	_ "golang.org/x/crypto/x509roots/fallback" // the image has no certificate authorities with which to check S3

	"github.com/assaydb/assay"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
)

// version may be replaced by the linker, or by main.
var version = assay.Release

func main() {
	if info, ok := debug.ReadBuildInfo(); ok {
		version = versionOf(version, info)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	code := run(ctx, os.Args[1:], cli.Terminal{In: os.Stdin, Out: os.Stdout, Err: os.Stderr, LookupEnv: os.LookupEnv})
	stop()
	os.Exit(code)
}
