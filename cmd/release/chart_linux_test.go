package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// startKubernetes runs an API server without machines, and returns a shell in which helm and kubectl reach it.
func startKubernetes(t *testing.T) shell {
	network, _ := newNetwork(t, "api")
	dir := t.TempDir()
	network.start(t, "etcd", "--data-dir", dir+"/etcd",
		"--listen-client-urls", "http://127.0.0.1:2379", "--advertise-client-urls", "http://127.0.0.1:2379")

	writeFile(t, dir+"/tokens", "test,admin,1,system:masters\n")
	shell{}.run(t, "openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", dir+"/accounts.key")
	network.start(t, "kube-apiserver", "--etcd-servers", "http://127.0.0.1:2379", "--cert-dir", dir,
		"--bind-address", "127.0.0.1", "--advertise-address", "127.0.0.1", "--endpoint-reconciler-type", "none",
		"--service-cluster-ip-range", "10.96.0.0/24", "--token-auth-file", dir+"/tokens",
		"--disable-admission-plugins", "StorageObjectInUseProtection", // no controller would release a claim
		"--service-account-issuer", "https://127.0.0.1", "--service-account-key-file", dir+"/accounts.key",
		"--service-account-signing-key-file", dir+"/accounts.key")

	writeFile(t, dir+"/config", `current-context: test
contexts: [{name: test, context: {cluster: test, user: test, namespace: lab}}]
clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", certificate-authority: apiserver.crt}}]
users: [{name: test, user: {token: test}}]
`)
	kubernetes := network.with("env", "KUBECONFIG="+dir+"/config", "HOME="+dir)
	kubernetes.await(t, "ok", "kubectl", "get", "--raw", "/readyz")
	kubernetes.run(t, "kubectl", "create", "namespace", "lab")
	kubernetes.run(t, "kubectl", "label", "namespace", "lab", "pod-security.kubernetes.io/enforce=restricted")
	return kubernetes
}

// podSpec is what the stand-in for a kubelet reads.
type podSpec struct {
	SecurityContext struct{ RunAsUser, RunAsGroup int }
	Containers      []struct {
		Args []string
		Env  []struct {
			Name, Value string
			ValueFrom   struct{ FieldRef struct{ FieldPath string } }
		}
		VolumeMounts []struct{ Name, MountPath string }
	}
	Volumes []struct {
		Name      string
		EmptyDir  *struct{}
		ConfigMap struct{ Name string }
		Secret    struct {
			SecretName string
			Items      []struct{ Key, Path string }
		}
	}
}

// kubelet runs the chart's pods as processes: each in the image's root, with its volumes, in a network of its own.
type kubelet struct {
	t          *testing.T
	kubernetes shell
	root, dir  string
	image      imageProcess
	bridge     string            // the name of its network namespace
	addresses  map[string]string // by pod
	networks   map[string]string
	stop       map[string]func(syscall.Signal)
}

func (k *kubelet) secret(name string) map[string][]byte {
	var secret struct{ Data map[string][]byte }
	decode(k.t, k.kubernetes.run(k.t, "kubectl", "get", "secret", name, "-o", "json"), &secret)
	return secret.Data
}

// spec also has the API server admit a pod of the StatefulSet, under the strictest of its security standards.
func (k *kubelet) spec(set string) podSpec { return k.specOf("statefulset/" + set) }

func (k *kubelet) specOf(owner string) (spec podSpec) {
	text := k.kubernetes.run(k.t, "kubectl", "get", owner, "-o", "jsonpath={.spec.template.spec}")
	decode(k.t, text, &spec)

	var raw object
	decode(k.t, text, &raw)
	if strings.Count(text, `"name":"data"`) == 1 { // the StatefulSet's controller would add the claim
		claim := object{"name": "data", "persistentVolumeClaim": object{"claimName": "data"}}
		raw["volumes"] = append(raw["volumes"].([]any), claim)
	}
	create := k.kubernetes
	create.stdin = string(encode(object{"apiVersion": "v1", "kind": "Pod", "metadata": object{"name": "pod"}, "spec": raw}))
	create.run(k.t, "kubectl", "create", "--dry-run=server", "-f", "-")
	return spec
}

