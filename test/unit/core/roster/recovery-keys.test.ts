/** Which key is the recovery key, in a spanner of a, b and c, whatever the order in which the rows come. */
import { expect, test } from "vitest";
import { Roster } from "../../../../src/core/roster/roster.ts";
import type { ReplaceRecovery, SignedRow } from "../../../../src/core/roster/row.ts";
import { RosterScript } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

const lost = { consent: null };

class Spanner extends RosterScript {
  constructor() {
    super();
    this.found("a");
    for (const name of ["b", "c"]) this.join("a", name);
  }

  replace(by: string, key: string, over: Partial<ReplaceRecovery> = {}): SignedRow["message"] {
    const body = { former: this.recoveryKey, key: keyOf(key), cut: [], consent: new Uint8Array(64) };
    return this.write(by, { kind: "recovery", ...body, ...over }).message;
  }

  /** The recovery key and the members. */
  outcome(): string {
    const stepwise = Roster.create();
    const backwards = Roster.create();
    for (const row of this.rows) {
      stepwise.merge([row]);
      stepwise.view();
    }
    backwards.merge(this.rows.toReversed());
    expect({ digest: backwards.digest(), backwards: backwards.size() }).toEqual({
      digest: stepwise.digest(),
      backwards: this.rows.length,
    });
    const { recoveryKey, members } = stepwise.view();
    const key = ["recovery", "second", "third"].find((name) => keyOf(name) === recoveryKey);
    return `${key}: ${members.map(({ name }) => name).join(" ")}`;
  }
}

test("VI-103 T62 the former key removes nobody, backdated or not, and what it did before stays", () => {
  const spanner = new Spanner();
  const before = spanner.lastOf("a");
  const { id } = spanner.replace("a", "second", { cut: [spanner.recover("c").message.id] });
  spanner.recover("b");
  spanner.recover("a", [spanner.genesis], { prev: spanner.genesis, seen: spanner.genesis });
  expect(spanner.outcome()).toBe("second: a b");
  const removal = spanner.remove("second", "a", [before], { prev: id }).message.id;
  expect(spanner.outcome()).toBe("second: b");
  spanner.replace("b", "third", { former: keyOf("second"), cut: [removal] });
  expect(spanner.outcome()).toBe("third: b");
});

test.each([{}, lost])("VI-24 %#: a younger bolt replaces nothing, not by waiting either", (over) => {
  const spanner = new Spanner();
  spanner.replace("b", "second", over);
  spanner.replace("a", "a", over);
  spanner.leave("a");
  expect(spanner.outcome()).toBe("recovery: b c");
  spanner.replace("b", "third", over);
  expect(spanner.outcome()).toBe("third: b c");
});

test("VI-25 T11 the key of the oldest bolt alone does not get rid of the recovery key", () => {
  const spanner = new Spanner();
  const before = spanner.lastOf("a");
  spanner.replace("a", "second", lost);
  spanner.replace("a", "third", { former: keyOf("second") });
  spanner.recover("c");
  expect(spanner.outcome()).toBe("third: a b c");
  spanner.recover("a", [before]);
  expect(spanner.outcome()).toBe("recovery: b");
});

test("VI-25 T62 the former key and a younger bolt together do not outbid the oldest", () => {
  const spanner = new Spanner();
  spanner.replace("b", "third", { cut: [spanner.recover("a").message.id] });
  spanner.replace("a", "second");
  expect(spanner.outcome()).toBe("second: a b c");
});
