package config

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/errs"
)

// field defines one setting: its flag name, default, parser and formatter.
type field struct {
	name     string
	fallback string
	usage    string
	set      func(*Settings, string) error
	get      func(*Settings) string
	secret   bool

	separator string // joins the items of a TOML list; default ","
}

// fields lists every setting. Flags, environment variables, TOML keys and /v1/config are all derived from it.
func fields() []field { return slices.Concat(nodeFields(), signInFields(), scheduleFields()) }

func nodeFields() []field {
	return []field{
		text("data", "",
			"data directory (required)",
			func(s *Settings) *string { return &s.Data }),
		text("node-id", "n1",
			"permanent name of this node",
			func(s *Settings) *string { return &s.NodeID }),
		text("http", "127.0.0.1:8080",
			"listen address of the HTTP API; port 0 picks a free port",
			func(s *Settings) *string { return &s.HTTP }),
		text("mysql", "",
			"address for MySQL clients and BI tools, such as 127.0.0.1:3306; empty: disabled",
			func(s *Settings) *string { return &s.MySQL }),
		text("admin", "",
			"loopback address for /debug/pprof and /metrics; empty: disabled",
			func(s *Settings) *string { return &s.Admin }),
		text("certs", "",
			"directory with this node's certificate and keys, from assay cert new; empty: run standalone",
			func(s *Settings) *string { return &s.Certs }),
		text("peer", "127.0.0.1:7950",
			"listen address for other nodes (mutual TLS); used only with --certs",
			func(s *Settings) *string { return &s.Peer }),
		text("gossip", "127.0.0.1:7946",
			"listen address for node discovery (encrypted); used only with --certs",
			func(s *Settings) *string { return &s.Gossip }),
		text("advertise", "",
			"host name or IP address other nodes use to reach this one; empty: the --peer host, or this machine's "+
				"address if that is a wildcard",
			func(s *Settings) *string { return &s.Advertise }),
		list("join",
			"gossip addresses of other nodes, as HOST:PORT,... or @FILE with one per line; empty: a new data "+
				"directory starts a one-node cluster, unless --expect is set",
			func(s *Settings) *[]string { return &s.Join }),
		number("expect", 0, 0, 1000,
			"create a cluster once this many empty storage nodes have found each other through --join; use the same "+
				"value on all; ignored once a cluster exists",
			func(s *Settings) *int { return &s.Expect }),
		list("remove-lost-nodes",
			"nodes to remove from the cluster if they are unreachable while data from before version 0.6 waits for "+
				"them to be upgraded; ignored at any other time",
			func(s *Settings) *[]string { return &s.RemoveLostNodes }),
		withSecret(text("mirror", "",
			"where segments are mirrored: file:///DIR or s3://BUCKET/PREFIX?endpoint=URL&region=R; empty: "+
				"DATA/mirror; none: no mirror",
			func(s *Settings) *string { return &s.Mirror })),
		choice("mirror-iceberg", "auto", []string{"auto", "on", "off"},
			"on: publish Iceberg tables in the mirror, which on S3 stores each segment twice; off: delete them; "+
				"auto: on, except in an existing S3 mirror that has none",
			func(s *Settings) *string { return &s.MirrorIceberg }),
		duration("mirror-list-every", "1h",
			"interval at which the mirror is listed, to find and heal missing objects",
			func(s *Settings) *time.Duration { return &s.MirrorListEvery }),
		number("replicas", 0, 0, 9,
			"replicas per segment, cluster-wide; 0: keep the cluster's value, initially 2",
			func(s *Settings) *int { return &s.Replicas }),
		text("zone", "",
			"failure domain, such as a rack or site; replicas are spread across zones",
			func(s *Settings) *string { return &s.Zone }),
		number("weight", 1, 1, 1000,
			"relative storage capacity; weight 2 gets twice as many segments as weight 1",
			func(s *Settings) *int { return &s.Weight }),
		size("copy-rate", "0", 64<<10,
			"maximum bytes per second copied for repair and rebalancing; 0: no limit",
			func(s *Settings) *int64 { return &s.CopyRate }),
		size("min-free-disk", "0", 1<<20,
			"free space on the data disk below which the node reports a problem; 0: a tenth of the disk",
			func(s *Settings) *int64 { return &s.MinFreeDisk }),
		size("disk-reserve", "0", 1<<20,
			"free disk space that loads, replicas, caches and queries leave to the catalog; 0: about 256MiB",
			func(s *Settings) *int64 { return &s.DiskReserve }),
		size("cold-below-free", "0", 1<<20,
			"free space on the data disk below which its oldest segments are left to the mirror; 0: never",
			func(s *Settings) *int64 { return &s.ColdBelowFree }),
		size("cache-size", "4GiB", 0,
			"disk space for cold segments and for those of other nodes; at most half of what is free",
			func(s *Settings) *int64 { return &s.CacheSize }),
		number("threads", 0, 0, 4096,
			"threads for queries; 0: one per CPU",
			func(s *Settings) *int { return &s.Threads }),
		size("memory", "0", 64<<20,
			"soft memory limit, such as 4GiB; 0: half of the machine's memory, or of the cgroup's limit",
			func(s *Settings) *int64 { return &s.Memory }),
		choice("role", "all", []string{"all", "query"},
			"all: store segments and run queries; query: run queries with only a cache",
			func(s *Settings) *string { return &s.Role }),
		text("tls-cert", "",
			"PEM certificate for the HTTP API",
			func(s *Settings) *string { return &s.TLSCert }),
		text("tls-key", "",
			"PEM private key for --tls-cert",
			func(s *Settings) *string { return &s.TLSKey }),
		text("tls-ca", "",
			"PEM CA bundle for verifying client certificates; empty: none are required",
			func(s *Settings) *string { return &s.TLSCA }),
		text("token-file", "",
			"file of bearer tokens with full rights, one per line; read again when it changes",
			func(s *Settings) *string { return &s.TokenFile }),
		duration("retain-history", "168h",
			"how long superseded data can be queried and restored; deleted rows and dropped tables occupy disk until "+
				"then, and stay in the mirror a day longer, or while a backup needs them",
			func(s *Settings) *time.Duration { return &s.RetainHistory }),
		duration("query-timeout", "5m",
			"time limit per query",
			func(s *Settings) *time.Duration { return &s.QueryTimeout }),
		size("query-memory", "0", 1<<20,
			"memory a query may use before spilling to disk; 0: a quarter of --memory",
			func(s *Settings) *int64 { return &s.QueryMemory }),
		choice("result-cache", "on", []string{"on", "off"},
			"on or off: answer a repeated query from memory while nothing that it reads has changed",
			func(s *Settings) *string { return &s.ResultCache }),
		size("result-cache-memory", "0", 1<<20,
			"memory for cached results, up to an eighth of --memory; 0: a 32nd of --memory",
			func(s *Settings) *int64 { return &s.ResultCacheMemory }),
		size("max-bytes", "0", 0,
			"maximum estimated compressed bytes a query may read; 0: no limit",
			func(s *Settings) *int64 { return &s.MaxBytes }),
		number("max-queries", 16, 1, 4096,
			"maximum concurrent queries; further queries wait, then get HTTP 429",
			func(s *Settings) *int { return &s.MaxQueries }),
		number("max-loads", 4, 1, 256,
			"files converted at once, while further loads wait; half as many large ones are converted as they arrive",
			func(s *Settings) *int { return &s.MaxLoads }),
		size("max-upload", "1TiB", 1<<10,
			"maximum size of an upload as sent",
			func(s *Settings) *int64 { return &s.MaxUpload }),
		size("max-spool", "64GiB", 1<<20,
			"disk space for responses over HTTP/1.0, which are sent only once they are complete",
			func(s *Settings) *int64 { return &s.MaxSpool }),
		size("max-decoded", "1TiB", 1<<10,
			"maximum size of an upload after decompression",
			func(s *Settings) *int64 { return &s.MaxDecoded }),
		number("max-ratio", 200, 1, 1_000_000,
			"maximum decompression ratio of an upload, enforced after the first 64 MiB",
			func(s *Settings) *int { return &s.MaxRatio }),
		size("max-line", "1MiB", 1<<10,
			"maximum CSV record size, up to 64MiB; longer records are rejected; each load buffers several",
			func(s *Settings) *int64 { return &s.MaxLine }),
		size("max-cell", "1MiB", 1<<10,
			"maximum CSV field size; records with longer fields are rejected",
			func(s *Settings) *int64 { return &s.MaxCell }),
		number("max-columns", 10_000, 1, 10_000,
			"maximum number of columns in an uploaded file",
			func(s *Settings) *int { return &s.MaxColumns }),
		number("max-jobs", 256, 1, 10_000,
			"maximum concurrent jobs of one node, apart from upkeep and loads; further requests get HTTP 429",
			func(s *Settings) *int { return &s.MaxJobs }),
		list("inbox-roots",
			"comma-separated directories and s3://BUCKET/PREFIX?endpoint=URL locations that inboxes may read; "+
				"without an s3 location, buckets follow attach-root",
			func(s *Settings) *[]string { return &s.InboxRoots }),
		number("max-open-uploads", 10_000, 1, 100_000,
			"maximum resumable uploads of one user that are not loaded yet; further ones get HTTP 429",
			func(s *Settings) *int { return &s.MaxOpenUploads }),
		size("upload-space", "1TiB", 1<<20,
			"maximum size of one user's resumable uploads, and of that user's files that wait to be loaded",
			func(s *Settings) *int64 { return &s.UploadSpace }),
		duration("upload-expiry", "24h",
			"how long a resumable upload is kept after its last byte",
			func(s *Settings) *time.Duration { return &s.UploadExpiry }),
		list("attach-root",
			"comma-separated directories and s3://BUCKET/PREFIX?endpoint=URL&region=R locations that Parquet files "+
				"may be attached from; none: nowhere; empty: anywhere if the HTTP API is on loopback, "+
				"otherwise nowhere",
			func(s *Settings) *[]string { return &s.AttachRoot }),
		choice("huge-pages", "on", []string{"on", "off"},
			"on or off: request transparent huge pages for the heap",
			func(s *Settings) *string { return &s.HugePages }),
		choice("compact", "on", []string{"on", "off"},
			"on: merge small segments in the background; off: only on request",
			func(s *Settings) *string { return &s.Compact }),
		duration("compact-every", "1m",
			"interval between background compaction checks",
			func(s *Settings) *time.Duration { return &s.CompactEvery }),
		size("compact-target", "128MiB", 1<<10,
			"target segment size; segments that reach a quarter of it are no longer merged in the background",
			func(s *Settings) *int64 { return &s.CompactTarget }),
		size("compact-memory", "128MiB", 1<<20,
			"memory compaction may use for sorting before spilling to disk",
			func(s *Settings) *int64 { return &s.CompactMemory }),
		choice("rollups", "on", []string{"on", "off", "always"},
			"keep the counts of values and the index by test; off removes both, and always counts even small tables",
			func(s *Settings) *string { return &s.Rollups }),
		duration("backup-every", "24h",
			"interval between catalog backups, which are stored with the mirror",
			func(s *Settings) *time.Duration { return &s.BackupEvery }),
		number("backup-keep", 14, 0, 10_000,
			"number of scheduled backups to keep; 0: back up only on request",
			func(s *Settings) *int { return &s.BackupKeep }),
		delay("drain-delay",
			"how long a stopping node fails /readyz but still serves, so that a load balancer notices",
			func(s *Settings) *time.Duration { return &s.DrainDelay }),
		duration("drain-timeout", "30s",
			"how long shutdown waits for running work",
			func(s *Settings) *time.Duration { return &s.DrainTimeout }),
		choice("log-format", "text", []string{"text", "json"},
			"format of the log on standard error: text or json",
			func(s *Settings) *string { return &s.LogFormat }),
		choice("log-level", "info", []string{"debug", "info", "warn", "error"},
			"minimum log level: debug, info, warn or error",
			func(s *Settings) *string { return &s.LogLevel }),
	}
}

