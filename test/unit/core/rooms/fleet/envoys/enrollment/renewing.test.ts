/** Renewing enrollment tokens, wherever they were made and whatever has become of them. */
import { expect, test } from "vitest";
import { enrollmentTokenId, type SignedEnrollmentToken } from "../../../../../../../src/core/fleet-model/statement.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { withoutTag } from "../../../../../../../src/core/pattern/ephemeral.ts";
import type { AdminAnswer } from "../../../../../../../src/core/protocol/admin.ts";
import type { RenewToken } from "../../../../../../../src/core/protocol/enrollment-tokens.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { codeOf } from "../../../../../../support/harness-membership.ts";
import { Harness } from "../../../../../../support/harness.ts";

const dayMs = 86_400_000;

function tokenIn(answer: AdminAnswer): SignedEnrollmentToken {
  return required(answer.type === "token-created" ? answer.token : null, JSON.stringify(answer));
}

function make(bolt: HarnessBolt, pattern: string): string {
  const request = { type: "token-create", pattern, count: 7, ttlMs: 30 * dayMs, dryRun: false } as const;
  return enrollmentTokenId(tokenIn(bolt.execute(request)));
}

function renew(bolt: HarnessBolt, token: string, more: Partial<RenewToken> = {}): AdminAnswer {
  return bolt.execute({ type: "token-renew", token, count: null, ttlMs: null, dryRun: false, ...more });
}

function termsIn(answer: AdminAnswer, { wallMs }: Harness): string {
  const { pattern, count, expiresMs } = tokenIn(answer).message;
  return `${withoutTag(pattern)} ${count} ${Math.round((expiresMs - wallMs) / dayMs)}d`;
}

test("every token that founding has ended can be renewed, also after other tokens were made and revoked, and a restart", () => {
  const harness = new Harness();
  const east = harness.bolt("east", { mode: "standalone", multicast: false });
  harness.settle();
  const db = make(east, "db*");
  const group = make(east, "{id}.web.example.com");
  east.config = { ...east.config, mode: "spanner" };
  east.restart();
  const founded = east.execute({ type: "init", dryRun: false });
  const first = renew(east, db);
  expect(termsIn(first, harness)).toBe("db* 7 30d");
  expect(founded).toMatchObject({ genesis: tokenIn(first).message.genesis });
  east.execute({ type: "token-revoke", token: make(east, "other"), terms: null, dryRun: false });
  east.restart();
  expect(termsIn(renew(east, group.slice(0, 10).toUpperCase()), harness)).toBe("{id}.web.example.com 7 30d");
});

test("the token of another bolt is renewed here, on its terms or on those that are given", () => {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.link();
  const old = make(west, "db*");
  expect(renew(east, old, { dryRun: true })).toMatchObject({ token: null, terms: { pattern: "db*", count: 7 } });
  expect(tokenIn(renew(east, old)).message.issuer).toBe(east.id);
  expect(termsIn(renew(east, old, { count: 2, ttlMs: dayMs }), harness)).toBe("db* 2 1d");
  expect(codeOf(renew(east, ""))).toBe("VOUCHER_AMBIGUOUS");
  expect(codeOf(renew(east, "no-such"))).toBe("VOUCHER_UNKNOWN");
});
