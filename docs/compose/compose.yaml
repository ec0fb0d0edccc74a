# A three-node Ringo cluster with TLS and tokens. Run ./create-secrets first; see docs/operations/install.md.
name: ringo

x-node: &node
  image: ringo:0.4.0
  # The image comes from `docker load`, not from a registry.
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 200s
  mem_limit: 2g
  environment:
    RINGO_JAVA_OPTS: -XX:MaxRAMPercentage=60 -Dringo.http.admin-token-file=/run/secrets/token
    # For `docker compose exec ringo-0 ringo status --token-file /run/secrets/token`.
    RINGO_URL: https://ringo-0:15000
    RINGO_CA: /run/secrets/ca.crt
  secrets: [ca.crt, tls.crt, tls.key, token]
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# Only the ports for clients are published, and only to this machine.
services:
  ringo-0:
    <<: *node
    command: --host ringo-0 --join ringo-0:25520,ringo-1:25520,ringo-2:25520 --tls /run/secrets --s3-port 9000
    ports: ["127.0.0.1:15000:15000", "127.0.0.1:9000:9000"]
    volumes: ["data-0:/var/lib/ringo"]
  ringo-1:
    <<: *node
    command: --host ringo-1 --join ringo-0:25520,ringo-1:25520,ringo-2:25520 --tls /run/secrets --s3-port 9000
    ports: ["127.0.0.1:15001:15000", "127.0.0.1:9001:9000"]
    volumes: ["data-1:/var/lib/ringo"]
  ringo-2:
    <<: *node
    command: --host ringo-2 --join ringo-0:25520,ringo-1:25520,ringo-2:25520 --tls /run/secrets --s3-port 9000
    ports: ["127.0.0.1:15002:15000", "127.0.0.1:9002:9000"]
    volumes: ["data-2:/var/lib/ringo"]

volumes:
  data-0:
  data-1:
  data-2:

secrets:
  ca.crt: {file: secrets/ca.crt}
  tls.crt: {file: secrets/tls.crt}
  tls.key: {file: secrets/tls.key}
  token: {file: secrets/token}
