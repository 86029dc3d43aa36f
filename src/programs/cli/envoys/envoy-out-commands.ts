/** `envoys remove` and `envoys replace`: remove a machine from the fleet, or only its key to let another one in. */
import type { Command } from "commander";
import { ageText, shortId } from "../../../adapters/wording/amount-text.ts";
import type { TakeOutKind } from "../../../core/fleet-model/record.ts";
import { asMutation, attach, attachMutation, showOutcome, withExample, type DryRunFields } from "../actions.ts";
import type { CliHost } from "../host.ts";
import {
  isRemovalFiltered,
  removalOptions,
  removeMatching,
  type RemovalOptions,
  type RemovalsJson,
} from "./remove-matching.ts";
import { askStatus } from "../members/status.ts";
import { badUsage, type Answer, type Session } from "../session.ts";
import { envoyNames, nameForOrder } from "./envoy-names.ts";
import { banAndShow, bannedText, type BanJson } from "./envoy-ban.ts";
import { isBannable, isEphemeralPattern } from "../../../core/pattern/ephemeral.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { checkBan } from "../../admin-api/questions/mistyped-ban.ts";

export interface Outputs {
  readonly "envoys remove": TakenOut | RemovalsJson | BanJson;
  readonly "envoys replace": TakenOut;
}

type TakenOut = Omit<Answer<"envoy-remove">, "dryRun"> & DryRunFields;

interface Words {
  readonly about: string;
  readonly asks: (envoy: string) => string;
  readonly would: (hostname: string) => string;
  readonly done: (hostname: string) => string;
  readonly next: string;
}

const words: { readonly [Kind in TakeOutKind]: Words } = {
  remove: {
    about: "Take an envoy out of the fleet. Its hostname and its seat are free; its key is refused from then on.",
    asks: (envoy) => `Take ${envoy} out of the fleet? Its agent will no longer receive a policy.`,
    would: (hostname) => `take ${hostname} out of the fleet`,
    done: (hostname) => `${hostname} is out of the fleet.`,
    next: "Next, on the removed machine, stop vigo and empty its state directory (by default /var/lib/vigo).",
  },
  replace: {
    about: "Take an envoy out and let the next key in under its hostname, with the token it came with or another one.",
    asks: (envoy) => `Let another key enroll as ${envoy}? The current key will no longer receive a policy.`,
    would: (hostname) => `let the next key in as ${hostname}`,
    done: (hostname) => `The next key that enrolls as ${hostname} will be accepted. The old key is removed.`,
    next: "Next, run `vigo enroll` on the machine. You can reuse its original token if still valid.",
  },
};

export function addEnvoyOutCommands(group: Command, host: CliHost): void {
  const remove = removalOptions(
    asMutation(group.command("remove").description(words.remove.about).argument("[envoy]", envoyNames)),
  );
  withExample(
    remove,
    "vigocli envoys remove web-1.east.example.com",
    "vigocli envoys remove --reachability offline --since 7d --dry-run",
  );
  attach<RemovalOptions>(remove, host, (session, options, [envoy]) => {
    if (envoy === undefined) return removeMatching(session, options);
    if (!isRemovalFiltered(options)) return takeOut(session, "remove", envoy, options.dryRun);
    throw badUsage("Specify either an envoy or a filter, not both.", envoy, "vigocli envoys remove --help");
  });
  const replace = group.command("replace").description(words.replace.about).argument("<envoy>", envoyNames);
  withExample(replace, "vigocli envoys replace web-1.east.example.com", "vigocli envoys replace 3f9a61c0de --dry-run");
  attachMutation(replace, host, (session, { dryRun }, [envoy = ""]) => takeOut(session, "replace", envoy, dryRun));
}

/** Whether the text is the pattern of an ephemeral token, or the whole name of such a machine that no bolt knows. */
async function needsBan(session: Session, text: string): Promise<boolean> {
  if (isEphemeralPattern(text)) return true;
  if (!isBannable(text.toLowerCase()) || (await nameForOrder(session, text)) !== text) return false;
  return (await session.ask("where", { envoy: text })).where.found === null;
}

/** The server checks this too, but only after the question. */
async function requireWholeName(session: Session, text: string): Promise<void> {
  const checked = await checkBan(text, {
    patterns: async () => (await session.ask("token-list", {})).vouchers.map(({ pattern }) => pattern),
    hostnames: async (hostname) => (await session.ask("envoys", { hostname })).envoys.map((one) => one.hostname),
  });
  if (!checked.ok) throw new Refused(checked.refusal);
  if (checked.value === "unknown" && isBannable(text.toLowerCase()))
    session.note(`Warning: no listed token or machine has names like ${text}, so check the spelling.`);
}

/** The name of a silent bolt's machine is looked up in a copy, and may have got another key since. */
async function copyText(session: Session, bolt: string): Promise<string> {
  const ageMs = (await askStatus(session)).bolts.find(({ id }) => id === bolt)?.rowsAgeMs ?? null;
  return ageMs === null ? "" : `, by a copy of its list that is ${ageText(ageMs)} old`;
}

async function takeOut(session: Session, kind: TakeOutKind, name: string, dryRun: boolean): Promise<void> {
  const { asks, would, done, next } = words[kind];
  // This asks nothing. Without a terminal it refuses before any request is sent, unless --yes or --dry-run is given.
  if (!session.host.canConfirm) await session.confirm("", dryRun);
  if (kind === "remove" && (await needsBan(session, name))) {
    await requireWholeName(session, name);
    if (!isEphemeralPattern(name))
      session.note("No bolt that answered knows this machine. It may be forgotten, so it is banned by its name.");
    await session.confirm(`Shut out ${bannedText(name)} for good?`, dryRun);
    return banAndShow(session, name, dryRun);
  }
  const envoy = await nameForOrder(session, name);
  await session.confirm(asks(envoy), dryRun);
  const out = await session.ask(`envoy-${kind}`, { envoy, dryRun });
  const { dryRun: _dryRun, ...json } = out;
  const { hostname, missing } = out;
  const copy = missing.includes(out.name) ? await copyText(session, out.bolt) : "";
  showOutcome(session, {
    would: would(hostname),
    done: done(hostname),
    facts: [
      ["envoy", `${hostname} (${shortId(out.envoy)})`],
      ["was at", `${out.name} (${shortId(out.bolt)})${copy}`],
      ...(missing.length === 0 ? [] : [["not asked", missing.join(", ")] as const]),
    ],
    json,
    name: hostname,
  });
  if (missing.length > 0 && out.unconfirmed === undefined) {
    session.note(
      `${missing.join(", ")} did not answer, and may serve this envoy until it hears of the removal from another bolt.`,
    );
  }
  if (!dryRun) session.note(next);
}
