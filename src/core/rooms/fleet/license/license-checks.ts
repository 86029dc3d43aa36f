/**
 * Checks a license, and selects the license in force. All checks run, whatever their results, so that the operator sees
 * every fault at once. Carries LI-4 to LI-7 (T56).
 *
 *   authority, signature -> genuine        machine id, interface, TLS CA -> ours        issued, expires -> current
 */
import { fromHex } from "../../../kernel/hex.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { compareText } from "../../../kernel/collections.ts";
import { wallText } from "../../../kernel/time.ts";
import type { License, Tier } from "./terms.ts";
import { compareMachines, interfacePartName, machinePartNames, type MachineFingerprint } from "./machine.ts";

/** One check of a license. */
export interface LicenseCheck {
  readonly check: "authority" | "signature" | "machine" | "tier" | "time";
  readonly passed: boolean;
  /** One sentence for the operator, also when the check has passed. */
  readonly says: string;
}

/** The context that a license is checked in. */
export interface LicenseContext {
  /** The installed authority's public key, 64 hex digits; null when none is installed. */
  readonly authority: string | null;
  readonly verify: (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;
  /** The fingerprints of this machine, one for each hardware address; empty while a part of it is missing. */
  readonly machines: readonly MachineFingerprint[];
  /** Wall clock, never below the persisted floor. */
  readonly nowMs: number;
  readonly mode: "standalone" | "spanner";
}

/** A license with the results of its checks. */
export interface LicenseVerdict {
  readonly license: License;
  readonly checks: readonly LicenseCheck[];
  /** Authority and signature are right. */
  readonly isGenuine: boolean;
  /** Bound to this machine, or to none. */
  readonly isOurs: boolean;
  /** Issued and not expired. An expired license still starts a server; it blocks new enrollments. */
  readonly isCurrent: boolean;
  /** Whether a server in the mode of the context may start with it. */
  readonly canStart: boolean;
  /** The server cannot start with it yet, but may once a missing network interface or machine id appears. */
  readonly isAwaited: boolean;
}

/** Number of envoys without a license. */
export const freeNodes = 100;

/** The license or tier that a server runs on. */
export interface LicenseInForce {
  /** null: the built-in free tier. */
  readonly license: License | null;
  readonly tier: Tier;
  readonly nodes: number;
  /** null: never. */
  readonly expiresMs: number | null;
  /** False blocks new enrollments, never check-ins. */
  readonly isCurrent: boolean;
  /** Signed and bound to this machine. */
  readonly isMachineBound: boolean;
}

/** Runs all checks of a license. Never throws. */
export function checkLicense(license: License, context: LicenseContext): LicenseVerdict {
  const checks = [
    authorityCheck(license, context),
    signatureCheck(license, context),
    machineCheck(license, context),
    tierCheck(license, context),
    timeCheck(license, context),
  ];
  const passed = (name: LicenseCheck["check"]): boolean => checks.some((one) => one.check === name && one.passed);
  const isGenuine = passed("authority") && passed("signature");
  const mayRun = isGenuine && passed("tier");
  return {
    license,
    checks,
    isGenuine,
    isOurs: passed("machine"),
    isCurrent: passed("time"),
    canStart: mayRun && passed("machine"),
    isAwaited: mayRun && !passed("machine") && mayFitLater(license, context),
  };
}

/**
 * Selects the license to run on among those that may start this mode: a current one first, then the most nodes, then
 * the latest expiry. A standalone server falls back to the built-in free tier. Spanner mode is refused with
 * `LICENSE_REFUSED`, which names each license and its failed checks.
 */
export function licenseInForce(
  verdicts: readonly LicenseVerdict[],
  mode: LicenseContext["mode"],
): Outcome<LicenseInForce> {
  const usable = verdicts.filter(({ canStart }) => canStart);
  const ranked = usable.toSorted(
    (a, b) =>
      Number(b.isCurrent) - Number(a.isCurrent) ||
      b.license.nodes - a.license.nodes ||
      b.license.expiresMs - a.license.expiresMs ||
      compareText(a.license.id, b.license.id),
  );
  const [best] = ranked;
  if (mode === "standalone" && (best === undefined || isWorseThanFree(best))) return done(builtIn);
  if (best === undefined) return refused(refusalOf(verdicts));
  const { license, isCurrent } = best;
  const { tier, nodes, expiresMs, machine } = license;
  return done({ license, tier, nodes, expiresMs, isCurrent, isMachineBound: machine !== null });
}

const builtIn: LicenseInForce = {
  license: null,
  tier: "free",
  nodes: freeNodes,
  expiresMs: null,
  isCurrent: true,
  isMachineBound: false,
};

/** A license that allows no more envoys than the free tier is never used, so its end blocks nothing. */
function isWorseThanFree({ license }: LicenseVerdict): boolean {
  return license.nodes <= freeNodes;
}

function authorityCheck({ authority }: License, context: LicenseContext): LicenseCheck {
  const check = "authority";
  if (context.authority === null) {
    return {
      check,
      passed: false,
      says: "No authority is installed (license/authority.pub), so no license can be verified.",
    };
  }
  if (authority === context.authority)
    return { check, passed: true, says: "It was issued by the installed authority." };
  const says = `It names the authority ${short(authority)}, but ${short(context.authority)} is installed.`;
  return { check, passed: false, says };
}

/** Only the installed key counts: a license cannot vouch for its own authority. */
function signatureCheck(license: License, { authority, verify }: LicenseContext): LicenseCheck {
  const check = "signature";
  if (authority === null)
    return { check, passed: false, says: "Its signature cannot be checked without an authority." };
  const isValid = verify(fromHex(authority), license.signedBytes, license.signature);
  if (isValid) return { check, passed: true, says: "Its signature is valid." };
  return {
    check,
    passed: false,
    says: "Its signature is wrong: the file was changed, or another authority signed it.",
  };
}

function machineCheck({ machine }: License, context: LicenseContext): LicenseCheck {
  const check = "machine";
  if (machine === null) {
    const passed = context.mode === "standalone";
    return {
      check,
      passed,
      says: `It is bound to no machine${passed ? "." : ", but spanner mode needs that binding."}`,
    };
  }
  if (context.machines.length === 0) {
    const cause = "/etc/machine-id or its TLS CA is missing";
    return {
      check,
      passed: false,
      says: `It cannot be checked while this machine's fingerprint is incomplete: ${cause}.`,
    };
  }
  const differing = differingParts(machine, context.machines);
  if (differing.length === 0) return { check, passed: true, says: "It is bound to this machine." };
  if (differing.every((part) => part === interfacePartName)) {
    const says = "Only the network interface differs: that card is not there yet, is gone, or is in another machine.";
    return { check, passed: false, says };
  }
  const verb = differing.length === 1 ? "differs" : "differ";
  const says = `It is bound to another machine: the ${differing.join(" and the ")} ${verb}.`;
  return { check, passed: false, says };
}

/** The differing parts of the most similar fingerprint. */
function differingParts(machine: MachineFingerprint, machines: readonly MachineFingerprint[]): readonly string[] {
  const differing = machines.map((one) => {
    const agreeing = compareMachines(machine, one);
    return machinePartNames.filter((_, at) => agreeing[at] !== true);
  });
  return differing.reduce((nearest, one) => (one.length < nearest.length ? one : nearest), machinePartNames);
}

/** Whether the machine may still come to match: its fingerprint is incomplete, or only the network card differs. */
function mayFitLater({ machine }: License, { machines }: LicenseContext): boolean {
  if (machine === null) return false;
  return machines.length === 0 || differingParts(machine, machines).every((part) => part === interfacePartName);
}

function tierCheck({ tier }: License, { mode }: LicenseContext): LicenseCheck {
  const passed = mode === "standalone" || tier === "commercial";
  return { check: "tier", passed, says: `Its tier is ${tier}${passed ? "." : "; spanner mode requires commercial."}` };
}

function timeCheck({ issuedMs, expiresMs }: License, { nowMs }: LicenseContext): LicenseCheck {
  const check = "time";
  if (nowMs >= expiresMs) {
    return { check, passed: false, says: `It expired at ${wallText(expiresMs)}; new enrollments are blocked.` };
  }
  // A tolerance of one day, because the clocks may differ.
  if (nowMs + 86_400_000 < issuedMs) {
    const says = `It was issued at ${wallText(issuedMs)}, but here it is ${wallText(nowMs)}: check the clock.`;
    return { check, passed: false, says };
  }
  return { check, passed: true, says: `It is valid until ${wallText(expiresMs)}.` };
}

function refusalOf(verdicts: readonly LicenseVerdict[]): Refusal {
  const code = "LICENSE_REFUSED";
  const key =
    verdicts.length === 0
      ? "get authority.key from whoever runs the spanner, " +
        "or for a new spanner run `vigolicense keygen --out authority.key`"
      : "fetch the authority.key that issued this spanner's licenses";
  const next = `${key}, then run vigocli spanner prepare --spanner-id NAME --authority-key authority.key`;
  const rule = "Spanner mode needs a commercial license bound to this machine";
  if (verdicts.length === 0) return { code, message: `${rule}; none is installed.`, next };
  const told = verdicts.slice(0, 3).map(({ license, checks }) => {
    const failed = checks.filter(({ passed, check }) => !passed && check !== "time");
    const names = failed.map(({ check }) => check).join(", ");
    return `license ${license.id} is not valid here (${names}): ${failed.map(({ says }) => says).join(" ")}`;
  });
  const first = verdicts.some(({ isAwaited }) => isAwaited)
    ? "check the network cards with `ip link`. If the missing card or file will not come back, "
    : "";
  return { code, message: `${rule}; ${told.join(" ")}`, value: verdicts[0]?.license.id ?? "", next: first + next };
}

function short(key: string): string {
  return `${key.slice(0, 12)}...`;
}
