package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestDeployChartGrowsAndRestores(t *testing.T) {
	k, helm := prepareChart(t)
	kubectl := k.kubernetes.with("kubectl")
	run := func(pods ...int) {
		for _, i := range pods {
			k.run(fmt.Sprint("assay-", i), fmt.Sprint("10.88.0.", i+1), k.spec("assay"))
		}
	}
	loseVolume := func(pod string) {
		k.stop[pod](syscall.SIGKILL)
		check(t, os.RemoveAll(filepath.Join(k.dir, pod, "data")))
	}
	refuses := func(value, advice string) {
		if _, err := helm.try("--set", value); err == nil || !strings.Contains(err.Error(), advice) {
			t.Fatalf("%s: %v", value, err)
		}
	}
	serves := func(deliveries int) {
		k.client("assay-2").await(t, "healthy: 3 nodes", "cluster", "status")
		k.client("assay-2").await(t, "with 2 copies", "cluster", "status")
		loadAndCount(t, k.client("assay-1"), deliveries)
	}

	kubectl.run(t, "create", "secret", "generic", "own", "--from-literal=hooks=whsec_"+strings.Repeat("a", 32))
	helm = helm.with("--set", "secrets.existingSecret=own,settings.webhook_urls=https://hooks.example.org/",
		"--set", "settings.webhook_secret_file=/etc/assay/secrets/hooks",
		"--set", "service.type=NodePort,service.externalTrafficPolicy=Local")
	helm.run(t, "--set", "replicas=1")
	run(0)
	loadAndCount(t, k.client("assay-0"), 1)

	t.Log("one node grows to three")
	helm.run(t)
	run(1, 2)
	serves(2)

	t.Log("a node moves, and so starts empty")
	loseVolume("assay-0")
	run(0)
	serves(3)
	refuses("storage.size=200Gi", "delete statefulset assay --cascade=orphan")

	t.Log("all volumes are lost")
	k.client("assay-1").run(t, "backup", "create", "--wait")
	for pod := range k.stop {
		loseVolume(pod)
	}
	create := kubectl
	create.stdin = `{"apiVersion": "v1", "kind": "PersistentVolumeClaim",
		"metadata": {"name": "data-assay-1", "labels": {"app.kubernetes.io/instance": "assay"}},
		"spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}`
	create.run(t, "create", "-f", "-")
	refuses("restore.enabled=true", "data-assay-1 exists")

	kubectl.run(t, "delete", "statefulset,pvc", "-l", "app.kubernetes.io/instance=assay")
	helm = helm.with("--set", "storage.size=200Gi")
	helm.run(t, "--set", "restore.enabled=true,restore.backup=latest")
	if n := kubectl.run(t, "get", "statefulset", "assay", "-o", "jsonpath={.spec.replicas}"); n != "0" {
		t.Errorf("%s nodes run beside the restore", n)
	}
	job := k.specOf(strings.TrimSpace(kubectl.run(t, "get", "jobs", "-o", "name")))
	k.container("assay-0", "10.88.0.9", job).run(t, job.Containers[0].Args...)

	helm.run(t)
	kubectl.run(t, "get", "pvc", "data-assay-0")
	run(2, 1, 0)
	serves(4)
	k.client("assay-1").run(t, "repair", "--wait")
	k.client("assay-1").run(t, "verify", "--wait")
}
