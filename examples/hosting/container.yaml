# Part of a pod that serves the site and the rings of two Loki pods. Replace the image and the host. Not tested.
containers:
  - name: ringside
    image: registry.example/ringside
    args: [--expose, --host, ringside.example, http://loki-0.loki-headless:3100, http://loki-1.loki-headless:3100]
    ports: [{ containerPort: 8080 }]
    readinessProbe: { httpGet: { path: /, port: 8080 } }
    securityContext: { runAsNonRoot: true, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false }
