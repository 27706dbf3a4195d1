# Three nodes, nginx, MySQL and a daily backup on one machine. Only the ports for clients are published, on loopback.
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
  # The later file wins. A section `environment` would win over both.
  env_file: [defaults.env, secrets/app.env]

# These run only with `docker compose run`. They keep no log, which would hold a copy of the backup.
x-tool: &tool
  <<: *node
  profiles: [tools]
  restart: 'no'
  logging: { driver: none }
  healthcheck: { disable: true }

services:
  proxy:
    image: nginx:1.30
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
    volumes: ['n1:/data', 'archive:/archive', 'pictures:/pictures']
    networks: { default: {}, proxy: { ipv4_address: '${SUBNET:-10.213.0}.11' } }
  n2:
    <<: *node
    command: node --id n2 --public-url http://127.0.0.1:${N2_PORT:-4001}
    ports: ['127.0.0.1:${N2_PORT:-4001}:4000']
    volumes: ['n2:/data', 'archive:/archive', 'pictures:/pictures']
    networks: { default: {}, proxy: { ipv4_address: '${SUBNET:-10.213.0}.12' } }
  n3:
    <<: *node
    command: node --id n3 --public-url http://127.0.0.1:${N3_PORT:-4002}
    ports: ['127.0.0.1:${N3_PORT:-4002}:4000']
    volumes: ['n3:/data', 'archive:/archive', 'pictures:/pictures']
    networks: { default: {}, proxy: { ipv4_address: '${SUBNET:-10.213.0}.13' } }
  mysql:
    image: mysql:8.4
    # The performance schema would take 240 MB, and the nodes do not use it.
    command: --performance-schema=OFF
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
  daily-backup:
    <<: *node
    command: backup /backups --daily --url http://n1:4000,http://n2:4000,http://n3:4000
    volumes: ['backups:/backups', 'archive:/archive:ro', 'pictures:/pictures:ro']
    healthcheck:
      # Healthy means that there is a backup of the last 26 hours.
      test: find /backups -name '*Z-*.db' -mmin -1560 | grep -q .
      interval: 5s
  backup:
    <<: *tool
    command: backup - --url http://n1:4000,http://n2:4000,http://n3:4000
    volumes: ['pictures:/pictures']
  restore:
    <<: *tool
    entrypoint: [instaface, restore, '-', --data, /nodes, --url, 'http://n1:4000,http://n2:4000,http://n3:4000']
    volumes: ['n1:/nodes/n1', 'n2:/nodes/n2', 'n3:/nodes/n3', 'pictures:/pictures']
  restore-database:
    <<: *tool
    entrypoint: instaface restore /backups --archive /archive --data /nodes --url http://n1:4000,http://n2:4000,http://n3:4000
    volumes:
      [
        'n1:/nodes/n1',
        'n2:/nodes/n2',
        'n3:/nodes/n3',
        'backups:/backups:ro',
        'archive:/archive:ro',
        'pictures:/pictures',
      ]

networks:
  # The addresses are fixed, since nginx looks names up only at its start, and the nodes trust it by its address.
  proxy: { ipam: { config: [{ subnet: '${SUBNET:-10.213.0}.0/24' }] } }

secrets:
  cluster-secret: { file: secrets/cluster-secret }
  database-password: { file: secrets/database-password }
  mysql-root-password: { file: secrets/mysql-root-password }
  tokens: { file: secrets/tokens }

volumes: { n1: {}, n2: {}, n3: {}, mysql: {}, pictures: {}, archive: {}, backups: {} }
