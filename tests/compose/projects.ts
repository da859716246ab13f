// Compose projects with the shapes of popular self-hosted applications. oracle.docker.test.ts defines the commands of their steps.
import { testPem } from "../support/test-certificates.ts";

interface Project {
  readonly name: string;
  readonly shape: string;
  readonly files: Readonly<Record<string, string>>;
  readonly steps: string;
  readonly prints: readonly string[];
}

const database = (source: string): string => `db:
    image: postgres:debian
    restart: always
    stop_signal: SIGINT
    environment: { PGDATA: /data/pg, REVISION: "\${REVISION:-1}" }
    volumes: [${source}:/data]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1], interval: 2s, retries: 60 }`;

const nginx = (server: string): string => `daemon off; user shop; pid /tmp/pid; events {}
http {
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path /tmp/${name};`).join(" ")}
  access_log off;
  server { ${server} }
}`;

export const projects: readonly Project[] = [
  {
    name: "tiers",
    shape: "nginx, a backend from a multi-stage build with a HEALTHCHECK and a secret, and PostgreSQL",
    files: {
      "compose.yaml": `services:
  ${database("db-data")}
  backend:
    build: { context: backend, target: production, args: { FLAVOR: mint } }
    init: true
    secrets: [db-password]
    depends_on: { db: { condition: service_healthy } }
  proxy:
    image: nginx:debian
    ports: ["80:80"]
    volumes: [{ type: bind, source: ./proxy/nginx.conf, target: /etc/nginx/nginx.conf, read_only: true }]
    depends_on: { backend: { condition: service_healthy } }
volumes: { db-data: }
secrets: { db-password: { file: db/password.txt } }`,
      "backend/Dockerfile": `FROM box:debian AS production
