# Three nodes and MySQL on one machine. Only the client ports of the nodes are published, on loopback.
x-node: &node
  image: ${COMPOSE_PROJECT_NAME}-node
  pull_policy: never
  init: true
  restart: unless-stopped
  logging: { driver: local }
  cap_drop: [ALL]
  secrets: [cluster-secret, database-password, tokens]
  depends_on:
    mysql: { condition: service_healthy }
  environment:
    DATABASE_URL: mysql://instaface@mysql:3306/instaface
    DATABASE_PASSWORD_FILE: /run/secrets/database-password
    INSTAFACE_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
    INSTAFACE_TOKEN_FILE: /run/secrets/tokens
    INSTAFACE_PEERS: n1=n1:4100,n2=n2:4100,n3=n3:4100

services:
  n1:
    <<: *node
    build: .
    command: node --id n1 --public-url http://127.0.0.1:${N1_PORT:-4000}
    ports: ['127.0.0.1:${N1_PORT:-4000}:4000']
    volumes: ['n1:/data']
  n2:
    <<: *node
    command: node --id n2 --public-url http://127.0.0.1:${N2_PORT:-4001}
    ports: ['127.0.0.1:${N2_PORT:-4001}:4000']
    volumes: ['n2:/data']
  n3:
    <<: *node
    command: node --id n3 --public-url http://127.0.0.1:${N3_PORT:-4002}
    ports: ['127.0.0.1:${N3_PORT:-4002}:4000']
    volumes: ['n3:/data']
  mysql:
    image: mysql:8.4
    restart: unless-stopped
    logging: { driver: local }
    environment:
      MYSQL_DATABASE: instaface
      MYSQL_USER: instaface
      MYSQL_PASSWORD_FILE: /run/secrets/database-password
      MYSQL_ROOT_PASSWORD_FILE: /run/secrets/mysql-root-password
      MYSQL_INITDB_SKIP_TZINFO: '1'
    secrets: [database-password, mysql-root-password]
    volumes: ['mysql:/var/lib/mysql']
    healthcheck:
      # Over TCP, since a temporary server answers on the socket during the first start.
      test: ['CMD', 'mysqladmin', 'ping', '--host=127.0.0.1']
      interval: 2s
      start_period: 5m

secrets:
  cluster-secret: { file: secrets/cluster-secret }
  database-password: { file: secrets/database-password }
  mysql-root-password: { file: secrets/mysql-root-password }
  tokens: { file: secrets/tokens }

volumes: { n1: {}, n2: {}, n3: {}, mysql: {} }