// volumes writes a pod's secrets and settings, and returns the directory of each mount point.
func (k *kubelet) volumes(pod string, spec podSpec) map[string]string {
	dirs := map[string]string{"data": filepath.Join(k.dir, pod, "data")}
	for _, v := range spec.Volumes {
		dir := filepath.Join(k.dir, pod, v.Name)
		switch {
		case v.Name == "mirror": // shared by all pods
			dir = filepath.Join(k.dir, v.Name)
		case v.ConfigMap.Name != "":
			var settings struct{ Data map[string]string }
			decode(k.t, k.kubernetes.run(k.t, "kubectl", "get", "configmap", v.ConfigMap.Name, "-o", "json"), &settings)
			for name, text := range settings.Data {
				writeFile(k.t, filepath.Join(dir, name), text)
			}
		case v.Secret.SecretName != "":
			data := k.secret(v.Secret.SecretName)
			for _, item := range v.Secret.Items {
				writeFile(k.t, filepath.Join(dir, item.Path), string(data[item.Key]))
			}
			if v.Secret.Items == nil {
				for name, text := range data {
					writeFile(k.t, filepath.Join(dir, name), string(text))
				}
			}
		case v.EmptyDir != nil: // an emptyDir does not outlive its pod
			check(k.t, os.RemoveAll(dir))
		}
		dirs[v.Name] = dir
	}

	mounts := map[string]string{}
	for _, m := range spec.Containers[0].VolumeMounts {
		mounts[m.MountPath] = dirs[m.Name]
		check(k.t, os.MkdirAll(k.root+m.MountPath, 0o755))
		check(k.t, os.MkdirAll(mounts[m.MountPath], 0o755))
		check(k.t, os.Chown(mounts[m.MountPath], spec.SecurityContext.RunAsUser, spec.SecurityContext.RunAsGroup))
	}
	return mounts
}

// connect gives a pod an address, and publishes it under the pod's name in the headless service.
func (k *kubelet) connect(pod, address string) shell {
	ip := shell{}.with("ip")
	if k.networks[pod] == "" {
		_, k.networks[pod] = newNetwork(k.t, pod)
		ip.run(k.t, "link", "add", "eth0", "netns", k.networks[pod], "type", "veth", "peer", "name", pod, "netns", k.bridge)
		ip.run(k.t, "-n", k.bridge, "link", "set", pod, "master", "switch", "up")
		ip.run(k.t, "-n", k.networks[pod], "link", "set", "eth0", "up")
	}
	ip.run(k.t, "-n", k.networks[pod], "addr", "flush", "dev", "eth0")
	ip.run(k.t, "-n", k.networks[pod], "addr", "add", address+"/24", "dev", "eth0")
	k.addresses[pod] = address

	hosts := "127.0.0.1 localhost\n"
	for name, address := range k.addresses {
		hosts += address + " " + name + ".assay-peers.lab.svc.cluster.local\n"
		ip.run(k.t, "-n", k.networks[name], "neigh", "flush", "all")
	}
	writeFile(k.t, k.root+"/etc/hosts", hosts)
	return k.network(pod)
}

func (k *kubelet) network(pod string) shell {
	return shell{}.with("nsenter", "--net=/run/netns/"+k.networks[pod])
}

func (k *kubelet) run(pod, address string, spec podSpec) {
	k.stop[pod] = k.container(pod, address, spec).start(k.t, spec.Containers[0].Args...)
}

func (k *kubelet) container(pod, address string, spec podSpec) shell {
	fields := map[string]string{"metadata.name": pod, "status.podIP": address}
	var environment []string
	for _, e := range spec.Containers[0].Env {
		value := strings.ReplaceAll(e.Value, "$(POD_NAME)", pod) + fields[e.ValueFrom.FieldRef.FieldPath]
		environment = append(environment, e.Name+"="+value)
	}

	script := fmt.Sprintf("mount --bind -o ro %s %s\n", k.root, k.root)
	mounts := k.volumes(pod, spec)
	for _, at := range slices.Sorted(maps.Keys(mounts)) {
		script += fmt.Sprintf("mount --bind %s %s\n", mounts[at], k.root+at)
	}

	image := k.image
	image.User.UID, image.User.GID = spec.SecurityContext.RunAsUser, spec.SecurityContext.RunAsGroup
	sandbox := k.connect(pod, address).with("unshare", "--mount", "sh", "-ec", script+`exec "$@"`, "-")
	return image.container(sandbox, k.root, environment...).with(image.Args[0])
}

// client connects to a pod by its name, with the chart's authority and token.
func (k *kubelet) client(pod string) shell {
	writeFile(k.t, k.root+"/ca.crt", string(k.secret("assay-certificates")["ca.crt"]))
	return k.image.container(k.network(pod), k.root, "SSL_CERT_FILE=/ca.crt",
		"ASSAY_URL=https://"+pod+".assay-peers.lab.svc.cluster.local:8080",
		"ASSAY_TOKEN="+string(k.secret("assay-token")["token"])).with("assay")
}

