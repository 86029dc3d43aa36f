/** The checks for what a restore or a split can leave behind: lost changes, and two keys under one hostname. */
import { keptNotice } from "../../core/protocol/restore.ts";
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import { namesText } from "../wording/amount-text.ts";
import type { SpannerInputs } from "./spanner-checks.ts";

const boltsNamed = 3;

export function removalFindings(status: StatusJson, { awaited }: Pick<SpannerInputs, "awaited">): Finding[] {
  const { restored, isCatchingUp, removalsUnchecked, sharedHostnames, bolts } = status;
  return [
    ...(restored === undefined ? [] : [restoreFinding(restored)]),
    ...(isCatchingUp ? [catchingUp(bolts, awaited)] : removalsUnchecked === true ? [unchecked(bolts)] : []),
    ...(sharedHostnames ? [shared(sharedHostnames)] : []),
  ];
}

function restoreFinding({ notice, state }: NonNullable<StatusJson["restored"]>): Finding {
  const warning = { check: "restore", result: "warning" } as const;
  const restored = `this server was restored ${notice}`;
  if (state === "behind") {
    const says = `${restored}, and has not caught up with the other bolts; until then it holds every rollout`;
    const next = "start another bolt, or repair the link. To go on without them, run vigocli database accept-loss";
    return { ...warning, title: "The restored server has not caught up", says, next };
  }
  const [lost, repeated] = notice.endsWith(keptNotice)
    ? ["the other changes since the backup", "any freeze or hold that is missing"]
    : [
        "the later changes, so removed machines and revoked tokens are valid again",
        "the removals, revocations and freezes made since the backup",
      ];
  const says = `${restored}, and no other server has ${lost}`;
  const next =
    `repeat ${repeated}. Then bring stacks/ up to date and run ` +
    "vigocli config publish, or, if there is nothing to publish, run vigocli database accept-loss";
  return { ...warning, title: "Changes since the backup are lost", says, next };
}

/** Every start has this wait, so it is no problem while a peer has not had the time to connect. */
function catchingUp(bolts: StatusJson["bolts"], awaited: ReadonlySet<string> | undefined): Finding {
  const says =
    "this server does not serve its machines yet: after a start it waits to hear from the other bolts " +
    "what it has missed. Meanwhile the machines keep their policy";
  const result = bolts.some(({ id }) => awaited?.has(id)) ? "ok" : "warning";
  return { check: "removals", result, title: "This server waits for the others", says, next: compareAdvice(bolts) };
}

function unchecked(bolts: StatusJson["bolts"]): Finding {
  const says =
    "no other bolt has confirmed since this server started that its log of removals is up to date, " +
    "so it may accept removed machines and revoked tokens";
  return { check: "removals", result: "warning", title: "Removals may be missing", says, next: compareAdvice(bolts) };
}

/** A peer that has restarted too cannot vouch for the log, so the advice names the members that are still missing. */
function compareAdvice(bolts: StatusJson["bolts"]): string {
  const missing = bolts.flatMap(({ name, linkUp, isOutOfService, marks }) =>
    linkUp === false && !isOutOfService && !marks.includes("orphaned") ? name : [],
  );
  if (missing.length === 0) return "wait until this server has compared its log with those of the other bolts";
  return (
    `start ${namesText(missing.slice(0, boltsNamed), missing.length)}, or repair the link. ` +
    `If a bolt stays down, run vigocli spanner bolt drain ${missing.length === 1 ? missing[0] : "BOLT"} --dead`
  );
}

function shared(hostnames: readonly string[]): Finding {
  const says = `two keys are served under each of these hostnames: ${hostnames.join(", ")}`;
  const next =
    `to see both keys, run vigocli envoys list --hostname ${hostnames[0] ?? "HOST"} -o wide. ` +
    "Remove the wrong one with vigocli envoys remove KEY";
  return { check: "hostnames", result: "warning", title: "Two machines have one hostname", says, next };
}
