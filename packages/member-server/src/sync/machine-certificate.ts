import { createPublicKey, X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { StartError } from "@mesolite/runtime";
import { expiryMs, isIssuedBy, issueCertificate, needsRenewal, publicPem } from "../machine/certificates.ts";
import type { Identity } from "../machine/identity.ts";
import { readTextIfExists, writeIfChanged } from "../machine/machine-files.ts";
import type { MasterLink } from "./master-link.ts";

/** Keeps the machine's certificate valid. A master signs its own certificate, and an agent asks a master. */
export class MachineCertificate {
  readonly #identity: Identity;
  readonly #link: MasterLink;
  #pem = "";

  private constructor(identity: Identity, link: MasterLink) {
    this.#identity = identity;
    this.#link = link;
  }

  /** @throws StartError if the machine has no usable certificate, and cannot get one */
  static async load(identity: Identity, link: MasterLink): Promise<MachineCertificate> {
    const certificate = new MachineCertificate(identity, link);
    // Loading the library later would block the event loop while the master serves requests.
    if (identity.keys) await import("@mesolite/net/make-certificates");
    const path = identity.layout.certificate;
    const stored = (await readTextIfExists(path)) ?? "";
    if (certificate.#isOwn(stored)) {
      certificate.#pem = stored;
      await certificate.#install(stored).catch((error: unknown) => {
        if (!existsSync(identity.layout.keystore)) throw error;
      });
      // An agent starts with an old certificate, because it must not depend on a master. So does a master whose disk is full.
      if (identity.keys) await certificate.renewIfDue().catch(() => {});
    } else
      await certificate.#renew().catch((error: Error) => {
        throw new StartError(`${path} is missing or invalid, and cannot be renewed: ${error.message}`);
      });
    return certificate;
  }

  get expiresAtMs(): number {
    return expiryMs(this.#pem);
  }

  /** @returns whether the certificate was renewed */
  async renewIfDue(signal?: AbortSignal): Promise<boolean> {
    if (!needsRenewal(this.#pem, Date.now())) return false;
    await this.#renew(signal);
    return true;
  }

  /** Replaces a certificate that the current CA has not issued. */
  async followCa(signal: AbortSignal): Promise<void> {
    const isCurrent = (): boolean => isIssuedBy(this.#pem, this.#identity.access.ca);
    if (!isCurrent()) await this.#renew(signal);
    if (!isCurrent()) throw new Error("the master has issued the certificate with another CA");
  }

  async #renew(signal?: AbortSignal): Promise<void> {
    const { keys, config, key } = this.#identity;
    const pem = keys
      ? await issueCertificate(keys, config, createPublicKey(key))
      : await this.#link.certify(publicPem(key), signal);
    if (!this.#isOwn(pem)) throw new Error("the master returned a certificate for another key");
    await this.#install(pem);
  }

  async #install(pem: string): Promise<void> {
    const { layout, key } = this.#identity;
    // The certificate comes last. If a write fails, the renewal is therefore still due after a restart.
    await writeIfChanged(layout.keystore, pem + String(key.export({ type: "pkcs8", format: "pem" })));
    await writeIfChanged(layout.certificate, pem);
    this.#pem = pem;
  }

  #isOwn(pem: string): boolean {
    try {
      return new X509Certificate(pem).checkPrivateKey(this.#identity.key);
    } catch {
      return false;
    }
  }
}
