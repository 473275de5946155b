package objecttest

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

const testBucket = "assay"

// EachServer runs a test against a mock with rare behavior and against every real server that is installed. `make
// integration` installs versitygw and Garage; MinIO is used if ASSAY_MINIO names it.
func EachServer(t *testing.T, test func(t *testing.T, endpoint, bucket string)) {
	for name, start := range map[string]func(*testing.T) (string, string){
		"mock":      func(t *testing.T) (string, string) { return Mock(t, EmptyPages, IgnoreConditions) },
		"versitygw": Server,
		"garage":    startGarage,
		"minio":     startMinIO,
	} {
		t.Run(name, func(t *testing.T) {
			endpoint, bucket := start(t)
			test(t, endpoint, bucket)
		})
	}
}

// UseCredentials puts the credentials of the test servers in the environment.
func UseCredentials(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", SecretKey)
	t.Setenv("AWS_REGION", "us-east-1")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
}

const garageConfig = `metadata_dir = "meta"
data_dir = "data"
db_engine = "sqlite"
replication_factor = 1
rpc_bind_addr = %[1]q
rpc_public_addr = %[1]q
rpc_secret = %[2]q

[s3_api]
s3_region = "us-east-1"
api_bind_addr = %[3]q
`

// startGarage starts Garage, which ignores If-None-Match and lists times with milliseconds.
func startGarage(t *testing.T) (endpoint, bucket string) {
	testtier.Integration(t, "needs an S3 server")
	program := findProgram("garage")
	if program == "" {
		t.Skip("needs Garage (make tools, or set ASSAY_GARAGE)")
	}

	dir := t.TempDir()
	command := func(args ...string) *exec.Cmd {
		cmd := exec.Command(program, append([]string{"-c", "garage.toml"}, args...)...)
		cmd.Dir = dir
		return cmd
	}
	endpoint = launch(t, func(address string) *exec.Cmd {
		config := fmt.Appendf(nil, garageConfig, FreeAddress(t), SecretKey, address)
		must(t, os.WriteFile(filepath.Join(dir, "garage.toml"), config, 0o600))
		return command("server")
	}, func(string) bool { return command("status").Run() == nil })

	id, err := command("node", "id", "-q").Output()
	must(t, err)
	for _, args := range [][]string{
		{"layout", "assign", "-z", "test", "-c", "1G", string(id[:16])},
		{"layout", "apply", "--version", "1"},
		{"key", "import", "--yes", AccessKey, SecretKey},
		{"bucket", "create", testBucket},
		{"bucket", "allow", "--read", "--write", "--key", AccessKey, testBucket},
	} {
		if out, err := command(args...).CombinedOutput(); err != nil {
			t.Fatalf("garage %v: %v\n%s", args, err, out)
		}
	}
	return endpoint, testBucket
}

func startMinIO(t *testing.T) (endpoint, bucket string) {
	testtier.Integration(t, "needs an S3 server")
	program := os.Getenv("ASSAY_MINIO")
	if program == "" {
		t.Skip("ASSAY_MINIO is not set")
	}

	data, certs := t.TempDir(), t.TempDir()
	must(t, os.Mkdir(filepath.Join(data, testBucket), 0o750))
	return launch(t, func(address string) *exec.Cmd {
		cmd := exec.Command(program, "server", "--quiet", "--certs-dir", certs, "--address", address, data)
		cmd.Env = append(os.Environ(), "MINIO_ROOT_USER="+AccessKey, "MINIO_ROOT_PASSWORD="+SecretKey,
			"MINIO_UPDATE=off", "MINIO_BROWSER=off", "MINIO_CALLHOME_ENABLE=off")
		return cmd
	}, func(endpoint string) bool { return statusAt(endpoint+"/minio/health/cluster") == http.StatusOK }), testBucket
}

// launch runs a server until the test ends, and returns its endpoint once it is ready. A server that exits is started
// again, since another process may have taken its port.
func launch(t *testing.T, command func(address string) *exec.Cmd, ready func(endpoint string) bool) string {
	var log bytes.Buffer
	for range 3 {
		address := FreeAddress(t)
		cmd := command(address)
		cmd.Stderr = &log
		must(t, cmd.Start())

		var exited atomic.Bool
		var wg sync.WaitGroup
		wg.Go(func() { cmd.Wait(); exited.Store(true) })
		stop := func() { cmd.Process.Kill(); wg.Wait() }

		endpoint := "http://" + address
		for deadline := time.Now().Add(time.Minute); !exited.Load() && time.Now().Before(deadline); {
			if statusAt(endpoint) == http.StatusForbidden && ready(endpoint) {
				t.Cleanup(stop)
				return endpoint
			}
			time.Sleep(50 * time.Millisecond)
		}
		stop()
	}

	t.Fatalf("the S3 server does not start:\n%s", &log)
	return ""
}

func statusAt(target string) int {
	resp, err := (&http.Client{Timeout: 10 * time.Second}).Get(target)
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	return resp.StatusCode
}
