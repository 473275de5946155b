package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/http/server/relay"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
)

// serveCmd implements "assay serve".
type serveCmd struct {
	term cli.Terminal
}

func (sc serveCmd) command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve --data DIR",
		Short: "Run a node",
		Args:  cobra.NoArgs,
		Long: `Run a node. Every flag can also be set as an environment variable (--node-id is ASSAY_NODE_ID) or in
the --config file (node_id = "n1"). Flags override the environment, which overrides the file.`,
		Example: `  assay serve --data ./assay-data
  assay serve --config /etc/assay/assay.toml`,
	}
	file := settingFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		settings, err := sc.settings(cmd, *file)
		if err != nil {
			return cli.Usage(err)
		}
		return runNode(cmd.Context(), sc.term, settings, func(address string) {
			fmt.Fprintf(sc.term.Err, "assay: listening on %s\n", address)
			fmt.Fprintln(sc.term.Err, `assay: the web console is at that address; "assay ui" prints a sign-in link`)
		})
	}
	return cmd
}

// settingFlags gives a command a flag for each setting, and returns that of the configuration file.
func settingFlags(cmd *cobra.Command) (file *string) {
	for _, f := range config.Flags() {
		cmd.Flags().String(f.Name, f.Default, f.Usage)
	}
	return cmd.Flags().String("config", "", "TOML configuration file")
}

// settings merges the explicitly set flags with the environment and the configuration file.
func (sc serveCmd) settings(cmd *cobra.Command, file string) (*config.Settings, error) {
	src := config.Source{File: file, Flags: map[string]string{}, Lookup: sc.term.LookupEnv}
	if src.File == "" {
		src.File = sc.term.Env("ASSAY_CONFIG")
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Name != "config" {
			src.Flags[f.Name] = f.Value.String()
		}
	})
	return config.Load(src)
}

// runNode opens a node, serves until ctx is done and shuts down in reverse order. It calls ready with the URL once
// requests are accepted.
func runNode(
	ctx context.Context, term cli.Terminal, settings *config.Settings, ready func(address string),
) error {
	return serveNode(ctx, term, settings, nil, func(_ *node.Node, address string) { ready(address) })
}

// serveNode is runNode for a caller that also looks into the node, or that sets auth.Config.DemoUsers.
func serveNode(
	ctx context.Context, term cli.Terminal, settings *config.Settings, demoUsers []string,
	ready func(n *node.Node, address string),
) (err error) {
	log := newLogger(term, settings)
	slog.SetDefault(log) // for storage/panics, in goroutines that have no logger

	// Listen first, to detect a port conflict before replaying the log.
	listener, err := net.Listen("tcp", settings.HTTP)
	if err != nil {
		return fmt.Errorf("listen: %w", err)
	}
	defer listener.Close()
	settings.HTTP = listener.Addr().String() // advertise the real port if 0 was requested

	mysqlPort, err := listenMySQL(settings)
	if err != nil {
		return err
	}
	defer mysqlPort.close()

	tlsConfig, err := httpsConfig(settings, log)
	if err != nil {
		return err
	}
	node.HugePages(settings)
	waiting, started := server.Starting(listener.(*net.TCPListener), tlsConfig)
	n, err := node.OpenReporting(ctx, settings, log, waiting)
	if err != nil {
		started()
		return err
	}
	// Close the node last, once no request can reach it.
	defer func() { err = errors.Join(err, n.Close()) }()

	identities, err := newAuth(n, settings, demoUsers, log)
	if err != nil {
		started()
		return err
	}
	defer markUsers(identities)()

	srv, err := newServer(n, identities, settings, log)
	started()
	if err != nil {
		return err
	}

	serving, endServing := context.WithCancel(context.WithoutCancel(ctx))
	defer endServing()
	stopMySQL, err := mysqlPort.serve(serving, n, identities, srv, log)
	if err != nil {
		return errors.Join(err, srv.Shutdown(ctx))
	}
	defer stopMySQL()

	failed := make(chan error, 2)
	go func() { failed <- srv.Serve(listener, tlsConfig) }()
	if settings.Admin != "" {
		admin, err := net.Listen("tcp", settings.Admin)
		if err != nil {
			return errors.Join(fmt.Errorf("listen on the admin address: %w", err), srv.Shutdown(ctx))
		}

		adminCtx, stop := context.WithCancel(context.Background())
		defer stop()
		go func() { failed <- srv.ServeAdmin(adminCtx, admin) }()
	} else {
		runtime.MemProfileRate = 0 // nobody could fetch the profile, whose samples take a hundredth of a load's time
	}
	scheme := "http://"
	if tlsConfig != nil {
		scheme = "https://"
	}
	ready(n, scheme+listener.Addr().String())
	printSetupLink(ctx, term, identities, settings, scheme)

	select {
	case err = <-failed:
	case <-n.Catalog().Done():
		err = n.Catalog().Err()
	case <-ctx.Done():
		log.Info("stopping", "delay", settings.DrainDelay, "drain", settings.DrainTimeout)
		n.BeginStop()
		srv.Leave()
		time.Sleep(settings.DrainDelay) // a second signal ends the process at once
	}
	endServing()

	// ctx is normally canceled by now, so draining needs its own deadline.
	drain, stop := context.WithTimeout(context.Background(), settings.DrainTimeout)
	defer stop()
	return errors.Join(err, srv.Shutdown(drain))
}

func newLogger(term cli.Terminal, s *config.Settings) *slog.Logger {
	var level slog.Level
	level.UnmarshalText([]byte(s.LogLevel)) //nolint:errcheck // the settings allow only levels
	opts := &slog.HandlerOptions{Level: level}
	if s.LogFormat == "json" {
		return slog.New(slog.NewJSONHandler(term.Err, opts))
	}
	return slog.New(slog.NewTextHandler(term.Err, opts))
}

// newServer connects the node's components to an HTTP server.
func newServer(n *node.Node, identities *auth.Service, s *config.Settings, log *slog.Logger) (*server.Server, error) {
	admin := n.Admin(version)
	deps := server.Dependencies{
		Engine:  n.Engine(),
		Loader:  n.Loader(),
		Catalog: n.Catalog(),
		Node:    n,
		Cluster: admin,
		Jobs:    n.Jobs(),
		Loads:   n.Loads(),
		Uploads: n.Uploads(),
		Inboxes: n.Inboxes(),
		Auth:    identities,
		Logger:  log.With("part", "http"),

		Rewriter:  n.Rewriter(),
		Schedules: n.Scheduler(),
		Erasures:  n.Erasures(),
		Mail:      n.Notices(),
	}
	if s.Certs != "" {
		deps.Members = admin
	}

	var err error
	if deps.OIDC, err = newOIDC(s); err != nil {
		return nil, err
	}

	srv, err := server.New(server.Config{
		Version:   version,
		Node:      s.NodeID,
		Dir:       n.ResultDir(),
		Failures:  n.Failures(),
		PublicURL: publicURL(s),
		Settings:  s.Items(),
		MaxUpload: s.MaxUpload,
		MaxSpool:  s.MaxSpool,
		Reserve:   n.Reserve(),
		Locations: unlistedLocations(s),

		AllowedOrigins: s.Origins(),
	}, deps)
	if err != nil {
		return nil, err
	}
	n.Serve(relay.Pattern, srv.ServePeer)
	n.Erasures().OnErased(srv.ForgetErased)
	return srv, nil
}
