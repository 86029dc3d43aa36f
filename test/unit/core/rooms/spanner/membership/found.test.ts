/** Founding a spanner. */
import { inspect } from "node:util";
import { expect, test } from "vitest";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { Hostname } from "../../../../../../src/core/pattern/hostname.ts";
import { isStandalone } from "../../../../../../src/core/roster/view.ts";
import { signProfile } from "../../../../../../src/core/wire/rows.ts";
import { Harness } from "../../../../../support/harness.ts";
import { codeOf, found, invite, joinRequest } from "../../../../../support/harness-membership.ts";
import { keyOf, signerOf } from "../../../../../support/toy-signatures.ts";

const init = { type: "init", dryRun: false } as const;

test("init writes one GENESIS row and hands the recovery secret out once", () => {
  const east = new Harness().bolt("east");
  const recoverySeed = { label: "recovery-key" };
  expect(east.execute(init)).toMatchObject({ type: "founded", recoveryKey: keyOf("recovery"), recoverySeed });
  const view = east.roster.view();
  expect(view.recoveryKey).toBe(keyOf("recovery"));
  expect(view.members.map((member) => member.id)).toEqual([east.id]);
  expect(east.rows()).toHaveLength(1);
  expect(inspect(east.machine.image(), { depth: null })).not.toContain("recovery-key");
});

test("who belongs to a spanner founds none: ALREADY_MEMBER", () => {
  expect(codeOf(found(new Harness(), "east").execute(init))).toBe("ALREADY_MEMBER");
});

test("AD-1 a dry run of init changes nothing", () => {
  const east = new Harness().bolt("east");
  expect(east.execute({ type: "init", dryRun: true })).toMatchObject({ type: "founded", dryRun: true, genesis: null });
  expect(east.rows()).toHaveLength(0);
  expect(east.phase).toBe("unadmitted");
});

test("founding shows while it lasts, and nothing else may begin meanwhile: CEREMONY_UNDER_WAY", () => {
  const harness = new Harness();
  const west = found(harness, "west");
  const ticket = invite(west);
  const east = harness.bolt("east");
  const first = east.ask(init);
  expect(east.phase).toBe("founding");
  expect(codeOf(east.ask(joinRequest(ticket, west)).answer)).toBe("CEREMONY_UNDER_WAY");
  harness.settle();
  expect(first.answer).toMatchObject({ type: "founded" });
  expect(east.status()).toMatchObject({ phase: "member", phaseWhy: "Founded the spanner." });
});

test("a full disk founds nothing and says so: STORAGE_READONLY", () => {
  const east = new Harness().bolt("east");
  east.breakDisk("full");
  expect(codeOf(east.execute(init))).toBe("STORAGE_READONLY");
  expect(east.phase).toBe("unadmitted");
  expect(east.rows()).toHaveLength(0);
});

test("a failed fsync of the founding leaves it open what happened: STORAGE_UNCERTAIN", () => {
  const east = new Harness().bolt("east");
  east.breakDisk("fsync");
  expect(codeOf(east.execute(init))).toBe("STORAGE_UNCERTAIN");
});

test("a standalone server has no spanner to speak of: NOT_IN_SPANNER_MODE", () => {
  const lone = new Harness().bolt("lone", { mode: "standalone" });
  expect(codeOf(lone.execute(init))).toBe("NOT_IN_SPANNER_MODE");
  expect(lone.execute({ type: "identity" })).toMatchObject({ type: "identity", name: "lone" });
});

test("a standalone server is alone in a roster of its own, found again after a restart", () => {
  const harness = new Harness();
  const lone = harness.bolt("lone", { mode: "standalone" });
  harness.settle();
  expect(isStandalone(lone.roster.view())).toBe(true);
  expect(lone.phase).toBe("standalone");
  expect(lone.machine.image().world.phase).toBe("member");
  expect(lone.roster.routing().route("any.host" as Hostname)?.owner.bolt).toBe(lone.id);
  lone.restart();
  harness.settle();
  expect(lone.rows()).toHaveLength(1);
});

test("GR-3 in spanner mode its roster counts as none, until what it founds takes its place in one write", () => {
  const harness = new Harness();
  const east = harness.bolt("east", { mode: "standalone" });
  harness.settle();
  const before = east.roster.view().genesis;
  east.config = { ...east.config, mode: "spanner" };
  east.restart();
  expect({ phase: east.phase, genesis: east.roster.view().genesis }).toEqual({ phase: "unadmitted", genesis: before });
  east.breakDisk("full");
  expect(codeOf(east.execute(init))).toBe("STORAGE_READONLY");
  east.disk.fault = "none";
  east.restart();
  expect({ phase: east.phase, genesis: east.roster.view().genesis }).toEqual({ phase: "unadmitted", genesis: before });
  expect(codeOf(east.execute(init))).toBe("founded");
  expect(isStandalone(east.roster.view())).toBe(false);
  expect(east.roster.profile(east.id)?.message.genesis).toBe(east.roster.view().genesis);
  east.restart();
  expect(east.phase).toBe("member");
  expect(east.rows()).toHaveLength(1);
});

test("a founder registers its profile, and again when what it says has changed", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const first = { seq: 1, tlsPin: east.config.tlsPin, state: "active", incarnation: east.incarnation };
  expect(east.roster.profile(east.id)?.message).toMatchObject(first);
  east.restart();
  harness.settle();
  expect(east.disk.saved().profiles.map(({ message }) => message)).toMatchObject([first]);
  east.config = { ...east.config, tlsPin: "1".repeat(64) };
  east.restart();
  harness.settle();
  const { incarnation } = east;
  expect(east.roster.profile(east.id)?.message).toMatchObject({ seq: 1, tlsPin: "1".repeat(64), incarnation });
});

test("a profile signed by a later incarnation makes the bolt jump above it first", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const own = required(east.roster.profile(east.id), "a founder has no profile").message;
  const later = { ...own, incarnation: own.incarnation + 9_000, tlsPin: "1".repeat(64) };
  east.receiveRows([], [signProfile(later, signerOf(east.id))]);
  harness.settle();
  const { incarnation } = east;
  expect(incarnation).toBeGreaterThan(later.incarnation);
  expect(east.roster.profile(east.id)?.message).toMatchObject({ tlsPin: own.tlsPin, incarnation });
});
