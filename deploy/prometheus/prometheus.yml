# What Prometheus needs to know of a cluster. Other software can read /metrics in the same way.
rule_files:
  - alerts.yml

scrape_configs:
  - job_name: ringleader # one job for each cluster; the rules and the dashboard tell clusters apart by it
    static_configs:
      - targets: ["10.0.0.1:13211", "10.0.0.2:13211", "10.0.0.3:13211"] # http of each [[node]]

    # In Kubernetes, write this instead of static_configs. A job that finds pods by their annotations will do, too, if they belong to
    # one cluster.
    # kubernetes_sd_configs: [{ role: pod }]
    # relabel_configs:
    #   - { action: keep, source_labels: [__meta_kubernetes_pod_label_app], regex: ringleader }
    #   - { action: keep, source_labels: [__meta_kubernetes_pod_container_port_name], regex: http }
    #   - { target_label: job, source_labels: [__meta_kubernetes_namespace], replacement: ringleader-$1 }

  # The name of a job for proxies must not begin with "ringleader". Otherwise the rules take a proxy that has not answered for a day for a node.
  # - job_name: proxies
  #   static_configs:
  #     - targets: ["10.0.1.1:15211"] # --http of each proxy
  #
  # For the sidecars in Kubernetes, write this instead of static_configs. Finished pods are dropped, or they would count as dead proxies.
  #   kubernetes_sd_configs: [{ role: pod }]
  #   relabel_configs:
  #     - { action: keep, source_labels: [__meta_kubernetes_pod_container_port_name], regex: proxy-http }
  #     - { action: drop, source_labels: [__meta_kubernetes_pod_phase], regex: Succeeded|Failed }
