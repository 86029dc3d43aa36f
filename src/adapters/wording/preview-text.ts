/** Puts the preview of a change of servers into words: a warning for each thing that it costs, with its remedy. */
import { lastRelease } from "../../core/kernel/oldest-peer.ts";
import { isEphemeralPattern, withoutTag } from "../../core/pattern/ephemeral.ts";
import {
  endsMembership,
  takesBoltOut,
  type ChangePreview,
  type PreviewedToken,
} from "../../core/protocol/server-changes.ts";
import { countText, namesText, shortId } from "./amount-text.ts";
import { renewalCommand } from "./token-text.ts";
import { activateCommand } from "../../core/protocol/bolt-advice.ts";

/** `unknown`: the server gave no preview. `port` is known only after a join. */
export const warningSubjects = [
  "owners",
  "machine-addresses",
  "token-addresses",
  "enrollment-tokens",
  "pins",
  "versions",
  "policy",
  "access-tokens",
  "unknown",
  "runs",
  "port",
  "sync",
] as const;

export interface ChangeWarning {
  readonly about: (typeof warningSubjects)[number];
  readonly says: string;
  /** The remedy. */
  readonly next: string;
  /** The first 1,000 of the hostnames, groups, patterns, tokens or versions that it is about. */
  readonly names: readonly string[];
}

const namesMax = { said: 10, listed: 1_000 };

type AccessToken = Readonly<Record<"name" | "role", string>>;

/** `accessTokens` are those of a server that leaves. Warnings keep their released positions, so newer ones go last. */
export function previewWarnings(preview: ChangePreview, accessTokens: readonly AccessToken[] = []): ChangeWarning[] {
  return [
    ...ownerWarnings(preview),
    ...machineWarnings(preview),
    ...preview.strandedTokens.map((token) => strandedTokenWarning(token, preview)),
    ...preview.endingTokens.map((token) => endingTokenWarning(token, preview)),
    ...pinWarnings(preview),
    ...versionWarnings(preview),
    ...policyWarnings(preview),
    ...accessTokenWarnings(accessTokens),
    ...runWarnings(preview),
    ...syncWarnings(preview),
  ];
}

function accessTokenWarnings(tokens: readonly AccessToken[]): ChangeWarning[] {
  return tokens.map(({ name, role }) => ({
    about: "access-tokens",
    says: `the access token ${name} works only on this server, and ends with it`,
    next: `if it is still needed, run this on a bolt that stays: vigocli auth token create ${name} --role ${role}`,
    names: [name],
  }));
}

/** No warning without names. `says` gets the first of them as text. */
function naming(
  about: ChangeWarning["about"],
  names: readonly string[],
  says: (named: string) => string,
  next: string,
): ChangeWarning[] {
  if (names.length === 0) return [];
  const named = namesText(names.slice(0, namesMax.said), names.length);
  return [{ about, says: says(named), next, names: names.slice(0, namesMax.listed) }];
}

function ownerWarnings(preview: ChangePreview): ChangeWarning[] {
  const { change, boltName, unowned } = preview;
  if (takesBoltOut(change) && !endsMembership(change)) return standInWarnings(preview);
  const { machines, groups, patterns } = unowned;
  const nobody = `${conditionOf(preview)}no bolt owns`;
  const remedy = ownerRemedy(preview);
  const ofMachines = `the names of ${countText(machines.length, "enrolled machine")}`;
  return [
    ...naming(
      "owners",
      patterns,
      (named) => `${nobody} these hostnames of ${boltName}, so no new machine can enroll with them: ${named}`,
      remedy,
    ),
    ...naming(
      "owners",
      groups,
      (named) =>
        `${nobody} the names of ${countText(groups.length, "group")}, which then cannot grow or replace a machine: ${named}`,
      remedy,
    ),
    ...naming(
      "owners",
      machines,
      (named) => `${nobody} ${ofMachines}, so no new machine can enroll with such a name: ${named}`,
      remedy,
    ),
  ];
}

/** A drain or a takeover costs names only if no bolt can stand in. */
function standInWarnings({
  change,
  boltName,
  unowned: { patterns, groups, machines },
}: ChangePreview): ChangeWarning[] {
  const away = `while ${boltName} is ${change === "drain" ? "drained" : "dead"}`;
  const says = (named: string): string =>
    `${away}, no bolt stands in for these hostnames, so new machines wait: ${named}`;
  const next =
    "a stand-in is an active bolt that policy.accept of the absent bolt allows, and neither of them may run " +
    `${lastRelease}. Without one, enroll such machines after \`${activateCommand(boltName)}\``;
  return naming("owners", [...patterns, ...groups, ...machines], says, next);
}

function syncWarnings({ boltName, waitingPrimaries }: ChangePreview): ChangeWarning[] {
  return waitingPrimaries.map(({ name, isSure }) => ({
    about: "sync",
    says:
      `${boltName} is the standby of ${name}${isSure ? ", which has" : ". If that has"} peers.sync: one${isSure ? ". So" : ","} ` +
      `the writes of ${name} wait while ${boltName} is off, and commands and checks miss ${boltName}`,
    next: `for as long as ${boltName} is off, set peers.sync to none in server.yaml of ${name}, and reload vigosrv there`,
    names: [name],
  }));
}

