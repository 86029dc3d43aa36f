/** What a license is worth here and now, and which of several is in force. */
import { expect, test } from "vitest";
import { toHex } from "../../../../../../src/core/kernel/hex.ts";
import {
  authorityText,
  parseAuthority,
  parseAuthoritySecret,
} from "../../../../../../src/core/rooms/fleet/license/authority.ts";
import {
  freeNodes,
  checkLicense,
  licenseInForce,
  type LicenseContext,
  type LicenseVerdict,
} from "../../../../../../src/core/rooms/fleet/license/license-checks.ts";
import type { LicenseTerms } from "../../../../../../src/core/rooms/fleet/license/terms.ts";
import { machineFingerprint } from "../../../../../../src/core/rooms/fleet/license/machine.ts";
import {
  authorityKey,
  contextOf,
  dayMs,
  goodTerms,
  licenseSignatures,
  machineParts,
  noonMs,
  signedLicense,
  strangerKey,
  thisMachine,
} from "../../../../../support/licenses.ts";

function judged(terms: Partial<LicenseTerms> = {}, harness: Partial<LicenseContext> = {}): LicenseVerdict {
  return checkLicense(signedLicense(terms), contextOf(harness));
}

const failedChecks = ({ checks }: LicenseVerdict): string[] =>
  checks.filter(({ passed }) => !passed).map(({ check }) => check);

test("LI-6 a commercial license of the installed authority for this machine starts spanner mode", () => {
  const verdict = judged();
  expect(failedChecks(verdict)).toEqual([]);
  expect(verdict).toMatchObject({ isGenuine: true, isOurs: true, isCurrent: true, canStart: true });
  expect(licenseInForce([verdict], "spanner")).toMatchObject({
    ok: true,
    value: { tier: "commercial", nodes: 5_000, isCurrent: true, isMachineBound: true, expiresMs: goodTerms.expiresMs },
  });
});

test("LI-4 T56 a license signed by another key is not genuine, whatever authority it names", () => {
  const foreign = checkLicense(signedLicense({}, strangerKey), contextOf());
  expect(foreign).toMatchObject({ isGenuine: false, canStart: false });
  expect(failedChecks(foreign)).toEqual(["authority", "signature"]);
  const own = signedLicense();
  const forged = checkLicense({ ...signedLicense({}, strangerKey), authority: own.authority }, contextOf());
  expect(failedChecks(forged)).toEqual(["signature"]);
  expect(failedChecks(checkLicense(own, contextOf({ authority: null })))).toEqual(["authority", "signature"]);
});

test("LI-4 T10 an authority is a key that signatures may be believed under, in its file's form", () => {
  const accepts = (key: Uint8Array): boolean => licenseSignatures.acceptsKey(key);
  const text = authorityText(authorityKey.publicKey);
  expect(parseAuthority(text, accepts)).toEqual({ ok: true, value: toHex(authorityKey.publicKey) });
  const smallOrder = authorityText(Uint8Array.of(1, ...new Uint8Array(31)));
  for (const bad of ["", "x", smallOrder, text.replace("1 ", "2 "), text + smallOrder]) {
    expect(parseAuthority(bad, accepts)).toMatchObject({ refusal: { code: "AUTHORITY_CORRUPT" } });
  }
  expect(parseAuthoritySecret(text)).toMatchObject({ refusal: { code: "AUTHORITY_CORRUPT" } });
});

test.each([
  ["machineId", "the machine id differs"],
  ["mac", "the network interface differs"],
  ["caSpki", "the TLS CA differs"],
])("LI-5 T56 another %s is another machine, and is named", (part, sentence) => {
  const verdict = judged({}, { machines: [machineFingerprint({ ...machineParts, [part]: "other" })] });
  expect(verdict).toMatchObject({ isGenuine: true, isOurs: false, canStart: false });
  expect(verdict.checks.find(({ check }) => check === "machine")?.says).toContain(sentence);
});

test("LI-5 all parts that differ are named, and an incomplete fingerprint matches nothing", () => {
  const machine = machineFingerprint({ ...machineParts, machineId: "other", caSpki: "other" });
  expect(judged({}, { machines: [machine] }).checks[2]?.says).toContain("the machine id and the TLS CA differ.");
  expect(judged({}, { machines: [] })).toMatchObject({ isOurs: false });
  expect(judged({ machine: null }, { machines: [], mode: "standalone" })).toMatchObject({ isOurs: true });
});

test("a license that lacks only an interface or the machine id is awaited, others are not", () => {
  const without = (part: string): LicenseContext["machines"] => [
    machineFingerprint({ ...machineParts, [part]: "other" }),
  ];
  expect(judged({}, { machines: without("mac") })).toMatchObject({ canStart: false, isAwaited: true });
  expect(judged({}, { machines: [] })).toMatchObject({ canStart: false, isAwaited: true });
  expect(judged({}, { machines: [...without("mac"), thisMachine] })).toMatchObject({
    canStart: true,
    isAwaited: false,
  });
  const final = [
    judged({}, { machines: without("caSpki") }),
    judged({}, { machines: without("machineId") }),
    judged({ tier: "free" }, { machines: without("mac") }),
    judged({ machine: null }, { machines: without("mac") }),
    checkLicense(signedLicense({}, strangerKey), contextOf({ machines: without("mac") })),
  ];
  expect(final.map(({ isAwaited }) => isAwaited)).toEqual(final.map(() => false));
});

