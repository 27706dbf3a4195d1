# Three nodes, nginx and MySQL on one machine. Only the ports for clients are published, on loopback.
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
  env_file: secrets/app.env
  environment:
    DATABASE_URL: mysql://instaface@mysql:3306/instaface
    DATABASE_PASSWORD_FILE: /run/secrets/database-password
    INSTAFACE_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
    INSTAFACE_TOKEN_FILE: /run/secrets/tokens
    INSTAFACE_PEERS: n1=n1:4100,n2=n2:4100,n3=n3:4100
    INSTAFACE_NODES_PER_MACHINE: '3'
    INSTAFACE_PICTURE_STORE: /pictures
    INSTAFACE_SITE_URL: ${SITE_URL:-http://127.0.0.1:${PROXY_PORT:-8080}}
    INSTAFACE_TRUSTED_PROXIES: ${SUBNET:-10.213.0}.10

# These run only with `docker compose run`. They keep no log, which would hold a copy of the backup.
x-tool: &tool
  <<: *node
  profiles: [tools]
  restart: 'no'
  logging: { driver: none }
  healthcheck: { disable: true }

services:
  proxy:
    image: nginx:1.28
    restart: unless-stopped
    logging: { driver: local }
    ports: ['127.0.0.1:${PROXY_PORT:-8080}:8080']
    volumes: ['./nginx.conf:/etc/nginx/nginx.conf:ro']
    networks: { proxy: { ipv4_address: '${SUBNET:-10.213.0}.10' } }
    extra_hosts: ['n1:${SUBNET:-10.213.0}.11', 'n2:${SUBNET:-10.213.0}.12', 'n3:${SUBNET:-10.213.0}.13']
  n1:
    <<: *node
    build: .
    command: node --id n1 --public-url http://127.0.0.1:${N1_PORT:-4000}
    ports: ['127.0.0.1:${N1_PORT:-4000}:4000']
    volumes: ['n1:/data', 'pictures:/pictures']
    networks: { default: {}, proxy: { ipv4_address: '${SUBNET:-10.213.0}.11' } }
  n2:
    <<: *node
    command: node --id n2 --public-url http://127.0.0.1:${N2_PORT:-4001}
    ports: ['127.0.0.1:${N2_PORT:-4001}:4000']
    volumes: ['n2:/data', 'pictures:/pictures']
    networks: { default: {}, proxy: { ipv4_address: '${SUBNET:-10.213.0}.12' } }
  n3:
    <<: *node
    command: node --id n3 --public-url http://127.0.0.1:${N3_PORT:-4002}
    ports: ['127.0.0.1:${N3_PORT:-4002}:4000']
    volumes: ['n3:/data', 'pictures:/pictures']
    networks: { default: {}, proxy: { ipv4_address: '${SUBNET:-10.213.0}.13' } }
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
  backup:
    <<: *tool
    entrypoint: [sh, -c]
    command:
      - |
        export INSTAFACE_TOKEN=$$(awk '$$1 == "operate" { print $$2; exit }' /run/secrets/tokens)
        exec instaface backup - --url http://n1:4000,http://n2:4000,http://n3:4000
    volumes: ['pictures:/pictures']
  restore:
    <<: *tool
    entrypoint: [instaface, restore, '-', --data, /nodes, --url, 'http://n1:4000,http://n2:4000,http://n3:4000']
    volumes: ['n1:/nodes/n1', 'n2:/nodes/n2', 'n3:/nodes/n3', 'pictures:/pictures']

networks:
  # The addresses are fixed, since nginx looks names up only at its start, and the nodes trust it by its address.
  proxy: { ipam: { config: [{ subnet: '${SUBNET:-10.213.0}.0/24' }] } }

secrets:
  cluster-secret: { file: secrets/cluster-secret }
  database-password: { file: secrets/database-password }
  mysql-root-password: { file: secrets/mysql-root-password }
  tokens: { file: secrets/tokens }

volumes: { n1: {}, n2: {}, n3: {}, mysql: {}, pictures: {} }
