/** The stored form of a removal that a bolt knows only by its grounds. */
import { expect, test } from "vitest";
import { toHex } from "../../../../../../src/core/kernel/hex.ts";
import { DamagedSetting } from "../../../../../../src/core/kernel/stored-settings.ts";
import { savedRemoval } from "../../../../../../src/core/rooms/spanner/gossip/own-removal.ts";
import { RosterScript } from "../../../../../support/roster-builder.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

const read = (text: string): unknown => savedRemoval(new Map([["shown-removal", text]]));

test("GS-104 the setting has the peer, the removal and its grounds, and is empty once they are forgotten", () => {
  const script = new RosterScript();
  script.found("a");
  script.join("a", "c");
  const leave = script.leave("a", "e");
  const row = script.remove("e", "c");
  const by = keyOf("b");
  const text = `${by} ${toHex(row.bytes)} ${toHex(leave.bytes)}`;
  expect([read(text), read("")]).toEqual([{ by, row: row.message, grounds: [leave.message] }, undefined]);
  for (const damaged of [by, text.slice(0, -1), text.slice(0, -2)]) expect(() => read(damaged)).toThrow(DamagedSetting);
});
