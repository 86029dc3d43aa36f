/** Agents that present placements they made up. */
import { expect, test } from "vitest";
import { firstPlacement, placementMax } from "../../../../../../../src/core/fleet-model/placement.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { signAssignment, signAdoptionRequest } from "../../../../../../../src/core/wire/statements.ts";
import { checkIn, checkInOf, hostOf, withoutStatements } from "../../../../../../support/harness-agents.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { keyOf, signerOf } from "../../../../../../support/toy-signatures.ts";

test.each(["fence", "generation"] as const)(
  "PL-22 T30 no agent raises its %s until the record above it could not be read again",
  (part) => {
    const bolt = new Harness("north", "west").bolt("north");
    expect(checkIn(bolt, "web")).toMatchObject({ type: "same" });
    const held = { ...firstPlacement(bolt.id), [part]: placementMax - 1 };
    const refused = { refusal: { code: "STATEMENT_INVALID" } };
    expect(checkIn(bolt, "web", { held })).toMatchObject({ type: "refused", ...refused });
    const receipt = required(checkInOf(bolt, "web", { held }).receipt, "it shows no receipt");
    const offer = { type: "offer-envoy", receipt, by: "route", policy: null } as const;
    expect(bolt.askAsPeer({ type: "bolt", bolt: keyOf("west") }, offer)).toMatchObject({ type: "refused", ...refused });
    expect(checkIn(bolt, "web")).toMatchObject({ type: "same" });
  },
);

test("PL-24 T32 a receipt or a request that an agent made up gets nobody in, nor another hostname", () => {
  const bolt = new Harness("north").bolt("north");
  const refused = { type: "refused", refusal: { code: "STATEMENT_INVALID" } };
  expect(checkIn(bolt, "web", { assignment: null })).toMatchObject(refused);
  const { message } = required(checkInOf(bolt, "web").assignment, "it shows no assignment");
  const own = signAssignment({ ...message, issuer: keyOf("web") }, signerOf(keyOf("web")));
  expect(checkIn(bolt, "web", { assignment: own })).toMatchObject(refused);
  const ofAnother = signAssignment({ ...message, hostname: hostOf("db") }, signerOf(bolt.id));
  expect(checkIn(bolt, "web", { assignment: ofAnother })).toMatchObject(refused);
  const adoptionRequest = signAdoptionRequest({ ...message, adopter: bolt.id }, signerOf(keyOf("web")));
  expect(checkIn(bolt, "web", { ...withoutStatements, adoptionRequest })).toMatchObject(refused);
  expect(checkIn(bolt, "web")).toMatchObject({ type: "same" });
});
