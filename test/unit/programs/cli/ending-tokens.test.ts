/** What `spanner leave` and `bolt remove` say of the enrollment tokens that end with a bolt. */
import { expect, test } from "vitest";
import type { UsedEnrollmentToken } from "../../../../src/core/protocol/enrollment-tokens.ts";
import { boltReport, east, json, runAt, statusAnswer, west, type Answers } from "../../../support/cli-world.ts";

function token(digit: string, pattern: string, over: Partial<UsedEnrollmentToken> = {}): UsedEnrollmentToken {
  const terms = { count: 50, used: 7, madeMs: 0, expiresMs: 30 * 86_400_000, isRevoked: false };
  return { id: digit.repeat(64), pattern, issuer: west, issuerName: "west-1", ...terms, ...over };
}

const tokens = [
  token("1", "12345678-{id}.web.example.com", { used: 50 }),
  token("2", "db*"),
  token("3", "inherited*", { issuer: east, heir: "west-1" }),
  token("4", "spent*", { used: 50 }),
  token("5", "withdrawn*", { isRevoked: true }),
  token("6", "87654321-{id}.web.example.com", { issuer: east, issuerName: "east-1" }),
];

const answers: Answers = (verb) => {
  if (verb === "status") return statusAnswer({ bolts: [boltReport({ marks: ["this bolt"] })] });
  if (verb === "token-list") return json({ type: "token-list", tokens, more: false, missing: [], copies: [] });
  if (verb === "leave") return json({ type: "left", row: null, dryRun: false });
  return json({ type: "removed", target: west, row: null, by: east, cut: [], notAsked: [], dryRun: true });
};

test.each(["leave", "leave --yes", "leave --dry-run", "bolt remove west-1", "bolt remove west-1 --dry-run"])(
  "spanner %s names each open token with the command that renews it",
  async (line) => {
    const { err } = await runAt(`spanner ${line}`, answers, { canConfirm: true, confirm: async () => false });
    expect(err.match(/^ +(?:\d|vigocli envoys token).*/gmu)).toEqual([
      "  1111111111 for the group {id}.web.example.com, with 50 machines (the newer token 6666666666 of east-1 stays valid)",
      "    vigocli envoys token renew 1111111111",
      "  2222222222 for db*",
      "    vigocli envoys token renew 2222222222 --count 43",
      "  3333333333 for inherited*",
      "    vigocli envoys token renew 3333333333 --count 43",
    ]);
    expect(err.includes("vigocli envoys admit")).toBe(line.includes("remove"));
  },
);
