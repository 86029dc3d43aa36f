/** `login`: saves pin or CA and token of a remote server, after one successful request with them (CL-6). */
import type { Command } from "commander";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { Refused } from "../../../adapters/os/refused.ts";
import { CertificateRefused, ClientRefused, type Trust } from "../../admin-api/client.ts";
import { required } from "../../../core/kernel/assert.ts";
import { unquoted } from "../../../core/kernel/pasted-text.ts";
import { attachMutation, showOutcome, withExample, type DryRunFields, type MutationOptions } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { serverArgument } from "./login-commands.ts";
import {
  findLogin,
  type Login,
  defaultServer,
  loginFor,
  loginPath,
  serverUrls,
  setDefaultServer,
  storeLogin,
} from "./logins.ts";
import { badUsage, fieldsOf, type Session } from "../session.ts";
import { chosenServer } from "../target.ts";
import { isPassing, signInJob, signInPerson, withRetries } from "./sign-in.ts";
import { fileInput } from "../../../adapters/os/user-text.ts";

export interface Outputs {
  readonly login: { readonly server: string; readonly name: string; readonly key: string | null } & DryRunFields;
}

interface LoginOptions extends MutationOptions {
  readonly pin?: string;
  readonly caFile?: string;
  readonly tokenFile?: string;
  readonly sso?: true;
  readonly job?: true;
  readonly jobTokenFile?: string;
  readonly jobTokenCommand?: string;
  readonly audience?: string;
}

const fileBytesMax = 2 * 1_024 * 1_024;
const example = "vigocli login east-1.example.com --pin SHA256 --token-file alice.token";

export function addLogin(root: Command, host: CliHost): void {
  const command = root
    .command("login")
    .description("Save pin or CA and token of a remote server, and make it the default where no local one is set up.")
    .argument("[url]", "HOST or HOST:PORT of its API; alone, it makes a saved login the default")
    .option("--pin <sha256>", "its pin, from vigocli spanner identity there")
    .option("--ca-file <file>", "or the certificate of its CA; with neither, the authorities of this machine")
    .option("--token-file <file>", "a file with a token from vigocli auth token create there")
    .option("--sso", "or sign in at its identity provider, with a browser")
    .option("--job", "or sign in as this job of GitHub Actions, or by the identity token in VIGO_ID_TOKEN")
    .option("--job-token-file <file>", "or as a job whose identity token is in this file")
    .option("--job-token-command <command>", "or as a job whose identity token this shell command prints")
    .option("--audience <text>", "with --job, the audience to ask GitHub for; https://HOST:PORT unless given");
  withExample(command, example, "vigocli login east-1.example.com --pin SHA256 --sso", "vigocli spanner status");
  attachMutation<LoginOptions>(command, host, async (session, options, [url]) => {
    const targets = targetsOf(serverArgument(session, url), options, host);
    const attempt = (): ReturnType<typeof firstAnswering> => firstAnswering(targets, session, options);
    const isNewJob = jobSourceOf(options, host) !== undefined;
    const { target, name, key } = await (isNewJob ? withRetries(attempt, isPassing, host) : attempt());
    const { server } = target;
    const path = loginPath(host, server);
    const replacing = hasProof(options) && existsSync(path) ? ", replacing the earlier login" : "";
    if (!options.dryRun) {
      const before = defaultServer(host) ?? server;
      // A saved login of a job may just have been renewed.
      storeLogin(path, hasProof(options) ? target : { ...target, token: findLogin(path)?.token ?? target.token });
      setDefaultServer(host, server);
      if (before !== server)
        session.note(`The login at ${before} is kept, but is no longer the default. To use it, add --server.`);
    }
    const isDefault = chosenServer({}, host) === server;
    const next = `vigocli${isDefault ? "" : ` --server ${server}`} spanner status`;
    const remark = isDefault ? "" : " On this machine, commands need --server to use it.";
    showOutcome(session, {
      would: `save the login for ${server} in ${path}${replacing}`,
      done: `Login saved in ${path}${replacing}.${remark} Next: ${next}`,
      facts: Object.entries({ server, name, key: key ?? "-" }),
      json: { server, name, key },
      name: server,
    });
  });
}

/**
 * The URLs to try, each with trust and token. Options that were left out are taken from the saved login. The token is
 * empty if it has to come from a sign-in.
 */
function targetsOf(typed: string, options: LoginOptions, host: CliHost): readonly Login[] {
  const { pin, caFile, tokenFile } = options;
  const urls = serverUrls(typed);
  const hasTrust = pin !== undefined || caFile !== undefined;
  const isNew = hasProof(options);
  const saved = hasTrust && isNew ? undefined : loginFor(host, typed);
  const trust = hasTrust || saved === undefined ? trustOf(options, host) : saved.trust;
  const token = tokenFile === undefined ? (isNew ? "" : saved?.token) : tokenIn(tokenFile, host);
  if (token === undefined)
    throw badUsage("The first login at a server needs --token-file, --sso or --job.", typed, example);
  const job = isNew ? jobSourceOf(options, host) : saved?.job;
  return (saved === undefined ? urls : [saved.server]).map((server) => ({ server, trust, token, ...(job && { job }) }));
}

