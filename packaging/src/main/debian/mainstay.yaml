# Configuration of the mainstay service.
# `mainstay config show --effective` lists all keys, and `mainstay config explain KEY` describes one.
# After a change: sudo -u mainstay mainstay config check --config /etc/mainstay/mainstay.yaml && sudo systemctl restart mainstay

data.dir: /var/lib/mainstay
log.format: text

# Uncomment `bind` to accept connections from other machines. This requires a user, so first stop the node and run:
#   sudo -u mainstay mainstay user init --config /etc/mainstay/mainstay.yaml
# bind: 0.0.0.0
# tls.certificate: /etc/mainstay/cert.pem
# tls.key: /etc/mainstay/key.pem

# For a three-node cluster, set the same list on each machine, and set MAINSTAY_CLUSTER_SECRET in /etc/default/mainstay:
# cluster.nodes: [10.0.0.7, 10.0.0.8, 10.0.0.9]