ARG FLAVOR
RUN echo $FLAVOR > /flavor
COPY index.cgi /www/cgi-bin/
HEALTHCHECK --interval=2s --retries=60 CMD wget -qO- 127.0.0.1:8000
CMD sleep 4; exec httpd -f -p 8000 -h /www -u 33
FROM production AS development
RUN false`,
      "backend/index.cgi": `#!/bin/sh\nprintf '\\r\\n'; echo one $(cat /flavor /run/secrets/db-password) $(psql -Atc 'select 6 * 7')`,
      "db/password.txt": "sesame",
      "proxy/nginx.conf": nginx("listen 80; location / { proxy_pass http://backend:8000; }"),
    },
    steps: `up; inside backend 'wget -qO- 127.0.0.1:8000'; get $SERVER
      sed -i s/one/two/ backend/index.cgi; up; reload proxy; get $SERVER`,
    prints: ["one mint sesame 42", "one mint sesame 42", "two mint sesame 42"],
  },
  {
    name: "monitoring",
    shape: "Prometheus on 9090 as a user without a shell, with its configuration in a writable directory",
    files: {
      "compose.yaml": `services:
  prometheus:
    image: prometheus:debian
    container_name: prometheus
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/tmp/data]
    ports: ["9090:9090"]
    restart: unless-stopped
    volumes: [./prometheus:/etc/prometheus, prom_data:/tmp]
  exporter:
    image: box:debian
    container_name: node_exporter
    init: true
    command: httpd -f -p 9100 -h /www
    configs: [{ source: metrics, target: /www/metrics }]
configs: { metrics: { content: "answer 42\\n" } }
volumes: { prom_data: }`,
      "prometheus/prometheus.yml": `scrape_configs: [{ job_name: first, scrape_interval: 1s, static_configs: [{ targets: ["node_exporter:9100"] }] }]`,
    },
    steps: `answer() { curl -fsS $SERVER:9090/api/v1/query -d "query=last_over_time(answer{job='$1'}[1h])" | jq -r '.data.result[].value[1]' | grep .; }
      up; soon answer first
      sed -i s/first/second/ prometheus/prometheus.yml; up; reload prometheus; soon answer second; answer first`,
    prints: ["42", "42", "42"],
  },
  {
    name: "voting",
    shape: "two networks, a shared directory of health scripts, replicas, and a seed in a profile",
    files: {
      "docker-compose.yml": `services:
  redis:
    image: redis:debian
    command: redis-server --protected-mode no --save ""
    volumes: ["./healthchecks:/healthchecks"]
    healthcheck: { test: /healthchecks/redis.sh, interval: 2s, retries: 30 }
    networks: [back-tier]
  worker:
    image: box:debian
    init: true
    command: sh -c 'redis-cli -h redis incr workers; exec sleep 9999'
    deploy: { replicas: 2 }
    volumes: ["./healthchecks:/healthchecks"]
    depends_on: { redis: { condition: service_healthy } }
    networks: [front-tier, back-tier]
  front: { image: "box:debian", init: true, networks: [front-tier] }
  seed: { image: "box:debian", command: redis-cli -h redis incr votes, profiles: [seed], restart: "no", networks: [back-tier] }
networks: { front-tier: , back-tier: }`,
      "healthchecks/redis.sh": '#!/bin/sh\n[ "$(redis-cli ping)" = PONG ]',
    },
    steps: `up; inside redis 'redis-cli exists votes'
      inside front 'timeout 3 redis-cli -h redis ping || echo closed'
      up --profile seed; sleep 10; up --profile ''; inside redis 'redis-cli mget workers votes'`,
    prints: ["0", "closed", "2", "1"],
  },
  {
    name: "erp",
    shape: "a chain of one-time services that prepare a shared volume, on port 8080",
    files: {
      "compose.yml": `x-app: &app
  image: box:debian
  init: true
  volumes: [sites:/sites]
services:
  configurator:
    <<: *app
    deploy: { restart_policy: { condition: none } }
    entrypoint: [sh, -c]
    command: ["sleep 2; echo configured >> /sites/index.html"]
  create-site:
    <<: *app
    command: sh -c 'echo created >> /sites/index.html'
    depends_on: { configurator: { condition: service_completed_successfully } }
  flaky:
    <<: *app
    restart: on-failure
    command: sh -c 'mkdir /sites/tried && exit 1; echo retried >> /sites/flaky'
  frontend:
    <<: *app
    command: sh -c 'echo serving >> /sites/index.html; exec httpd -f -p 8080 -h /sites'
    ports: ["8080:8080"]
    depends_on: { create-site: { condition: service_completed_successfully } }
volumes: { sites: }`,
    },
    steps:
      "up; sleep 10; get $SERVER:8080; get $SERVER:8080/flaky; once frontend sh -c 'wc -l < /sites/index.html; exit 5' || echo $?",
    prints: ["configured", "created", "serving", "retried", "3", "5"],
  },
  {
    name: "links",
    shape: "PostgreSQL in ./pgdata, a migration, an env file, and a settings file that the app rewrites",
    files: {
      "docker-compose.yml": `services:
  ${database("./pgdata")}
  migrate:
    image: box:debian
    command: psql -v ON_ERROR_STOP=1 -f /schema.sql
    volumes: [./schema.sql:/schema.sql]
    depends_on: { db: { condition: service_healthy } }
  app:
    image: box:debian
    init: true
    env_file: .env
    volumes: [./data:/data, ./settings.ini:/settings.ini, /etc/localtime:/etc/localtime:ro]
    depends_on: { migrate: { condition: service_completed_successfully } }`,
      ".env": "REVISION=1\n",
      "schema.sql": "create table if not exists links (id int);\n",
      "settings.ini": "key=default\n",
    },
    steps: `up; inside app 'psql -qc "insert into links values (1)"; echo upload > /data/file; echo key=generated > /settings.ini'
      echo REVISION=2 > .env; echo 'alter table links add if not exists hits int default 3;' >> schema.sql
      up; inside app 'echo $REVISION; psql -Atc "table links"; cat /data/file /settings.ini'
      echo REVISION=3 > .env; echo 'nonsense;' >> schema.sql; up || echo failed`,
    prints: ["2", "1|3", "upload", "key=generated", "failed"],
  },
  {
    name: "edge",
    shape: "its own TLS on 443, and an admin port on 127.0.0.1",
    files: {
      "compose.yaml": `services:
  nginx:
    image: nginx:debian
    ports: ["80:80", "443:443", "443:443/udp", "127.0.0.1:2019:80"]
    volumes: [./nginx.conf:/etc/nginx/nginx.conf, ./certs:/certs:ro, "./site:/srv:ro,z"]
    logging: { driver: json-file, options: { max-size: 1m } }`,
      "nginx.conf": nginx("listen 80; listen 443 ssl; ssl_certificate /certs/pem; ssl_certificate_key /certs/pem; root /srv;"),
      "certs/pem": testPem(["edge.test"]),
      "site/home page.html": "home",
      "site/.well-known/acme-challenge/token": "proof",
    },
    steps: `ln -s 'home page.html' site/index.html; up
      get -k --resolve edge.test:443:$SERVER https://edge.test; get -k https://$SERVER; get $SERVER/.well-known/acme-challenge/token
      curl -s --max-time 3 $SERVER:2019 || echo closed`,
    prints: ["home", "home", "proof", "closed"],
  },
  {
    name: "resolver",
    shape: "dnsmasq on TCP and UDP, and a range of ports",
    files: {
      "compose.yaml": `services:
  dns:
    image: dnsmasq:debian
    command: --no-resolv --conf-dir=/etc/dnsmasq.d
    ports: ["5353:53/tcp", "5353:53/udp"]
    volumes: [./dnsmasq.d:/etc/dnsmasq.d]
  media:
    image: dnsmasq:debian
    command: --no-resolv --port=10042 --address=/media.test/192.0.2.9
    ports: ["10000-10050:10000-10050/udp"]`,
      "dnsmasq.d/local.conf": "address=/printer.test/192.0.2.7\n",
    },
    steps: `up; for option in +notcp +tcp; do soon dig +short +tries=1 $option @$SERVER -p 5353 printer.test; done
      soon dig +short +tries=1 @$SERVER -p 10042 media.test`,
    prints: ["192.0.2.7", "192.0.2.7", "192.0.2.9"],
  },
  {
    name: "sidecar",
    shape: "services that share a network namespace and volumes",
    files: {
      "compose.yaml": `services:
  gateway:
    image: redis:debian
    command: redis-server --bind 127.0.0.1 --dir /shared
    environment: [REVISION]
    ports: ["7878:7878"]
    volumes: [/shared]
  client:
    image: box:debian
    init: true
    network_mode: service:gateway
    volumes_from: [gateway]
    command: httpd -f -p 7878 -h /shared`,
    },
    steps: `up; soon inside client 'redis-cli incr count'; inside gateway 'echo shared > /shared/index.html'; get $SERVER:7878
      export REVISION=2; up; soon inside client 'redis-cli incr count'; get $SERVER:7878`,
    prints: ["1", "shared", "2", "shared"],
  },
  {
    name: "layers",
    shape: "an override file, include, extends, env files and an inactive profile",
    files: {
      "compose.yaml": `include: [cache/compose.yaml]
services:
  app:
    extends: { file: common/base.yaml, service: base }
    environment: { STAGE: "\${STAGE:?}", COLOR: red }
    depends_on: [cache]
  debug: { image: "box:debian", init: true, profiles: [debug] }`,
      "compose.override.yaml": "services: { app: { environment: { COLOR: blue }, working_dir: /tmp, user: '33' } }",
      "common/base.yaml": "services: { base: { image: 'box:debian', init: true, volumes: ['./motd:/motd:ro'] } }",
      "common/motd": "welcome\n",
      "cache/compose.yaml": `services:
  cache: { image: "redis:debian", command: "redis-server /redis.conf --databases \${COUNT}", volumes: ["./redis.conf:/redis.conf:ro"] }`,
      "cache/redis.conf": "protected-mode no\n",
      "cache/.env": "COUNT=3\n",
      ".env": "STAGE=development\n",
      "live.env": "STAGE=production\n",
    },
    steps: `up --profile debug; inside app 'echo $STAGE $COLOR $PWD $(id -u) $(cat /motd)'; inside debug 'echo untouched > /mark'
      soon inside app 'redis-cli -h cache config get databases'
      cd common; up --env-file ../live.env --profile ''; inside app 'echo $STAGE'; inside debug 'cat /mark'`,
    prints: ["development blue /tmp 33 welcome", "databases", "3", "production", "untouched"],
  },
  {
    name: "ensemble",
    shape: "three ZooKeeper servers that start in order, and are unhealthy until they have a quorum",
    files: {
      "compose.yaml": `x-zoo: &zoo
  image: zookeeper:debian
  restart: always
  healthcheck: { test: "bash /ask 127.0.0.1 | grep -q Mode", start_period: 1s, interval: 3s }
services:
  zoo1: { <<: *zoo, hostname: zoo1, environment: { ID: 1 } }
  zoo2: { <<: *zoo, hostname: zoo2, environment: { ID: 2 }, depends_on: [zoo1], command: bash -c 'sleep 15; exec bash /start' }
  zoo3: { <<: *zoo, hostname: zoo3, environment: { ID: 3 }, depends_on: [zoo2] }`,
    },
    steps: 'up; for id in 1 2 3; do soon inside zoo1 "bash /ask zoo$id | grep Mode"; done | sort',
    prints: ["Mode: follower", "Mode: follower", "Mode: leader"],
  },
];
