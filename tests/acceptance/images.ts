// Images of PostgreSQL, Redis, nginx, ZooKeeper and RabbitMQ, made from Debian's packages. As in the official images, PostgreSQL
// and nginx can start as root, and then change to their own user.
import { execFileSync } from "node:child_process";
import { readdirSync, realpathSync } from "node:fs";
import { dirname } from "node:path";
import { importImage } from "../docker/image.ts";

export const unixUser = "2001:2001";

/** Like the official image, it creates a database in an empty volume. The settings keep the log small beside the tables. */
const startPostgres = `set -e
if [ "$(id -u)" = 0 ]; then
  chown -R shop /data
  exec setpriv --reuid=shop --regid=shop --clear-groups sh /start
fi
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  initdb --username=postgres --auth=trust --data-checksums
  echo "host all all all trust" >> "$PGDATA/pg_hba.conf"
  sync "$PGDATA/pg_hba.conf"
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp -c wal_level=minimal -c max_wal_senders=0
`;

/** Debian's nginx would create them in a directory that the images lack. */
export const nginxTempPaths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
  .map((name) => `${name}_temp_path /tmp/${name};`)
  .join(" ");

const nginxConfig = `daemon off;
user shop;
pid /tmp/nginx.pid;
events {}
http {
  access_log off;
  ${nginxTempPaths}
  server { listen 8080; root /usr/share/nginx/html; }
}
`;

export function importImages(socket: string): void {
  const version = readdirSync("/usr/lib/postgresql").at(-1);
  const postgres = `/usr/lib/postgresql/${version}`;
  const add = (tag: string, command: string[], programs: string[], copies: string[] = [], files = {}): void =>
    importImage(socket, tag, {
      programs: ["/usr/bin/dash", "/usr/bin/sleep", "/usr/bin/cat", "/usr/bin/getent", ...programs],
      copies,
      files: {
        "/etc/passwd": `root:x:0:0::/:/bin/sh\nshop:x:${unixUser}::/tmp:/bin/sh\n`,
        "/etc/group": "root:x:0:\nshop:x:2001:\n",
        ...files,
      },
      links: { "/bin/sh": "/usr/bin/dash" },
      changes: [`CMD ${JSON.stringify(command)}`, `ENV PATH=${postgres}/bin:/usr/sbin:/usr/bin:/bin`],
    });
  add(
    "postgres:debian",
    ["sh", "/start"],
    [
      "/usr/bin/locale",
      "/usr/bin/id",
      "/usr/bin/chown",
      "/usr/bin/sync",
      "/usr/bin/setpriv",
      ...["postgres", "initdb", "psql", "pg_isready", "pgbench", "pg_amcheck"].map((name) => `${postgres}/bin/${name}`),
    ],
    [
      `${postgres}/lib/plpgsql.so`,
      `${postgres}/lib/amcheck.so`,
      `${postgres}/lib/dict_snowball.so`,
      `/usr/share/postgresql/${version}`,
      "/usr/share/zoneinfo/UTC",
    ],
    { "/start": startPostgres },
  );
  add("redis:debian", ["redis-server"], ["/usr/bin/redis-server", "/usr/bin/redis-cli"]);
  add("nginx:debian", ["nginx", "-e", "stderr"], ["/usr/sbin/nginx"], ["/usr/share/nginx/html"], {
    "/etc/nginx/nginx.conf": nginxConfig,
  });
}

/** `box:debian` is a base for applications: BusyBox, whose `httpd` runs CGI scripts, nginx, and the clients of PostgreSQL and Redis. */
export function importBoxImage(socket: string): void {
  const postgres = `/usr/lib/postgresql/${readdirSync("/usr/lib/postgresql").at(-1)}/bin`;
  importImage(socket, "box:debian", {
    programs: ["/bin/busybox", "/usr/sbin/nginx", `${postgres}/psql`, "/usr/bin/redis-cli"],
    links: busyBoxLinks(),
    changes: ['CMD ["sleep", "100000"]', `ENV PATH=/bin:/usr/bin:${postgres} PGUSER=postgres PGHOST=db`],
  });
}