// prepareChart returns the command that installs or upgrades the chart.
func prepareChart(t *testing.T) (_ *kubelet, helm shell) {
	chart := deployTools(t) + "/dist/assay-" + testVersion + ".tgz"
	k := &kubelet{
		t: t, dir: t.TempDir(),
		addresses: map[string]string{}, networks: map[string]string{}, stop: map[string]func(syscall.Signal){},
	}
	k.root, k.image = unpackImage(t)
	k.kubernetes = startKubernetes(t)
	_, k.bridge = newNetwork(t, "bridge")
	shell{}.run(t, "ip", "-n", k.bridge, "link", "add", "switch", "up", "type", "bridge")

	values := k.dir + "/values.yaml"
	writeFile(t, values, `image: {repository: registry.example.org/assay}
mirror: file:///mirror
extraVolumes: [{name: mirror, persistentVolumeClaim: {claimName: mirror}}]
extraVolumeMounts: [{name: mirror, mountPath: /mirror}]
settings: {max_queries: 32, max-bytes: 1000000000000, min_free_disk: 64MiB, huge_pages: off, drain_delay: 1s}
mysql: {enabled: true}
query: {maxReplicas: 2}
`)
	k.kubernetes.run(t, "helm", "lint", "--strict", chart, "--values", values)
	return k, k.kubernetes.with("helm", "upgrade", "--install", "assay", chart, "--values", values)
}

func TestDeployChart(t *testing.T) {
	k, helm := prepareChart(t)
	for _, wrong := range []string{"mirror=", "replica=3", "image.repository="} {
		if _, err := helm.try("--set", wrong); err == nil {
			t.Fatalf("the chart accepts %s", wrong)
		}
	}
	helm.run(t)

	storage, deliveries := k.spec("assay"), 0
	runAll := func(hosts ...int) {
		for i, host := range hosts {
			k.run(fmt.Sprint("assay-", i), fmt.Sprint("10.88.0.", host), storage)
		}
	}
	serves := func(when string, nodes int, pod string) {
		t.Log(when)
		client := k.client(pod)
		client.await(t, fmt.Sprintf("healthy: %d nodes", nodes), "cluster", "status")
		deliveries++
		loadAndCount(t, client, deliveries)
		awaitDeliveries(t, k.client("assay-2"), deliveries)
	}

	runAll(1, 2, 3)
	serves("three empty nodes", 3, "assay-0")

	k.stop["assay-1"](syscall.SIGKILL)
	k.run("assay-1", "10.88.0.12", storage)
	serves("a killed node has a new address", 3, "assay-1")

	for _, stop := range k.stop {
		stop(syscall.SIGKILL)
	}
	runAll(12, 3, 1)
	serves("each node has the address of another", 3, "assay-0")

	for _, stop := range k.stop {
		stop(syscall.SIGTERM)
	}
	runAll(21, 22, 23)
	serves("all addresses are new", 3, "assay-1")

	certificates, token := k.secret("assay-certificates"), k.secret("assay-token")
	helm.run(t, "--set", "query.replicas=1")
	if !maps.EqualFunc(certificates, k.secret("assay-certificates"), slices.Equal) ||
		!maps.EqualFunc(token, k.secret("assay-token"), slices.Equal) {
		t.Error("an upgrade has changed the secrets")
	}

	helm.run(t, "--set", "query.replicas=1,certificates.generation=2")
	if slices.Equal(certificates["assay-query-0.crt"], k.secret("assay-certificates")["assay-query-0.crt"]) {
		t.Error("a new generation keeps the certificates")
	}
	query := k.spec("assay-query")
	k.run("assay-query-0", "10.88.0.31", query)
	serves("a query node with a renewed certificate", 4, "assay-query-0")

	k.stop["assay-query-0"](syscall.SIGTERM)
	k.run("assay-query-0", "10.88.0.32", query)
	serves("the query node is back with an empty disk", 4, "assay-query-0")

	helm.run(t, "--set", "certificates.existingSecret=own,certificates.httpsSecret=https,token.existingSecret=token")
	if spec, _ := json.Marshal(k.spec("assay")); strings.Contains(string(spec), "assay-certificates") {
		t.Errorf("the pods do not use the existing secret: %s", spec)
	}
}
