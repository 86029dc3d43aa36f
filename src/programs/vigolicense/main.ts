/**
 * vigolicense: makes an authority and issues licenses. This file is its command line; the work is in license-work.ts.
 * Exit codes: 0 done, 1 failed, 2 bad usage or input, 4 the inspected license is not good.
 */
import { Command, CommanderError } from "commander";
import { hasTrait } from "../../core/kernel/errors/catalog.ts";
import { countText } from "../../adapters/wording/amount-text.ts";
import { exitOnClosedOutput } from "../../adapters/terminal/closed-output.ts";
import { usageText } from "../../adapters/terminal/usage-text.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { wallText } from "../../core/kernel/time.ts";
import { createEd25519 } from "../../adapters/crypto/ed25519.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { readTypedValues } from "../../adapters/input/command-line.ts";
import {
  inspectLicense,
  issueLicense,
  makeAuthority,
  publicKeyText,
  type Inspected,
  type IssueOptions,
  type LicenseTools,
} from "../../adapters/license/license-work.ts";

const tools: LicenseTools = { signatures: createEd25519(), nowMs: Date.now() };

function program(): Command {
  const root = new Command("vigolicense")
    .description("Makes an authority key and issues licenses for Vigo Spanner.")
    .version(softwareVersion, "--version", "print the version")
    .configureOutput({ outputError: (text, write) => write(usageText(text, "vigolicense")) })
    .exitOverride()
    .addHelpText(
      "after",
      `
Whoever runs a spanner issues its licenses, with their own authority. The short way:
  vigolicense keygen --out authority.key > authority.pub     once
  vigocli spanner prepare --spanner-id NAME --authority-key authority.key     on each server

The way that keeps authority.key off the servers:
  vigolicense keygen --out authority.key > authority.pub     once
  vigocli license fingerprint > east.fingerprint             on the server
  vigolicense issue --authority authority.key --customer "Example Ltd" --tier commercial \\
    --nodes 5000 --expires 365d --fingerprint east.fingerprint --out east.lic
  vigocli license install east.lic --authority authority.pub  on the server`,
    );
  addKeygen(root);
  addPubkey(root);
  addIssue(root);
  addInspect(root);
  readTypedValues(root);
  return root;
}

function addKeygen(root: Command): void {
  root
    .command("keygen")
    .description("Make an authority. The private key goes to a new file (0600), the text of authority.pub to stdout.")
    .requiredOption("--out <file>", "where the private key goes; must not exist")
    .action(({ out }: { out: string }) => {
      process.stdout.write(makeAuthority(out, tools));
      note(`The private key is in ${sanitizeForTerminal(out)}; whoever has it can issue licenses.`);
    });
}

function addPubkey(root: Command): void {
  root
    .command("pubkey")
    .description("Print the text of authority.pub again.")
    .argument("<file>", "the authority's private key, as keygen made it")
    .action((file: string) => void process.stdout.write(publicKeyText(file, tools)));
}

function addIssue(root: Command): void {
  root
    .command("issue")
    .description("Issue a license, to stdout or to a new file.")
    .requiredOption("--authority <file>", "the authority's private key, as keygen made it")
    .requiredOption("--customer <name>", "whom it is for, 1 to 200 characters")
    .requiredOption("--tier <tier>", "commercial (spanner mode allowed), free, community or unlimited")
    .requiredOption("--nodes <n>", "how many envoys it allows, or unlimited")
    .requiredOption("--expires <when>", "a date (2027-03-01), a moment (2027-03-01T12:00:00Z) or a span (365d)")
    .requiredOption("--fingerprint <file|text>", "the machine, from vigocli license fingerprint; any: not bound to one")
    .option("--id <id>", "its id, 1 to 64 of a-z, 0-9 and -; drawn unless given")
    .option("--out <file>", "where it goes; must not exist; stdout unless given")
    .action((options: IssueOptions) => {
      const { text, license } = issueLicense(options, tools);
      if (options.out === undefined) process.stdout.write(text);
      const bound = license.machine === null ? ", bound to no machine: not enough for spanner mode" : "";
      note(`Issued ${license.id}: ${countText(license.nodes, "node")} until ${wallText(license.expiresMs)}${bound}.`);
    });
}

