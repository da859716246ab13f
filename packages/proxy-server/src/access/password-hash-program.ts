/** The thread that computes slow password hashes, which would block the proxy. */
import { parentPort } from "node:worker_threads";
import apacheMd5 from "apache-md5";
import { compareSync } from "bcryptjs";

/** The package's declarations do not match its CommonJS export. It hashes one byte for each character. */
const md5 = apacheMd5 as unknown as (password: string, salt: string) => string;

parentPort?.on("message", ([password, hash]: readonly [string, string]) => {
  const isBcrypt = hash.startsWith("$2");
  parentPort?.postMessage(
    isBcrypt ? compareSync(password, hash) : md5(Buffer.from(password).toString("latin1"), hash) === hash,
    [],
  );
});
