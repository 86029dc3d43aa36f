/** `envoys token`: create, renew, list, trace and revoke the tokens that agents enroll with. */
import { basename } from "node:path";
import type { Command } from "commander";
import { enrollmentTokenId, type SignedEnrollmentToken } from "../../../core/fleet-model/statement.ts";
import { ageText, shortId } from "../../../adapters/wording/amount-text.ts";
import { foreignTokenRefusal } from "../../../adapters/wording/foreign-token.ts";
import { tokenNotes } from "../../../adapters/wording/journal-text.ts";
import {
  allowanceText,
  lineWarnings,
  tokenState,
  unheardRevocationText,
  usedNotes,
  usesText,
  withPipedToken,
} from "../../../adapters/wording/token-text.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { parsePattern } from "../../../core/pattern/glob.ts";
import { overlap } from "../../../core/pattern/overlap.ts";
import { askStatus } from "../members/status.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { enrollmentTokenLimits } from "../../../core/protocol/enrollment-tokens.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { decodeToken, isTokenText, tokenBytesMax } from "../../../core/wire/token-text.ts";
import { endColumn } from "../../../adapters/terminal/moments.ts";
import {
  attachList,
  attachMutation,
  dryRunFields,
  dryRunNote,
  showOutcome,
  unanswered,
  withExample,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import { cutList } from "../pages.ts";
import type { CliHost } from "../host.ts";
import { compareText } from "../../../core/kernel/collections.ts";
import { askForSecret, noteShortName } from "../access/secret-output.ts";
import { globOfToken, isEphemeralPattern, withoutTag } from "../../../core/pattern/ephemeral.ts";
import { bannedText, noteUnenforced } from "./envoy-ban.ts";
import { usualGroupCount } from "../../../core/protocol/ephemeral.ts";
import { fromMail } from "../../../adapters/input/mail.ts";
import { boundedInput } from "../../../adapters/os/user-text.ts";

export interface Outputs {
  readonly "envoys token create": Mutation<"token-create", "voucher" | "doors" | "token" | "isTotal" | "lines">;
  readonly "envoys token renew": Mutation<"token-renew", "voucher" | "doors" | "token" | "isTotal" | "lines">;
  readonly "envoys token list": Answer<"token-list">["vouchers"];
  readonly "envoys token uses": Answer<"token-envoys">["envoys"];
  readonly "envoys token revoke": Mutation<"token-revoke", "voucher" | "unheard"> & {
    readonly ban?: Pick<Answer<"envoy-ban">, "name" | "missing">;
  };
}

interface RenewOptions extends MutationOptions {
  readonly ttl?: string;
  readonly count?: string;
  readonly out?: string;
}

type CreateOptions = RenewOptions & Required<Pick<RenewOptions, "ttl" | "count">>;

export function addEnvoyTokenCommands(envoys: Command, host: CliHost): void {
  const group = envoys.command("token").description("Tokens that let agents enroll.");
  withExample(group, "vigocli envoys token create '*.east.example.com' --count 50 --ttl 7d --out token.txt");
  const create = group
    .command("create")
    .description(
      "Make an enrollment token. Only its text goes to stdout: anyone who has it may enroll matching hostnames.",
    )
    .argument(
      "<hostname>",
      "a hostname, or a pattern of hostnames, that may enroll with it; with {id}, the token names its machines",
    )
    .option(
      "--count <n>",
      `how many machines it lets in, in total; with {id}, at once at each bolt, and ${usualGroupCount} unless given`,
      "1",
    )
    .option(
      "--ttl <duration>",
      `how long it may be used, ${enrollmentTokenLimits.lifetime.min} to ${enrollmentTokenLimits.lifetime.max}`,
      "24h",
    )
    .option("--out <file>", "write it to a new file (0600) instead of stdout");
  withExample(
    create,
    "vigocli envoys token create web1.east.example.com",
    "vigocli envoys token create '*.east.example.com' --count 50 --ttl 7d --out token.txt",
    "vigocli envoys token create '{id}.web.east.example.com' --ttl 365d --out token.txt",
  );
  attachMutation<CreateOptions>(create, host, (session, options, [pattern = ""]) => {
    const isGroup = isEphemeralPattern(pattern) && create.getOptionValueSource("count") === "default";
    const { ttl, dryRun } = options;
    const count = isGroup ? usualGroupCount : countIn(options.count, "create");
    const would = ({ isTotal }: Made) =>
      `make a token for ${pattern}: ${allowanceText({ pattern, count, isTotal })}, valid for ${ttl}`;
    return handOut(
      session,
      options,
      would,
      () => session.ask("token-create", { pattern, count, ttl, dryRun }),
      pattern,
    );
  });
  addRenew(group, host);
  addList(group, host);
  addUses(group, host);
  addRevoke(group, host);
}

function addRenew(group: Command, host: CliHost): void {
  const renew = group
    .command("renew")
    .description(
      "Make a new token for the same hostnames, count and lifetime, also after founding or a join has ended the old one. The old one stays as it is.",
    )
    .argument("<token>", "its id or the beginning of it; or its text, or - to read that from stdin")
    .option("--count <n>", "how many machines it lets in, in place of the old count")
    .option("--ttl <duration>", "how long it may be used, in place of the old lifetime")
    .option("--out <file>", "write it to a new file (0600) instead of stdout");
  withExample(renew, "vigocli envoys token renew 4f2a --out new.txt", "vigocli envoys token renew - < token.txt");
  attachMutation<RenewOptions>(renew, host, async (session, options, [given = ""]) => {
    const { ttl = null, dryRun } = options;
    const argument = await idOrText(session, given);
    const signed = isTokenText(argument) ? tokenIn(argument) : null;
    const token = signed === null ? argument : enrollmentTokenId(signed);
    const count = options.count === undefined ? null : countIn(options.count, "renew");
    const ask = () =>
      session.ask("token-renew", { token, count, ttl, dryRun }).catch((caught: unknown) => {
        const refusal = refusalIn(caught);
        if (signed === null || refusal.code !== "VOUCHER_UNKNOWN") throw caught;
        // The text has all terms but the lifetime.
        const terms = `${quoted(withoutTag(signed.message.pattern))} --count ${count ?? signed.message.count}`;
        throw new Refused({ ...refusal, next: `vigocli envoys token create ${terms} --ttl ${ttl ?? "DURATION"}` });
      });
    const would = ({ terms, isTotal }: Made) =>
      `renew the token ${shortId(token)}${terms === undefined ? "" : ` for ${terms.pattern}: ${allowanceText({ ...terms, isTotal })}, valid for ${ageText(terms.ttlMs)}`}`;
    return handOut(session, options, would, ask, "");
  });
}

type Token = Answer<"token-list">["vouchers"][number];

const tokenColumns = (missing: readonly string[]): readonly Column<Token>[] => [
  { name: "ID", of: ({ id }) => shortId(id) },
  {
    name: "STATE",
    of: tokenState,
    tone: (token) => (tokenState(token) === "open" ? "good" : "quiet"),
  },
  { name: "HOSTNAMES", of: ({ pattern }) => pattern },
  { name: "COUNT", of: ({ count }) => String(count), sortKey: ({ count }) => count },
  {
    name: "USED",
    of: (token) => usesText(token, missing),
    sortKey: ({ used }) => used,
  },
  {
    name: "BOLT",
    of: ({ issuerName }) => issuerName,
  },
  endColumn("EXPIRES", ({ expiresMs }) => expiresMs),
  { name: "MADE", wide: true, of: ({ madeMs }) => wallText(madeMs), sortKey: ({ madeMs }) => madeMs },
  { name: "CREATED BY", of: ({ createdBy }) => createdBy ?? "?" },
];

function addList(group: Command, host: CliHost): void {
  const list = group
    .command("list")
    .description("Tokens of all bolts that have not expired, without their text; exit 3 when a bolt is missing.");
  withExample(list, "vigocli envoys token list --filter state=open");
  attachList(list, host, async (session) => {
    const answer = await session.ask("token-list", {});
    const { vouchers, more, missing } = answer;
    session.show({
      rows: vouchers,
      columns: tokenColumns(missing),
      nameOf: ({ id }) => id,
      json: (rows) => rows,
      whenEmpty: "No enrollment tokens were found.",
    });
    for (const note of [...tokenNotes(answer), ...usedNotes(vouchers)]) session.note(note);
    if (missing.length > 0) throw unanswered(missing);
    if (more)
      throw cutList(
        "The list is truncated: it shows only the newest tokens.",
        "name an older token by its id or its text",
      );
  });
}

type Use = Answer<"token-envoys">["envoys"][number];

const useColumns: readonly Column<Use>[] = [
  { name: "HOSTNAME", of: ({ hostname }) => hostname },
  { name: "KEY", of: ({ envoy }) => shortId(envoy) },
  { name: "ENROLLED AT", of: ({ boltName }) => boltName },
];

function addUses(group: Command, host: CliHost): void {
  const uses = group
    .command("uses")
    .description("The envoys that came by a token, also a revoked or expired one; exit 3 when a bolt is missing.")
    .argument("<token>", "its id or eight or more digits that begin it; or its text, or - to read that from stdin");
  withExample(uses, "vigocli envoys token uses 4f2a61c0de");
  attachList(uses, host, async (session, _options, [given = ""]) => {
    const argument = await idOrText(session, given);
    const token = isTokenText(argument) ? enrollmentTokenId(tokenIn(argument)) : argument.toLowerCase();
    const rows = [] as Use[];
    const missing = new Set<string>();
    let after: string | null = null;
    do {
      const input: VerbInput<"token-envoys"> = after === null ? { token } : { token, after };
      const page = await session.ask("token-envoys", input);
      rows.push(...page.envoys);
      for (const name of page.missing) missing.add(name);
      after = page.next;
    } while (after !== null);
    rows.sort((a, b) => compareText(a.hostname, b.hostname));
    session.show({
      rows,
      columns: useColumns,
      nameOf: ({ hostname }) => hostname,
      json: (shown) => shown,
      whenEmpty: "No machines were found that enrolled with this token.",
    });
    session.note("An envoy may be missing if the bolt that enrolled it has left, was removed, or has lost its data.");
    if (missing.size > 0) throw unanswered([...missing]);
  });
}

function addRevoke(group: Command, host: CliHost): void {
  const revoke = group
    .command("revoke")
    .description("Withdraw a token: nobody can enroll with it any more. Enrolled machines stay.")
    .argument("<token>", "its id or the beginning of it; or its text, or - to read that from stdin")
    .option("--machines", "of a token with {id}: shut out all its machines for good too, also forgotten ones");
  withExample(revoke, "vigocli envoys token revoke 4f2a", "vigocli envoys token revoke --yes - < token.txt");
  attachMutation<MutationOptions & { readonly machines?: true }>(
    revoke,
    host,
    async (session, { dryRun, machines }, [given = ""]) => {
      const argument = await idOrText(session, given);
      const signed = isTokenText(argument) ? tokenIn(argument) : null;
      if (signed !== null) await requireThisSpanner(session, signed);
      const terms = signed === null ? null : termsOf(signed);
      const token = terms?.id ?? argument;
      const name = machines ? await patternToBan(session, { token, terms }) : null;
      const too = name === null ? "" : ` and shut out ${bannedText(name)}`;
      await session.confirm(`Withdraw the token ${terms === null ? token : shortId(token)}${too} for good?`, dryRun);
      // The ban goes first: it needs the higher role, and keeps new machines out too.
      const ban = name === null ? null : await session.ask("envoy-ban", { name, dryRun });
      const { voucher, unheard, unconfirmed } = await session.ask("token-revoke", { token, terms, dryRun });
      showOutcome(session, {
        would: `withdraw the token ${shortId(voucher.id)} for ${voucher.pattern}${too}`,
        done: `Token ${shortId(voucher.id)} is revoked. Each bolt refuses the token as soon as the revocation reaches that bolt.${ban === null ? "" : " Its machines are shut out."}`,
        facts: [
          ["id", voucher.id],
          ["hostnames", voucher.pattern],
          ["made by", `${voucher.issuerName} (${shortId(voucher.issuer)})`],
          ["expires", wallText(voucher.expiresMs)],
        ],
        json: { voucher, ...(unheard && { unheard }), ...(ban && { ban: { name: ban.name, missing: ban.missing } }) },
        name: voucher.id,
      });
      // A bolt that is declared dead is not waited for, but may be running.
      if (unheard !== undefined && unconfirmed === undefined)
        session.note(`Warning: ${unheardRevocationText(unheard)}`);
      if (ban !== null) noteUnenforced(session, ban);
    },
  );
}

/** The pattern of an ephemeral token. Bolts know a token only until it expires, and its machines may live longer. */
async function patternToBan(session: Session, asked: VerbInput<"token-revoke">): Promise<string> {
  const found = await session.ask("token-revoke", { ...asked, dryRun: true }).catch(refusalIn);
  if ("code" in found) {
    const next = `if it has expired, run vigocli envoys remove '${asked.terms?.pattern ?? "TAG-{id}.REST-OF-NAME"}'`;
    throw new Refused(found.code === "VOUCHER_UNKNOWN" ? { ...found, next } : found);
  }
  const { id, pattern } = found.voucher;
  if (isEphemeralPattern(pattern)) return pattern;
  const next = `revoke it without that option, then remove the machines that \`vigocli envoys token uses ${shortId(id)}\` lists`;
  throw badUsage("--machines is for tokens with {id}; nothing was changed.", pattern, next);
}

/** A token's text comes best on stdin, because all users of a machine can read a program's arguments. */
async function idOrText({ host }: Session, argument: string): Promise<string> {
  return argument === "-" ? (await boundedInput(host.input, tokenBytesMax)).trim() : argument;
}

function tokenIn(text: string): SignedEnrollmentToken {
  const read = decodeToken(fromMail(text), createEd25519());
  if (!read.ok) throw new Refused(read.refusal);
  return read.value.token;
}

/** The server judges by the issuer alone. Only the text of a token names its spanner, and that is not sent. */
async function requireThisSpanner(session: Session, token: SignedEnrollmentToken): Promise<void> {
  const status = await askStatus(session).catch(refusalIn);
  if ("code" in status || status.genesis === null || status.genesis === token.message.genesis) return;
  // A token from before its server entered this spanner works nowhere.
  if (status.bolts.some(({ id }) => id === token.message.issuer)) return;
  throw new Refused(foreignTokenRefusal(enrollmentTokenId(token)));
}

/** The terms of a token. Its text is not sent, because it allows enrolling. */
function termsOf(signed: SignedEnrollmentToken): NonNullable<VerbInput<"token-revoke">["terms"]> {
  const { issuer, pattern, count, expiresMs } = signed.message;
  return { id: enrollmentTokenId(signed), issuer, pattern, count, expiresMs };
}

/** Whether no bolt's patterns share a hostname with this one, and none takes the rest. False outside a spanner, or if unknown. */
function isUnowned(status: StatusJson | Refusal, pattern: string): boolean {
  const wanted = parsePattern(pattern);
  if ("code" in status || status.mode !== "spanner" || !wanted.ok) return false;
  const isShared = (text: string): boolean => {
    const claimed = parsePattern(text);
    return claimed.ok && overlap(wanted.value, claimed.value) !== undefined;
  };
  return !status.bolts.some(({ patterns, takesRest }) => takesRest || patterns.some(isShared));
}

function countIn(text: string, command: string): number {
  if (/^\d{1,6}$/u.test(text) && Number(text) >= 1) return Number(text);
  throw badUsage("--count must be a whole number above 0.", text, `vigocli envoys token ${command} --help`);
}

type Made = Answer<"token-create">;

/** Has a token made, and prints it with its use. `typed` is the pattern, which the dry run of a new token does not return. */
async function handOut(
  session: Session,
  options: RenewOptions,
  wouldOf: (answer: Made) => string,
  ask: () => Promise<Made>,
  typed: string,
): Promise<void> {
  const { dryRun } = options;
  const { answer, shown, keptIn } = await askForSecret(session, options, ask, ({ token }) => token);
  const { voucher, doors, install, isTotal, lines } = answer;
  const pattern = withoutTag((voucher ?? answer.terms)?.pattern ?? typed);
  const would = wouldOf(answer);
  const json = {
    voucher,
    doors,
    token: shown,
    ...(isTotal && { isTotal }),
    ...(lines && { lines }),
    ...dryRunFields(dryRun, would),
    ...session.unconfirmed.field(),
  };
  if (!session.isTable) session.showFacts([], json, shown ?? voucher?.id ?? "");
  for (const warning of lineWarnings(lines)) session.note(warning);
  const status = await askStatus(session).catch(refusalIn);
  if (isUnowned(status, globOfToken(pattern))) {
    session.note(`Warning: no bolt's patterns match ${pattern}, so enrolling fails unless the hostname is pinned.`);
    session.note(
      "If the name is correct, give a bolt a matching pattern, or let one take the rest (spanner.take_rest).",
    );
  }
  if (voucher === null) return session.note(dryRunNote(would));
  const uses = allowanceText({ ...voucher, isTotal });
  session.note(`Token ${shortId(voucher.id)} for ${voucher.pattern}: ${uses}, until ${wallText(voucher.expiresMs)}.`);
  session.note(
    keptIn === null
      ? "Keep the token secret: anyone who has it can enroll a machine."
      : `The token was written to ${keptIn}.`,
  );
  noteShortName(session, doors[0]?.addresses);
  const { authorsOption } = await import("../authors/live.ts");
  const authors = await authorsOption(session);
  const file = keptIn === null ? null : `-file ${quoted(basename(keptIn))}`;
  session.note(
    `Next, on the machine: vigo enroll${file === null ? "" : ` --token${file}`}${authors} && systemctl start vigo`,
  );
  if (install === undefined) return;
  // The line ends in --token so far.
  const line = file === null ? withPipedToken(install, "TEXT") : install + file;
  if (file === null) session.note("In the next line, put the token in place of TEXT.");
  session.note(`Or, to install vigo there too: ${line}${authors}`);
}