function addInspect(root: Command): void {
  root
    .command("inspect")
    .description("Show what a license says, and whether it is good.")
    .argument("<file>", "a license file")
    .option("--authority <file>", "judge it by this authority.pub, as a server would")
    .option("--fingerprint <file|text>", "judge it for this machine")
    .option("-o, --output <form>", "text or json", "text")
    .action((file: string, options: { authority?: string; fingerprint?: string; output: string }) => {
      if (options.output !== "text" && options.output !== "json") {
        const message = "There is no such output form.";
        throw new Refused({ code: "BAD_USAGE", message, value: options.output, next: "-o text, or -o json" });
      }
      const inspected = inspectLicense({ file, ...options }, tools);
      const report = reportOf(inspected);
      process.stdout.write(options.output === "json" ? `${JSON.stringify(report, null, 2)}\n` : reportText(report));
      process.exitCode = report.good ? 0 : 4;
    });
}

interface Report {
  readonly id: string;
  readonly customer: string;
  readonly tier: string;
  readonly nodes: number;
  readonly issued: string;
  readonly expires: string;
  readonly machine: string;
  readonly authority: string;
  /** With an authority, whether all checks pass; without one, whether the key that the license names signed it. */
  readonly good: boolean;
  /** Whether there was an authority to judge by. */
  readonly judged: boolean;
  readonly checks: readonly {
    readonly check: "authority" | "signature" | "machine" | "tier" | "time";
    readonly passed: boolean;
    readonly says: string;
  }[];
}

function reportOf({ license, isIntact, verdict }: Inspected): Report {
  const { id, customer, tier, nodes, issuedMs, expiresMs, machine, authority } = license;
  const says = isIntact
    ? "The license is signed by the key that it names. To check that this key is your authority, add --authority."
    : "The signature does not match the license and the key that it names.";
  const checks = verdict?.checks ?? [{ check: "signature" as const, passed: isIntact, says }];
  return {
    id,
    customer,
    tier,
    nodes,
    issued: wallText(issuedMs),
    expires: wallText(expiresMs),
    machine: machine ?? "any",
    authority,
    good: checks.every(({ passed }) => passed),
    judged: verdict !== null,
    checks,
  };
}

function reportText({ checks, good, judged: isJudged, ...fields }: Report): string {
  const lines = Object.entries(fields).map(([name, value]) => `${name.padEnd(10)} ${value}`);
  const judged = checks.map(({ check, passed, says }) => `${passed ? "ok    " : "FAILED"} ${check.padEnd(10)} ${says}`);
  const sound = isJudged
    ? "This license is valid."
    : "This license is undamaged. To check that it is valid, add --authority.";
  return [...lines, "", ...judged, good ? sound : "This license is NOT valid.", ""].join("\n");
}

function note(text: string): void {
  process.stderr.write(`${text}\n`);
}

function printRefusal({ code, message, value, next }: Refusal): void {
  const lines = [`${code}: ${sanitizeForTerminal(message)}`];
  if (value !== undefined) lines.push(`  value: ${JSON.stringify(sanitizeForTerminal(value, 200))}`);
  if (next !== undefined) lines.push(`  next:  ${sanitizeForTerminal(next)}`);
  note(lines.join("\n"));
}

/** Commander has printed usage errors already, and refusals are printed here. Anything else is a bug and is thrown. */
function main(args: readonly string[]): void {
  try {
    program().parse([...args], { from: "user" });
  } catch (caught) {
    if (caught instanceof CommanderError) process.exitCode = caught.exitCode === 0 ? 0 : 2;
    else if (caught instanceof Refused) {
      printRefusal(caught.refusal);
      process.exitCode = hasTrait(caught.refusal.code, "storage") ? 1 : 2;
    } else throw caught;
  }
}

exitOnClosedOutput();
main(process.argv.slice(2));
