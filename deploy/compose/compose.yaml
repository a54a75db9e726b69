# Three nodes and a proxy, for Compose 2.23.1 or newer. Build the image as deploy/Containerfile says, and then run:
#   grep -qs '^PEER_SECRET=' .env || printf '\nPEER_SECRET=%s\n' "$(openssl rand -hex 16)" >>.env
#   docker compose up
# Compose gives a changed configuration or secret only to new containers. So after a change, run "docker compose up --force-recreate".
# Your application finds its memcached at memcached:11211. Give it "depends_on: { memcached: { condition: service_healthy } }".
x-node: &node
  image: ringleader
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: 1g
  configs: [{ source: cluster, target: /etc/cluster.toml }]

services:
  memcached:
    image: ringleader
    command: ["proxy", "--cluster", "main", "--servers", "node1,node2,node3", "--listen", "0.0.0.0:11211", "--http", "0.0.0.0:15211"]
    restart: unless-stopped # a proxy ends on purpose if it needs a new start
    mem_limit: 256m # enough for values of 1 MiB
    depends_on: [node1, node2, node3]
    healthcheck: # the image has no curl
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/15211 && printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3 && grep -qx ready <&3"]
      interval: 2s
      timeout: 5s
      start_period: 2m
  node1:
    <<: *node
    command: serve --config /etc/cluster.toml --node 1
    volumes: ["node1:/var/lib/ringleader"]
  node2:
    <<: *node
    command: serve --config /etc/cluster.toml --node 2
    volumes: ["node2:/var/lib/ringleader"]
  node3:
    <<: *node
    command: serve --config /etc/cluster.toml --node 3
    volumes: ["node3:/var/lib/ringleader"]

volumes: { node1: {}, node2: {}, node3: {} }

configs:
  cluster:
    content: |
      [cluster]
      name = "main"
      partitions = 16
      replicas = 3
      peer_secret = "${PEER_SECRET:?write at least 16 random characters into .env}"
      allow_proxies = true

      [[node]]
      id = 1
      client = "node1:11211"
      peer = "node1:12211"
      data = "/var/lib/ringleader/data"

      [[node]]
      id = 2
      client = "node2:11211"
      peer = "node2:12211"
      data = "/var/lib/ringleader/data"

      [[node]]
      id = 3
      client = "node3:11211"
      peer = "node3:12211"
      data = "/var/lib/ringleader/data"