func text(name, fallback, usage string, at func(*Settings) *string) field {
	return field{
		name: name, fallback: fallback, usage: usage,
		set: func(s *Settings, v string) error { *at(s) = v; return nil },
		get: func(s *Settings) string { return *at(s) },
	}
}

func withSecret(f field) field { f.secret = true; return f }

func list(name, usage string, at func(*Settings) *[]string) field {
	return field{
		name: name, usage: usage,
		set: func(s *Settings, v string) error {
			*at(s) = strings.FieldsFunc(v, func(r rune) bool { return r == ',' || r == ' ' })
			return nil
		},
		get: func(s *Settings) string { return strings.Join(*at(s), ",") },
	}
}

func number(name string, fallback, minimum, maximum int, usage string, at func(*Settings) *int) field {
	return field{
		name: name, fallback: strconv.Itoa(fallback), usage: usage,
		set: func(s *Settings, v string) error {
			n, err := strconv.Atoi(strings.TrimSpace(v))
			if err != nil || n < minimum || n > maximum {
				return errs.New(errs.Invalid, "bad-setting", "%q is not a whole number from %d to %d",
					v, minimum, maximum)
			}
			*at(s) = n
			return nil
		},
		get: func(s *Settings) string { return strconv.Itoa(*at(s)) },
	}
}