/** Whether the options say who logs in. Throws `Refused` if they contradict each other. */
function hasProof({ tokenFile, sso, job, jobTokenFile, jobTokenCommand, audience }: LoginOptions): boolean {
  const given = [tokenFile, sso, job, jobTokenFile, jobTokenCommand].filter((one) => one !== undefined);
  const ways = "--token-file, --sso, --job, --job-token-file and --job-token-command";
  if (given.length > 1) throw badUsage(`A login takes only one of ${ways}.`, "login", example);
  if (audience !== undefined && job === undefined)
    throw badUsage("--audience goes only with --job.", audience, "name the audience where the token is made");
  return given.length === 1;
}

function jobSourceOf(options: LoginOptions, { workingFolder: folder }: CliHost): Login["job"] {
  const { job, jobTokenFile, jobTokenCommand: command, audience } = options;
  if (jobTokenFile !== undefined) return { from: "file", path: resolve(folder, jobTokenFile) };
  if (command !== undefined) return { from: "command", command, folder };
  return job && { from: "ci", audience };
}

/** The login with the token of a new sign-in. In a dry run the token stays empty. */
async function signedIn(login: Login, session: Session, { dryRun }: LoginOptions): Promise<Login> {
  const { job } = login;
  const answer = await (job ? signInJob(login, job, session, dryRun) : signInPerson(login, session, dryRun));
  if (answer !== null) session.note(`The server knows you as ${answer.name}, with the role ${answer.role}.`);
  return { ...login, token: answer?.token ?? "" };
}

function tokenIn(file: string, host: CliHost): string {
  const token = bareToken(fileText(file, host));
  if (/^[\x21-\x7e]{1,4096}$/u.test(token)) return token;
  const next = "on that server: vigocli auth token create NAME --role ROLE --out FILE";
  throw new Refused({ code: "TOKEN_INVALID", message: "The file does not hold a token.", value: file, next });
}

/** Tries the targets in turn. If none answers, rejects with the error of the first. */
async function firstAnswering(
  targets: readonly Login[],
  session: Session,
  options: LoginOptions,
): Promise<{ readonly target: Login; readonly name: string; readonly key: string | null }> {
  const failures: ClientRefused[] = [];
  for (const given of targets) {
    try {
      const target = given.token === "" ? await signedIn(given, session, options) : given;
      if (target.token === "") return { target, name: "", key: null };
      const answer = await session.connect(target)("identity", {});
      // The token is valid, although its role may not ask for the identity.
      if (answer.answer === "refused" && answer.refusal.code === "FORBIDDEN") return { target, name: "", key: null };
      const { name, key } = fieldsOf("identity", answer);
      return { target, name, key };
    } catch (caught) {
      if (!(caught instanceof ClientRefused)) throw caught;
      failures.push(caught);
    }
  }
  const untrusted = failures.find((one) => one instanceof CertificateRefused)?.refusal;
  if (untrusted === undefined || !targets.some(({ trust }) => "authorities" in trust))
    throw required(failures[0], "a login has no address");
  const message = `This machine's authorities do not vouch for the server, so the login needs --pin or --ca-file. ${untrusted.message}`;
  const next = `behind a reverse proxy, give its CA with --ca-file. Otherwise get the pin with \`vigocli spanner identity\` on that server, and log in as in ${example}`;
  throw badUsage(message, untrusted.value ?? "login", next);
}

function trustOf({ pin, caFile }: LoginOptions, host: CliHost): Trust {
  if (pin !== undefined && caFile !== undefined)
    throw badUsage("A login takes --pin or --ca-file, and not both.", pin, example);
  if (caFile !== undefined) return { caPem: authoritiesIn(caFile, host) };
  if (pin === undefined) return { authorities: "machine" };
  // This is the form of curl's --pinnedpubkey, which the command line for installing an agent shows.
  const base64 = /^sha256\/\/([A-Za-z0-9+/]{43}=?)$/u.exec(pin)?.[1];
  if (base64 !== undefined) return { pin: Buffer.from(base64, "base64").toString("hex") };
  const digits = pin.replaceAll(":", "").toLowerCase();
  if (/^[0-9a-f]{64}$/u.test(digits)) return { pin: digits };
  throw badUsage("A pin has 64 hex digits.", pin, "on that server, run vigocli spanner identity");
}

/** Node takes an empty list for its own, so a download that failed would widen the trust to all public authorities. */
function authoritiesIn(file: string, host: CliHost): string {
  const text = fileText(file, host);
  if (text.includes("CERTIFICATE-----")) return text;
  const next = "give a copy of the server's tls/ca, or behind a reverse proxy the CA of its certificate";
  throw badUsage("The file of --ca-file holds no certificate in PEM.", file, next);
}

/**
 * Strips quotes around a pasted token. A quote at only one end stays, because an operator may have chosen such a token.
 */
function bareToken(text: string): string {
  const whole = text.trim();
  const bare = unquoted(text);
  return whole.startsWith(bare) || whole.endsWith(bare) ? whole : bare;
}

function fileText(file: string, host: CliHost): string {
  return fileInput(resolve(host.workingFolder, file), fileBytesMax, "vigocli login --help");
}
