# Five nodes, MySQL with a replica, Redis, and people: `docker compose up`. Only the nodes' client ports are published, on loopback.
# `docker compose --profile observe up` adds Prometheus and Grafana. The secrets in server/operations/secrets are public: for anything but a
# machine of your own, INSTAFACE_SECRETS names a folder with your own. server/operations/README.md has the rest.
name: instaface

x-service: &service
  restart: unless-stopped
  logging: { driver: json-file, options: { max-size: 10m, max-file: '3' } }

x-node: &node
  <<: *service
  image: instaface
  build: .
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  secrets: [cluster-secret, database-password, redis-password]
  environment:
    &node-environment # No link is encrypted, since the network of these containers does not leave the machine.
    INSTAFACE_PEER_TLS: 'off'
    REDIS_TLS: 'off'
    DATABASE_URL: mysql://instaface@${DATABASE_HOST:-mysql1}:3306/instaface?tls=off
    DATABASE_PASSWORD_FILE: /run/secrets/database-password
    REDIS_URL: redis://redis:6379
    REDIS_PASSWORD_FILE: /run/secrets/redis-password
    INSTAFACE_CLUSTER: compose
    INSTAFACE_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
    INSTAFACE_MEMBERS: n1,n2,n3,n4,n5
    # Five nodes, and one share for the databases.
    INSTAFACE_NODES_PER_MACHINE: '6'
    INSTAFACE_HOST: 0.0.0.0
    # Nothing but the compose network and, through 127.0.0.1, this machine reaches the port. A node accepts IP addresses, localhost and the
    # host of its INSTAFACE_PEER_ADDRESS as its name, so a foreign page cannot reach it by DNS rebinding.
    INSTAFACE_TRUSTED_NETWORK: '1'
    INSTAFACE_PORT: '4000'
    INSTAFACE_PEER_HOST: 0.0.0.0
    INSTAFACE_PEER_PORT: '4100'
    INSTAFACE_DATA: /data
    INSTAFACE_PICTURE_STORE: /pictures
  depends_on:
    databases: { condition: service_completed_successfully }
    redis: { condition: service_healthy }
  healthcheck:
    # Ready, and not only alive: `up --wait`, and with it a rolling restart, goes on when the node takes part.
    test: ['CMD', 'server/operations/answers', '/health/ready']
    interval: 5s
    timeout: 3s
    retries: 12
    # A node may take minutes to warm up.
    start_period: 10m

x-mysql: &mysql
  <<: *service
  image: mysql:8.4
  entrypoint: ['bash', '/operations/with-secrets']
  environment:
    MYSQL_ROOT_PASSWORD_FILE: /run/secrets/mysql-root-password
    # The graph needs no named time zones, and loading them takes most of a first start. Empty: they are loaded, as the image does by default.
    MYSQL_INITDB_SKIP_TZINFO: ${MYSQL_SKIP_TIME_ZONES-1}
  secrets: [mysql-root-password]
  healthcheck:
    # Over TCP: while the image sets itself up, a server without a network answers on its socket. A server that asks for a password is alive.
    test: ['CMD', 'mysqladmin', 'ping', '--host=127.0.0.1']
    interval: 4s
    timeout: 3s
    retries: 30
    # The first start takes minutes on a slow disk.
    start_period: 10m

