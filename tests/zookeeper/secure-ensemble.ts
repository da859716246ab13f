import { writeFileSync } from "node:fs";
import { type CertificateFiles, createCa } from "./certificates.ts";
import { type Ensemble, startEnsemble } from "./ensemble.ts";

export interface SecureEnsemble extends Ensemble {
  readonly securePort: number;
  readonly ca: string;
  readonly own: CertificateFiles;
  /** A second trusted client certificate. It has a different identity in ACLs. */
  readonly another: CertificateFiles;
  /** Signed by a CA that the server does not trust. */
  readonly untrusted: CertificateFiles;
}

/** The SASL credentials that the server accepts. */
export const sasl = { user: "mesos", password: 'gehe"im\\ß' };

/** Starts a server with TLS and SASL, configured as the ZooKeeper documentation describes. */
export async function startSecureEnsemble(directory: string): Promise<SecureEnsemble> {
  const authority = createCa(directory, "ours");
  const server = authority.sign("server");
  const jaas = `${directory}/jaas.conf`;
  const module = "org.apache.zookeeper.server.auth.DigestLoginModule required";
  writeFileSync(jaas, `Server { ${module} user_mesos="gehe\\"im\\\\ß" user_wörk="ключ"; };\n`);
  const ensemble = await startEnsemble(1, {
    properties: {
      "java.security.auth.login.config": jaas,
      "file.encoding": "UTF-8",
      "zookeeper.authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
      "zookeeper.serverCnxnFactory": "org.apache.zookeeper.server.NettyServerCnxnFactory",
      "zookeeper.ssl.keyStore.location": server.both,
      "zookeeper.ssl.trustStore.location": authority.ca,
    },
    isSecure: true,
  });
  const securePort = ensemble.servers[0]?.securePort ?? 0;
  const untrusted = createCa(directory, "others").sign("client");
  const [own, another] = [authority.sign("client"), authority.sign("another")];
  return Object.assign(ensemble, { securePort, ca: authority.ca, own, another, untrusted });
}
