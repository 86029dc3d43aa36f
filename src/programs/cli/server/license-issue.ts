/**
 * The license of a bolt, as vigocli issues it: `spanner prepare` does so on the server, and `license issue` on the
 * admin's machine, which keeps the authority's key off the servers.
 */
import { resolve } from "node:path";
import type { Command } from "commander";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { issueLicense } from "../../../adapters/license/license-work.ts";
import { fromHex } from "../../../core/kernel/hex.ts";
import { authorityText } from "../../../core/rooms/fleet/license/authority.ts";
import type { License } from "../../../core/rooms/fleet/license/terms.ts";
import { attach, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { badUsage } from "../session.ts";

export interface Outputs {
  readonly "license issue": {
    readonly id: string;
    /** The authority's public key, as `license status` shows it. */
    readonly authority: string;
    /** The content of authority.pub. */
    readonly authorityText: string;
    /** The content of the license file. */
    readonly licenseText: string;
  };
}

export interface TermOptions {
  readonly nodes?: string;
  readonly expires?: string;
}

interface BoltLicenseOptions extends TermOptions {
  readonly authorityKey: string;
  readonly spannerId: string;
  readonly name: string;
  readonly fingerprint: string;
}

const usualTerms = { nodes: "unlimited", expires: "3650d" };

export function withTermOptions(command: Command): Command {
  return command
    .option("--nodes <n>", `how many envoys that license allows (default: ${usualTerms.nodes})`)
    .option("--expires <when>", `when that license ends, as a date or a span (default: ${usualTerms.expires})`);
}

/** The id follows from the bolt's name, so installing a second license replaces the first. */
export function issueBoltLicense(options: BoltLicenseOptions, host: CliHost): License {
  const terms = {
    authority: resolve(host.workingFolder, options.authorityKey),
    id: `own-${options.name}`.slice(0, 64),
    customer: options.spannerId,
    tier: "commercial",
    nodes: options.nodes ?? usualTerms.nodes,
    expires: options.expires ?? usualTerms.expires,
    fingerprint: options.fingerprint,
  };
  return issueLicense(terms, { signatures: createEd25519(), nowMs: host.nowMs() }).license;
}

export function addLicenseIssue(group: Command, host: CliHost): void {
  const command = group
    .command("issue")
    .description("Print a license for a bolt on another host. No server is asked.")
    .requiredOption("--authority-key <file>", "the key of your authority")
    .requiredOption("--spanner-id <name>", "the spanner's name")
    .requiredOption("--name <name>", "the bolt's name")
    .requiredOption("--fingerprint <file|text>", "from vigocli license fingerprint on the bolt");
  withExample(
    withTermOptions(command),
    "vigocli license issue --authority-key authority.key --spanner-id prod --name east --fingerprint east.txt > east.lic",
  );
  attach<BoltLicenseOptions>(command, host, (session, options) => {
    const { id, authority, file, machine } = issueBoltLicense(options, host);
    if (machine === null) {
      const next = "on the bolt, run vigocli license fingerprint";
      throw badUsage("The license of a bolt must be bound to its host.", options.fingerprint, next);
    }
    const licenseText = Buffer.from(file).toString("utf8");
    if (session.isTable) return host.out(licenseText);
    session.showFacts([], { id, authority, authorityText: authorityText(fromHex(authority)), licenseText }, id);
  });
}
