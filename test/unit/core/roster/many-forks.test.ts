/** A log that a thief forked beyond what one message tells. */
import { expect, test } from "vitest";
import { answerReconcile, exchangeLimits, planAfterReconcile } from "../../../../src/core/roster/exchange.ts";
import { Roster } from "../../../../src/core/roster/roster.ts";
import { vectorLimits, vectorOf } from "../../../../src/core/roster/vector.ts";
import { exchange } from "../../../../sim/fuzz/convergence/exchange-runner.ts";
import { RosterScript } from "../../../support/roster-builder.ts";

test("RO-11 T13 logs forked further than one message tells agree after a few exchanges", () => {
  const script = new RosterScript();
  script.found("east");
  script.join("east", "crook");
  const prev = script.lastOf("crook");
  const seen = script.lastOf("east");
  const forks = Array.from({ length: vectorLimits.headsPerAuthor + 60 }, (_, at) =>
    script.claim("crook", [`f${at}-*`], { prev, seen, incarnation: at + 1 }),
  );
  for (const lost of [0, 100, forks.length - 2]) {
    const sides = [Roster.create(), Roster.create()] as const;
    sides.forEach((side, at) => side.merge(script.rows.filter((row) => row !== forks[lost + at])));
    let rounds = 0;
    for (; rounds < 40 && sides[0].digest() !== sides[1].digest(); rounds++) {
      const [asker, answerer] = rounds % 2 === 0 ? sides : [sides[1], sides[0]];
      const vector = vectorOf(asker, null, rounds * 1_000_003);
      const digest = asker.digest();
      const reply = answerReconcile(answerer, { vector, digest }, exchangeLimits.pageBytes);
      asker.merge(reply.rows);
      for (const page of planAfterReconcile(asker, reply, digest).offer) answerer.merge(page.rows);
    }
    expect(rounds).toBeLessThan(40);
  }
});

test("RO-11 branches that both bolts have, and that no vector has room for, do not keep a later row back", () => {
  const script = new RosterScript();
  script.found("east");
  script.join("east", "crook");
  const first = script.lastOf("crook");
  const seen = script.lastOf("east");
  for (let at = 0; at < 4 * vectorLimits.headsPerAuthor; at++) {
    let prev = first;
    for (const step of ["a", "b", "c"])
      prev = script.claim("crook", [`f${at}${step}-*`], { prev, seen, incarnation: at + 1 }).message.id;
  }
  const asker = Roster.create();
  const holder = Roster.create();
  asker.merge(script.rows);
  script.claim("east", ["later"], { seen: script.lastOf("crook") });
  holder.merge(script.rows);
  exchange(asker, holder);
  expect(asker.digest()).toBe(holder.digest());
});