const startZooKeeper = `echo $ID > /tmp/myid
printf '%s\\n' dataDir=/tmp clientPort=2181 tickTime=2000 initLimit=10 syncLimit=5 admin.enableServer=false > /tmp/zoo.cfg
for id in 1 2 3; do echo server.$id=zoo$id:2888:3888 >> /tmp/zoo.cfg; done
exec java -Xmx64m -XX:TieredStopAtLevel=1 -cp '/usr/share/java/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg
`;

/** A member of the ensemble zoo1, zoo2 and zoo3. `bash /ask HOST` prints the status of a server. */
export function importZooKeeperImage(socket: string): void {
  const java = realpathSync("/usr/lib/jvm/default-java");
  const libraries = ["java", "jimage", "net", "nio", "zip", "verify", "extnet", "management", "management_ext"];
  const jars = "zookeeper zookeeper-jute slf4j-api slf4j-simple metrics-core snappy-java commons-io netty-handler netty-common";
  importImage(socket, "zookeeper:debian", {
    programs: [
      ...["bash", "cat", "grep", "sleep", "timeout", "getent"].map((name) => `/usr/bin/${name}`),
      ...["bin/java", "lib/server/libjvm.so", ...libraries.map((name) => `lib/lib${name}.so`)].map((path) => `${java}/${path}`),
    ],
    copies: [
      ...["conf", "lib/modules", "lib/jvm.cfg", "lib/tzdb.dat", "lib/server/classes.jsa"].map((path) => `${java}/${path}`),
      ...jars.split(" ").map((name) => `/usr/share/java/${name}.jar`),
    ],
    files: { "/start": startZooKeeper, "/ask": `timeout 5 bash -c "exec 3<> /dev/tcp/$1/2181 && echo srvr >&3 && cat <&3"` },
    links: { "/bin/sh": "/usr/bin/bash" },
    changes: ['CMD ["bash", "/start"]', `ENV PATH=${java}/bin:/usr/bin:/bin`],
  });
}

const startRabbitMq = `set -e
chown -R rabbitmq "$HOME"
exec /usr/bin/setpriv --reuid=rabbitmq --regid=rabbitmq --clear-groups rabbitmq-server
`;

/** As in the official image, the node is named `rabbit@HOSTNAME`, and keeps its data in a directory of that name. */
export function importRabbitMqImage(socket: string): void {
  const rabbitMq = dirname(dirname(realpathSync("/usr/lib/rabbitmq/bin/rabbitmq-server")));
  const erlang = "/usr/lib/erlang";
  const binaries = readdirSync(erlang, { recursive: true, encoding: "utf8" }).filter((path) => /^erts.*\/bin\/|\.so$/.test(path));
  importImage(socket, "rabbitmq:debian", {
    programs: ["/bin/busybox", "/usr/bin/setpriv", ...binaries.map((path) => `${erlang}/${path}`)],
    copies: [erlang, `${rabbitMq}/sbin`, `${rabbitMq}/plugins`],
    directories: ["/var/lib/rabbitmq"],
    files: {
      "/etc/passwd": "root:x:0:0::/:/bin/sh\nrabbitmq:x:999:999::/var/lib/rabbitmq:/bin/sh\n",
      "/etc/group": "root:x:0:\nrabbitmq:x:999:\n",
      "/start": startRabbitMq,
    },
    links: busyBoxLinks(),
    changes: [
      'CMD ["sh", "/start"]',
      `ENV PATH=${rabbitMq}/sbin:${erlang}/bin:/bin HOME=/var/lib/rabbitmq RABBITMQ_LOGS=- RABBITMQ_LOG_BASE=/tmp`,
      "VOLUME /var/lib/rabbitmq",
      "EXPOSE 5672",
    ],
  });
}

function busyBoxLinks(): Record<string, string> {
  const applets = execFileSync("/bin/busybox", ["--list"], { encoding: "utf8" }).match(/^(?!busybox).+/gm) ?? [];
  return Object.fromEntries(applets.map((name) => [`/bin/${name}`, "busybox"]));
}
