package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// imageUser is the conventional ID of "nonroot". The Helm chart names it too.
const imageUser = 65532

type object = map[string]any

func encode(v any) []byte {
	text, err := json.MarshalIndent(v, "", "  ")
	must(err)
	return append(text, '\n')
}

func digestOf(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

func blobPath(data []byte) string { return "blobs/" + strings.Replace(digestOf(data), ":", "/", 1) }

// addBlob stores content in an image layout, and returns its descriptor.
func (t tree) addBlob(kind string, data []byte) object {
	t[blobPath(data)] = file{data: data}
	return object{"mediaType": "application/vnd.oci.image." + kind, "digest": digestOf(data), "size": len(data)}
}

// image returns an OCI image layout (https://github.com/opencontainers/image-spec/blob/v1.1.0/image-layout.md) with
// one layer. It also has the manifest.json that `docker load` looks for.
func (r *release) image(p platform, files tree) tree {
	root := rootFileSystem(files).tar(r.time)
	layer := compress(root)
	config := encode(object{
		"architecture": p.arch, "os": p.os, "created": r.time.Format(time.RFC3339),
		"rootfs": object{"type": "layers", "diff_ids": []string{digestOf(root)}},
		"config": object{
			"User":         fmt.Sprintf("%d:%d", imageUser, imageUser),
			"Entrypoint":   []string{"/usr/bin/assay"},
			"Cmd":          []string{"serve", "--data", "/var/lib/assay/data"},
			"Env":          []string{"PATH=/usr/bin", "HOME=/var/lib/assay"},
			"WorkingDir":   "/var/lib/assay",
			"Volumes":      object{"/var/lib/assay": object{}},
			"ExposedPorts": object{"8080/tcp": object{}},
			"Labels": object{
				"org.opencontainers.image.title":    "assay",
				"org.opencontainers.image.version":  r.version,
				"org.opencontainers.image.licenses": "Apache-2.0",
				"org.opencontainers.image.source":   "https://" + module,
			},
		},
	})

	layout := tree{"blobs/": {mode: 0o755}, "blobs/sha256/": {mode: 0o755}}
	manifest := layout.addBlob("manifest.v1+json", encode(object{
		"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
		"config": layout.addBlob("config.v1+json", config),
		"layers": []object{layout.addBlob("layer.v1.tar+gzip", layer)},
	}))

	tag := strings.ReplaceAll(r.semver, "+", "_") // a tag cannot have a plus
	manifest["platform"] = object{"architecture": p.arch, "os": p.os}
	manifest["annotations"] = object{
		"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": "docker.io/library/assay:" + tag,
	}
	layout["oci-layout"] = file{data: encode(object{"imageLayoutVersion": "1.0.0"})}
	layout["index.json"] = file{data: encode(object{
		"schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json", "manifests": []object{manifest},
	})}
	layout["manifest.json"] = file{data: encode([]object{{
		"Config": blobPath(config), "Layers": []string{blobPath(layer)}, "RepoTags": []string{"assay:" + tag},
	}})}
	return layout
}

// rootFileSystem needs no base image: the binary is static, and holds the time zones and certificate authorities.
func rootFileSystem(files tree) tree {
	root := tree{
		"usr/bin/assay":  files["assay"],
		"etc/passwd":     {data: fmt.Appendf(nil, "assay:x:%d:%[1]d::/var/lib/assay:/sbin/nologin\n", imageUser)},
		"etc/group":      {data: fmt.Appendf(nil, "assay:x:%d:\n", imageUser)},
		"tmp/":           {mode: 0o1777},
		"var/lib/assay/": {mode: 0o750, owner: imageUser},
	}
	for dir := range strings.FieldsSeq("etc usr usr/bin usr/share usr/share/assay var var/lib") {
		root[dir+"/"] = file{mode: 0o755}
	}
	for _, name := range []string{"LICENSE", "NOTICES", "sbom.cdx.json"} {
		root["usr/share/assay/"+name] = files[name]
	}
	return root
}
