import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";

export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
  /** The key and certificate in one file, as ZooKeeper requires. */
  readonly both: string;
}

/** Creates a CA in a directory. `sign` issues certificates for 127.0.0.1. */
export function createCa(
  directory: string,
  name: string,
): { readonly ca: string; readonly sign: (name: string) => CertificateFiles } {
  const at = (file: string): string => `${directory}/${name}-${file}`;
  const openssl = (...args: string[]): void => void execFileSync("openssl", args, { stdio: ["ignore", "ignore", "pipe"] });
  const newKey = (file: string): string[] => [
    "-newkey",
    "ec",
    "-pkeyopt",
    "ec_paramgen_curve:P-256",
    "-nodes",
    "-keyout",
    at(file),
  ];
  openssl("req", "-x509", ...newKey("ca.key"), "-out", at("ca.pem"), "-subj", `/CN=${name}`, "-days", "2");
  const sign = (of: string): CertificateFiles => {
    const [cert, key, both] = [at(`${of}.pem`), at(`${of}.key`), at(`${of}-both.pem`)];
    const issuer = ["-CA", at("ca.pem"), "-CAkey", at("ca.key")];
    const own = ["-subj", `/CN=${of}`, "-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=critical,CA:FALSE"];
    openssl("req", "-x509", ...issuer, ...newKey(`${of}.key`), "-out", cert, ...own, "-days", "2");
    writeFileSync(both, readFileSync(key, "utf8") + readFileSync(cert, "utf8"), { mode: 0o600 });
    return { cert, key, both };
  };
  return { ca: at("ca.pem"), sign };
}