services:
  node1:
    <<: *node
    environment:
      <<: *node-environment
      INSTAFACE_NODE_ID: n1
      INSTAFACE_PEER_ADDRESS: node1:4100
      INSTAFACE_PUBLIC_URL: http://127.0.0.1:${NODE1_PORT:-4000}
    ports: ['127.0.0.1:${NODE1_PORT:-4000}:4000']
    volumes: ['node1:/data', 'pictures:/pictures', 'temporary:/tmp']
  node2:
    <<: *node
    environment:
      <<: *node-environment
      INSTAFACE_NODE_ID: n2
      INSTAFACE_PEER_ADDRESS: node2:4100
      INSTAFACE_PUBLIC_URL: http://127.0.0.1:${NODE2_PORT:-4001}
    ports: ['127.0.0.1:${NODE2_PORT:-4001}:4000']
    volumes: ['node2:/data', 'pictures:/pictures', 'temporary:/tmp']
  node3:
    <<: *node
    environment:
      <<: *node-environment
      INSTAFACE_NODE_ID: n3
      INSTAFACE_PEER_ADDRESS: node3:4100
      INSTAFACE_PUBLIC_URL: http://127.0.0.1:${NODE3_PORT:-4002}
    ports: ['127.0.0.1:${NODE3_PORT:-4002}:4000']
    volumes: ['node3:/data', 'pictures:/pictures', 'temporary:/tmp']
  node4:
    <<: *node
    environment:
      <<: *node-environment
      INSTAFACE_NODE_ID: n4
      INSTAFACE_PEER_ADDRESS: node4:4100
      INSTAFACE_PUBLIC_URL: http://127.0.0.1:${NODE4_PORT:-4003}
    ports: ['127.0.0.1:${NODE4_PORT:-4003}:4000']
    volumes: ['node4:/data', 'pictures:/pictures', 'temporary:/tmp']
  node5:
    <<: *node
    environment:
      <<: *node-environment
      INSTAFACE_NODE_ID: n5
      INSTAFACE_PEER_ADDRESS: node5:4100
      INSTAFACE_PUBLIC_URL: http://127.0.0.1:${NODE5_PORT:-4004}
    ports: ['127.0.0.1:${NODE5_PORT:-4004}:4000']
    volumes: ['node5:/data', 'pictures:/pictures', 'temporary:/tmp']

  bot:
    <<: *service
    image: instaface
    build: .
    command:
      [
        'bot',
        '--url',
        'http://node1:4000,http://node2:4000,http://node3:4000,http://node4:4000,http://node5:4000',
        '--quiet',
      ]
    init: true
    read_only: true
    cap_drop: [ALL]
    security_opt: ['no-new-privileges:true']
    # It stores nothing. Without these lines, the image would give it a volume without a name for each.
    tmpfs: ['/data', '/tmp']
    healthcheck: { disable: true }
    depends_on:
      node1: { condition: service_healthy }
      node2: { condition: service_healthy }
      node3: { condition: service_healthy }
      node4: { condition: service_healthy }
      node5: { condition: service_healthy }

  # When every node has lost its log: `docker compose run --rm recover` makes a new cluster of the database. In a terminal, it first asks for
  # confirmation.
  recover:
    <<: *node
    profiles: [recover]
    restart: 'no'
    healthcheck: { disable: true }
    depends_on: { databases: { condition: service_completed_successfully } }
    entrypoint: ['sh', '-c']
    command: ['exec instaface recover --data /recovered --members n1,n2,n3,n4,n5 $$(test -t 0 || echo --yes)']
    tmpfs: ['/data', '/tmp']
    volumes:
      [
        'node1:/recovered/n1',
        'node2:/recovered/n2',
        'node3:/recovered/n3',
        'node4:/recovered/n4',
        'node5:/recovered/n5',
      ]

  # Either may be the primary. What only one kind of server knows is `loose-`: the other one leaves it out with a warning.
  mysql1:
    <<: *mysql
    command:
      - mysqld
      - --server-id=1
      - --read-only=${MYSQL1_READ_ONLY:-0}
      - --character-set-server=utf8mb4
      - --log-bin=binlog
      - --relay-log=relay
      - --loose-binlog-format=ROW
      - --loose-gtid-mode=ON
      - --loose-enforce-gtid-consistency=ON
      - --loose-log-slave-updates=1
    volumes: ['mysql1:/var/lib/mysql', './server/operations:/operations:ro']
  mysql2:
    <<: *mysql
    command:
      - mysqld
      - --server-id=2
      - --read-only=${MYSQL2_READ_ONLY:-1}
      - --character-set-server=utf8mb4
      - --log-bin=binlog
      - --relay-log=relay
      - --loose-binlog-format=ROW
      - --loose-gtid-mode=ON
      - --loose-enforce-gtid-consistency=ON
      - --loose-log-slave-updates=1
    volumes: ['mysql2:/var/lib/mysql', './server/operations:/operations:ro']

  # Makes the database and its users on DATABASE_HOST, and the other server its replica; ends.
  databases:
    image: mysql:8.4
    entrypoint: ['bash', '/operations/databases']
    command: ['prepare']
    environment: { DATABASE_HOST: '${DATABASE_HOST:-mysql1}' }
    # It runs no server.
    tmpfs: ['/var/lib/mysql']
    secrets: [mysql-root-password, database-password, replication-password]
    volumes: ['./server/operations:/operations:ro']
    depends_on:
      mysql1: { condition: service_healthy }
      mysql2: { condition: service_healthy }

  redis:
    <<: *service
    image: redis:8
    # `exec` makes the server process 1, which receives the signal to stop. The image's entry point, where it has one, gives up root.
    command:
      - sh
      - -c
      - |
        umask 077
        { echo "requirepass $$(tr -d '\r\n' </run/secrets/redis-password)"; echo 'bind 0.0.0.0'; echo 'dir /data'; echo 'appendonly yes'; } >/run/redis/redis.conf
        chown redis /run/redis/redis.conf 2>/dev/null || true
        exec "$$(command -v docker-entrypoint.sh || command -v env)" redis-server /run/redis/redis.conf
    tmpfs: ['/run/redis']
    secrets: [redis-password]
    volumes: ['redis:/data']
    healthcheck:
      test:
        ['CMD', 'sh', '-c', 'REDISCLI_AUTH=$$(tr -d "\r\n" </run/secrets/redis-password) redis-cli ping | grep -q PONG']
      interval: 4s
      timeout: 3s
      retries: 30

  prometheus:
    <<: *service
    image: prom/prometheus:v3.5.0
    profiles: [observe]
    command: ['--config.file=/etc/prometheus/prometheus.yml', '--storage.tsdb.retention.time=15d']
    volumes:
      - ./server/operations/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./server/operations/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
  grafana:
    <<: *service
    image: grafana/grafana:12.2.0
    profiles: [observe]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana-password
    secrets: [grafana-password]
    volumes:
      - ./server/operations/grafana/datasources.yml:/etc/grafana/provisioning/datasources/instaface.yml:ro
      - ./server/operations/grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/instaface.yml:ro
      - ./server/observability/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana
    depends_on: [prometheus]

secrets:
  cluster-secret: { file: '${INSTAFACE_SECRETS:-./server/operations/secrets}/cluster-secret' }
  mysql-root-password: { file: '${INSTAFACE_SECRETS:-./server/operations/secrets}/mysql-root-password' }
  database-password: { file: '${INSTAFACE_SECRETS:-./server/operations/secrets}/database-password' }
  replication-password: { file: '${INSTAFACE_SECRETS:-./server/operations/secrets}/replication-password' }
  redis-password: { file: '${INSTAFACE_SECRETS:-./server/operations/secrets}/redis-password' }
  grafana-password: { file: '${INSTAFACE_SECRETS:-./server/operations/secrets}/grafana-password' }

volumes:
  # For the exports and imports of all nodes.
  temporary:
  pictures:
  node1:
  node2:
  node3:
  node4:
  node5:
  mysql1:
  mysql2:
  redis:
  prometheus:
  grafana:
