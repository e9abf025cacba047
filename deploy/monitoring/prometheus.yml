# Prometheus with Martlet's alerts: prometheus --config.file=deploy/monitoring/prometheus.yml
#
# One job for each cluster: the alerts compare the members of a job.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: martlet
    static_configs:
      - targets: ["127.0.0.1:7474", "127.0.0.1:7475", "127.0.0.1:7476"]
    # Where clients log in, Prometheus needs a user. That user needs no role.
    # basic_auth: {username: prometheus, password_file: /etc/prometheus/martlet.password}