/** A server that enters a spanner does not know the patterns of the others. */
function conditionOf({ change, boltName, isEntering }: ChangePreview): string {
  if (change === "none") return "";
  if (takesBoltOut(change)) return `without ${boltName}, `;
  return isEntering && change !== "init" ? "unless another bolt claims them, " : "with these patterns, ";
}

function ownerRemedy({ change, boltName }: ChangePreview): string {
  const claim = "`vigocli spanner prepare` with --patterns that also match them, or with --take-rest, and reload it";
  return endsMembership(change)
    ? `once ${boltName} is drained or gone, go to a bolt that stays, run ${claim}`
    : `on the bolt that is to have these names, run ${claim}`;
}

function machineWarnings({ change, boltName, strandedMachines: names }: ChangePreview): ChangeWarning[] {
  const remaining = change === "none" ? "bolt that is in service" : `bolt that remains without ${boltName}`;
  const says = (named: string): string =>
    `${countText(names.length, "machine")} last checked in too early to know any ${remaining}: ${named}`;
  const again = "run `vigo enroll --again` on each, with a new token";
  const own = change === "none" ? "their former bolt" : boltName;
  const isOff = change === "takeover" || change === "remove";
  const next = isOff
    ? `unless ${own} comes back, ${again}`
    : `let them check in while ${own} still runs as a member. Otherwise ${again}`;
  return naming("machine-addresses", names, says, next);
}

function strandedTokenWarning(token: PreviewedToken, { change }: ChangePreview): ChangeWarning {
  const { boltNames } = token;
  const off = boltNames.length === 1 ? "that bolt is off" : "those bolts are off";
  const says = `${tokenText(token)} names only ${boltNames.join(", ")}, so no machine can enroll with it while ${off}`;
  const where = change === "none" ? "" : "on a bolt that stays, ";
  return { about: "token-addresses", says, next: tokenRemedy(token, where), names: [token.id] };
}

function endingTokenWarning(token: PreviewedToken, { change, boltName, isEntering }: ChangePreview): ChangeWarning {
  const ends = `ends when ${isEntering ? "this server enters a spanner or a pair" : goingText(change, boltName)}`;
  const where = isEntering ? "once all servers have joined, come back to this one, " : "on a bolt that stays, ";
  return {
    about: "enrollment-tokens",
    says: `${tokenText(token)} ${ends}`,
    next: tokenRemedy(token, where),
    names: [token.id],
  };
}

function goingText(change: ChangePreview["change"], boltName: string): string {
  return `${boltName} ${change === "remove" ? "is removed" : "leaves"}`;
}

function tokenText({ id, pattern }: PreviewedToken): string {
  return `the enrollment token ${shortId(id)} for ${isEphemeralPattern(pattern) ? `the group ${withoutTag(pattern)}` : pattern}`;
}

/** The new token lets in only as many machines as the old one has left at any bolt. Those of a group make room for others. */
function tokenRemedy({ id, pattern, count, left, newer }: PreviewedToken, where: string): string {
  if (newer !== null)
    return `see that your launch templates and scripts have the newer token ${shortId(newer.id)} of ${newer.boltName}`;
  const isWhole = isEphemeralPattern(pattern) || left === count;
  const command = `${renewalCommand(id)}${isWhole ? "" : ` --count ${left}`}`;
  return `${where}run \`${command}\`, and put the new token into your launch templates and scripts`;
}

function runWarnings({ change, boltName, endingRuns: names }: ChangePreview): ChangeWarning[] {
  const says = (named: string): string =>
    `the runs of ${countText(names.length, "machine")} are kept only on ${boltName}, and end when ${goingText(change, boltName)}: ${named}`;
  const drain = `\`vigocli spanner bolt drain ${boltName} --wait\``;
  const next = `while ${boltName} runs beside another bolt, first run ${drain}, which moves the runs with their machines`;
  return naming("runs", names, says, next);
}

function pinWarnings({ change, boltName, pins }: ChangePreview): ChangeWarning[] {
  const ends = change === "join" ? "with the join" : `when ${goingText(change, boltName)}`;
  const says = (named: string): string => `the pins of these hostnames end ${ends}: ${named}`;
  const again = "vigocli spanner pin HOSTNAME --to BOLT";
  const next =
    change === "join" ? `after the join, run ${again}` : `for each, run \`${again}\` or vigocli spanner unpin HOSTNAME`;
  return naming("pins", pins, says, next);
}

function versionWarnings({ change, versions }: ChangePreview): ChangeWarning[] {
  const why = change === "join" ? "end with the join" : "are kept only on this server, and end with it";
  const says = (named: string): string =>
    `these versions of the policy ${why}, so nobody can roll back to them: ${named}`;
  const next = "to save one, first run vigocli config pull VERSION --stacks FOLDER";
  return naming("versions", versions.toReversed().map(String), says, next);
}

function policyWarnings({ switching }: ChangePreview): ChangeWarning[] {
  if (switching === 0) return [];
  const says = `with the join, ${countText(switching, "machine")} will get the spanner's policy at once, without waves`;
  const next =
    "to keep them at their version, run `vigocli config freeze --reason joining` here before you join. " +
    "End that with vigocli config unfreeze when the spanner's policy suits them";
  return [{ about: "policy", says, next, names: [] }];
}
