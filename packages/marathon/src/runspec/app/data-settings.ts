/** The variables and arguments with which a program is told where its data is. Such a program starts empty in a new directory. */
import type { App } from "./app.ts";
import { normalisePath } from "./host-data.ts";

export interface DataSetting {
  /** The variable or option, as the definition spells it. */
  readonly name: string;
  readonly path: string;
}

interface Store {
  /** Matches the name of the image, or the command. */
  readonly program: RegExp;
  /** A variable counts in any image, and an option overrides it. */
  readonly names: readonly string[];
  /** The directory in the official image. */
  readonly directory?: string;
}

export const stores: Readonly<Record<string, Store>> = {
  postgres: {
    program: /postg|timescale|pgvector/,
    names: ["PGDATA", "-D", "data_directory", "--data-directory", "--data_directory"],
  },
  mysql: { program: /mysql|maria|percona/, names: ["--datadir"], directory: "/var/lib/mysql" },
  mongo: { program: /mongo/, names: ["--dbpath"], directory: "/data/db" },
  redis: { program: /redis|valkey|keydb/, names: ["--dir"], directory: "/data" },
  prometheus: { program: /prometheus/, names: ["--storage.tsdb.path"], directory: "/prometheus" },
  grafana: { program: /grafana/, names: ["GF_PATHS_DATA"], directory: "/var/lib/grafana" },
  rabbitmq: {
    program: /rabbitmq/,
    names: ["RABBITMQ_MNESIA_BASE", "RABBITMQ_MNESIA_DIR"],
    directory: "/var/lib/rabbitmq/mnesia",
  },
  kafka: { program: /kafka/, names: ["KAFKA_LOG_DIRS", "KAFKA_CFG_LOG_DIRS"] },
  minio: { program: /minio/, names: ["MINIO_VOLUMES", "server"] },
};

/** The key of the main directory of any other program. */
const main = "data";
const mainName = /^(?:(.+)_)?(?:DATA_?(?:DIR|DIRECTORY|PATH|FOLDER|ROOT)|PATH_DATA)$/;
const otherName = /(^|_)(DATA|DB|DATABASE|SQLITE|STORAGE|STORE|UPLOADS?|MEDIA)_?(DIR|DIRECTORY|PATH|FOLDER|ROOT|FILE|LOCATION)$/;
/** The lookahead lets a match start in the previous one, as in `-c data_directory=/a`. */
const option = /(?<=^|[\s"'])(-D|[\w.-]{1,64})(?=(?:=|\s{0,8})["']?(\/[^\s"';&|]{0,4096}))/g;

/** Whether a key stands for the main directory of its program, which then exists also without the setting. */
export function isMainSetting(key: string): boolean {
  return key === main || Object.hasOwn(stores, key);
}

/** Returns the settings by a key that is the same for each way of making one. @param program as in `ServiceData` */
export function dataSettingsOf({ env, cmd = "", args = [] }: App, program: string): Readonly<Record<string, DataSetting>> {
  const command = [cmd, ...args].join(" ");
  const variables = Object.entries(env).flatMap(([name, path]) =>
    typeof path === "string" && path.startsWith("/") ? { name, path } : [],
  );
  const options = [...command.matchAll(option)].map(([, name = "", path = ""]) => ({ name, path }));
  const running = Object.keys(stores).filter((key) => stores[key]!.program.test(`${program} ${command}`));
  const settings: Record<string, DataSetting> = {};
  for (const setting of [...variables, ...options]) {
    const { name, path } = setting;
    const candidates = /^[A-Z]/.test(name) ? Object.keys(stores) : running;
    const key = candidates.find((one) => stores[one]!.names.includes(name)) ?? keyOf(name, program);
    if (key !== undefined) settings[key] = { name, path: normalisePath(path) };
  }
  return settings;
}

function keyOf(name: string, program: string): string | undefined {
  const words = name.replace(/^-+/, "").replace(/[.-]/g, "_").toUpperCase();
  const match = mainName.exec(words);
  if (match && program.includes(match[1]?.toLowerCase() ?? "")) return main;
  return match || otherName.test(words) ? words : undefined;
}