// size defines a byte size that is either 0 or at least minimum, which catches "--memory 4" typed for 4GiB.
func size(name, fallback string, minimum int64, usage string, at func(*Settings) *int64) field {
	return field{
		name: name, fallback: fallback, usage: usage,
		set: func(s *Settings, v string) error {
			n, err := bytesize.Parse(v)
			if err != nil {
				return err
			}
			if n != 0 && n < minimum {
				return errs.New(errs.Invalid, "bad-setting", "%q is %d bytes, below the minimum of %s",
					v, n, bytesize.Format(minimum)).WithHint("give a unit, like 4GiB")
			}
			*at(s) = n
			return nil
		},
		get: func(s *Settings) string { return strconv.FormatInt(*at(s), 10) },
	}
}

func duration(name, fallback, usage string, at func(*Settings) *time.Duration) field {
	return field{
		name: name, fallback: fallback, usage: usage,
		set: func(s *Settings, v string) error {
			d, err := ParseDuration(v)
			if err == nil {
				*at(s) = d
			}
			return err
		},
		get: func(s *Settings) string { return at(s).String() },
	}
}

// delay is a duration that is 0 by default.
func delay(name, usage string, at func(*Settings) *time.Duration) field {
	f := duration(name, "0s", usage, at)
	setPositive := f.set
	f.set = func(s *Settings, v string) error {
		if d, err := time.ParseDuration(v); err == nil && d == 0 {
			*at(s) = 0
			return nil
		}
		return setPositive(s, v)
	}
	return f
}

// ParseDuration parses a positive duration in Go syntax or in whole days, such as 7d.
func ParseDuration(v string) (time.Duration, error) {
	text := strings.TrimSpace(v)
	if days, ok := strings.CutSuffix(text, "d"); ok {
		if n, err := strconv.Atoi(days); err == nil && n > 0 && n < 36_500 {
			return time.Duration(n) * 24 * time.Hour, nil
		}
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		return 0, errs.New(errs.Invalid, "bad-duration", "%q is not a duration", v).
			WithHint("write it like 30s, 5m, 24h or 7d")
	}
	return d, nil
}

func choice(name, fallback string, options []string, usage string, at func(*Settings) *string) field {
	return field{
		name: name, fallback: fallback, usage: usage,
		set: func(s *Settings, v string) error {
			for _, o := range options {
				if v == o {
					*at(s) = v
					return nil
				}
			}
			return errs.New(errs.Invalid, "bad-setting", "%q is not one of %s", v, strings.Join(options, ", "))
		},
		get: func(s *Settings) string { return *at(s) },
	}
}