test("LI-6 T56 the refusal to start names every check that failed", () => {
  const machine = machineFingerprint({ ...machineParts, mac: "other" });
  const outcome = licenseInForce([judged({ tier: "free" }, { machines: [machine] })], "spanner");
  expect(outcome).toMatchObject({ ok: false, refusal: { code: "LICENSE_REFUSED", value: "lic-1" } });
  const message = outcome.ok ? "" : outcome.refusal.message;
  expect(message).toContain("license lic-1 is not valid here (machine, tier):");
  expect(message).toContain("the network interface differs");
  expect(message).toContain("spanner mode requires commercial");
  expect(licenseInForce([], "spanner")).toMatchObject({
    refusal: { code: "LICENSE_REFUSED", message: expect.stringContaining("none is installed") as string },
  });
});

test.each([
  ["free", { tier: "free" }],
  ["community", { tier: "community" }],
  ["unlimited", { tier: "unlimited" }],
  ["unbound", { machine: null }],
] as const)("LI-6 a license that is %s serves standalone but not spanner mode", (_what, terms) => {
  expect(licenseInForce([judged(terms)], "spanner").ok).toBe(false);
  const standalone = licenseInForce([judged(terms, { mode: "standalone" })], "standalone");
  expect(standalone).toMatchObject({ ok: true, value: { nodes: 5_000 } });
});

test("LI-7 T56 an expired license starts, and is not current, from its very end on", () => {
  expect(judged({}, { nowMs: goodTerms.expiresMs - 1 })).toMatchObject({ isCurrent: true, canStart: true });
  const expired = judged({}, { nowMs: goodTerms.expiresMs });
  expect(expired).toMatchObject({ isCurrent: false, canStart: true });
  expect(licenseInForce([expired], "spanner")).toMatchObject({ ok: true, value: { isCurrent: false, nodes: 5_000 } });
  const standalone = judged({}, { nowMs: goodTerms.expiresMs, mode: "standalone" });
  expect(licenseInForce([standalone], "standalone")).toMatchObject({ value: { isCurrent: false } });
});

test("LI-7 T56 a license from the future starts, and says to check the clock", () => {
  expect(judged({}, { nowMs: noonMs - dayMs })).toMatchObject({ isCurrent: true });
  const early = judged({}, { nowMs: noonMs - dayMs - 1 });
  expect(early).toMatchObject({ isCurrent: false, canStart: true });
  expect(early.checks.find(({ check }) => check === "time")?.says).toContain("check the clock");
});

test("the best license counts: current, then more nodes, then a later end, then its id", () => {
  const nowMs = noonMs + 10 * dayMs;
  const expired = judged({ id: "expired", nodes: 9_000, expiresMs: noonMs + dayMs }, { nowMs });
  const small = judged({ id: "small", nodes: 200 }, { nowMs });
  const short = judged({ id: "short", nodes: 500, expiresMs: noonMs + 20 * dayMs }, { nowMs });
  const long = judged({ id: "long", nodes: 500 }, { nowMs });
  const twin = judged({ id: "aaa", nodes: 500 }, { nowMs });
  const chosen = (...verdicts: LicenseVerdict[]): string | undefined => {
    const both = [verdicts, verdicts.toReversed()].map((list) => licenseInForce(list, "spanner"));
    expect(both[0]).toEqual(both[1]);
    return both[0]?.ok === true ? both[0].value.license?.id : "refused";
  };
  expect(chosen(expired, small)).toBe("small");
  expect(chosen(small, short)).toBe("short");
  expect(chosen(small, short, long)).toBe("long");
  expect(chosen(small, short, long, twin)).toBe("aaa");
  expect(chosen(expired)).toBe("expired");
  expect(chosen(checkLicense(signedLicense({ nodes: 99_999 }, strangerKey), contextOf({ nowMs })), small)).toBe(
    "small",
  );
});

test("standalone without a better license has the built-in free tier", () => {
  const builtIn = { ok: true, value: { license: null, tier: "free", nodes: 100, expiresMs: null, isCurrent: true } };
  expect(licenseInForce([], "standalone")).toMatchObject(builtIn);
  expect(licenseInForce([judged({ nodes: freeNodes }, { mode: "standalone" })], "standalone")).toMatchObject(builtIn);
  const forged = checkLicense(signedLicense({}, strangerKey), contextOf({ mode: "standalone" }));
  expect(licenseInForce([forged], "standalone")).toMatchObject(builtIn);
  const more = judged({ nodes: freeNodes + 1 }, { mode: "standalone" });
  expect(licenseInForce([more], "standalone")).toMatchObject({ value: { nodes: 101 } });
});

test("a license that adds nothing to the free tier does not come into force by expiring", () => {
  const expired = judged({ nodes: freeNodes }, { mode: "standalone", nowMs: goodTerms.expiresMs });
  expect(licenseInForce([expired], "standalone")).toMatchObject({ value: { license: null, isCurrent: true } });
});
