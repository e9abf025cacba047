# A cluster of three behind HAProxy:
#
#     echo "CLUSTER_SECRET=$(openssl rand -hex 32)" > docker/.env      # once
#     echo "NEO4J_AUTH=neo4j/PASSWORD" >> docker/.env
#     echo "INSTALLATION=$(openssl rand -hex 8)" >> docker/.env
#     docker compose -f docker/compose.yaml up --build
#
# Clients log in as neo4j with that password. With NEO4J_AUTH=none one member makes a password, says so in its log, and has
# it in /data/graph.db.password.
#
# Drivers use neo4j://localhost:7687. HTTP writes go to port 7480, reads to port 7481. Ports 7491 to 7493 lead to the
# members themselves, for martlet cluster rolling-restart. docker/as-processes runs the same
# without containers; it reads a part of YAML only, and says so when a line is beyond it.

name: martlet

x-member: &member
  image: martlet
  # Member 1 builds it. Several services that build one tag get in each other's way.
  pull_policy: never
  restart: unless-stopped
  # An orderly stop hands mastership over, tells HAProxy, and lets requests finish.
  stop_grace_period: 40s
  secrets:
    - cluster
    - auth

x-settings: &settings
  MARTLET_ORG_NEO4J_SERVER_DATABASE_MODE: HA
  MARTLET_HA_COORDINATORS: member1:5001,member2:5001,member3:5001
  # A running container may get another address.
  MARTLET_HA_LISTEN_ADDRESS: 0.0.0.0
  # HAProxy's checks ask for this name.
  MARTLET_INSTALLATION: ${INSTALLATION:-${COMPOSE_PROJECT_NAME}}
  # A backup to begin with, such as /backups/daily. It is not read once the cluster has data.
  MARTLET_RESTORE_FROM: ${RESTORE_FROM:-}
  # Images before 0.5.0 know these two only with the doubled prefix.
  MARTLET_MARTLET_SHUTDOWN_DRAIN: 1s
  MARTLET_MARTLET_SECURITY_SECRET_FILE: /run/secrets/cluster
  MARTLET_HA_PROTOCOL_VERSION: "6"
  # Routing tables name the address that the driver has used, which is HAProxy's.
  MARTLET_DBMS_ROUTING_DEFAULT_ROUTER: SERVER
  MARTLET_DBMS_SECURITY_AUTH_ENABLED: "true"
  NEO4J_AUTH_FILE: /run/secrets/auth

services:
  member1:
    <<: *member
    build:
      context: ..
      dockerfile: docker/Dockerfile
    hostname: member1
    environment:
      <<: *settings
      MARTLET_HA_SERVER_ID: "1"
      MARTLET_HA_SERVER: member1:6001
      MARTLET_HA_COORDINATOR: member1:5001
    volumes:
      - member1:/data
      - backups:/backups
    ports:
      - "127.0.0.1:7491:7474"
  member2:
    <<: *member
    hostname: member2
    environment:
      <<: *settings
      MARTLET_HA_SERVER_ID: "2"
      MARTLET_HA_SERVER: member2:6001
      MARTLET_HA_COORDINATOR: member2:5001
    volumes:
      - member2:/data
    ports:
      - "127.0.0.1:7492:7474"
  member3:
    <<: *member
    hostname: member3
    environment:
      <<: *settings
      MARTLET_HA_SERVER_ID: "3"
      MARTLET_HA_SERVER: member3:6001
      MARTLET_HA_COORDINATOR: member3:5001
    volumes:
      - member3:/data
    ports:
      - "127.0.0.1:7493:7474"
  haproxy:
    image: haproxy:2.6
    restart: unless-stopped
    # Not service_healthy: two members serve while the third one is broken.
    depends_on:
      member1:
        condition: service_started
      member2:
        condition: service_started
      member3:
        condition: service_started
    environment:
      INSTALLATION: ${INSTALLATION:-${COMPOSE_PROJECT_NAME}}
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    ports:
      - "127.0.0.1:7480:7480"
      - "127.0.0.1:7481:7481"
      - "127.0.0.1:7687:7687"

volumes:
  member1:
  member2:
  member3:
  backups:

secrets:
  cluster:
    environment: CLUSTER_SECRET
  auth:
    environment: NEO4J_AUTH
