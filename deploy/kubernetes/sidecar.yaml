# An application with a proxy in each pod. The application finds its memcached at 127.0.0.1:11211.
# This needs Kubernetes 1.29 or newer, and the cluster of ringleader.yaml with "allow_proxies = true", in the same namespace.
# Write that cluster's name after "--cluster".
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector:
    matchLabels: { app: shop }
  template:
    metadata:
      labels: { app: shop }
      annotations: # A pod can name only one port here. If your application needs it, find the proxy by the name of its port.
        prometheus.io/scrape: "true"
        prometheus.io/port: "15211"
    spec:
      containers:
        - name: shop
          image: shop:1 # your application
      initContainers:
        - name: proxy
          image: ringleader:1.4.0
          restartPolicy: Always # a sidecar: it starts before the application, and stops after it
          args: ["proxy", "--cluster", "NAME ME", "--servers", "ringleader-0.ringleader,ringleader-1.ringleader,ringleader-2.ringleader", "--http", "[::]:15211"]
          ports:
            - { name: proxy-http, containerPort: 15211 }
          # The application starts when the proxy serves. With /livez, it would also start while the cluster is down.
          # There is no readinessProbe, because a failure of the cluster would then take all pods out of their service.
          # But a pod is unready while its restarted proxy waits for the cluster. "ringleader recover" ends all proxies, so it
          # takes all pods out of their service until the proxies serve again.
          startupProbe:
            httpGet: { path: /readyz, port: 15211 }
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 3600
          livenessProbe:
            httpGet: { path: /livez, port: 15211 }
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 150Mi }
            limits: { memory: 256Mi } # enough for values of 1 MiB
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: ["ALL"] }
            seccompProfile: { type: RuntimeDefault }
