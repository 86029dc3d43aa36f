/** Which access tokens of a backup a restore keeps, and which it suspends. */
import { expect, test } from "vitest";
import { restoredTokens } from "../../../../../src/programs/admin-api/access/restored-tokens.ts";
import type { StoredToken } from "../../../../../src/programs/admin-api/access/token-file.ts";

const rest = { role: "owner", createdBy: "admin", expiresMs: null, previous: null, lastUse: null } as const;
const active: StoredToken = { ...rest, name: "ci", hash: "a", createdMs: 5, revokedMs: null };
const revoked = { ...active, revokedMs: 7 };
const rotated = { ...active, hash: "b", createdMs: 7 };
const successor: StoredToken = { ...rotated, role: "viewer" };
const former = { ...active, hash: "c", createdMs: 1 };
const suspended = { ...active, revokedMs: 9, isSuspended: true };

test.each<[string, StoredToken, StoredToken[], boolean, StoredToken]>([
  ["stays if later data have it", active, [active], true, active],
  ["stays rotated", active, [rotated], true, rotated],
  ["gives way to a later one of its name", active, [successor], true, successor],
  ["stays suspended by an earlier restore that knew nothing", active, [suspended], false, suspended],
  ["stays revoked, also by data that are not whole", active, [revoked], false, revoked],
  ["stays revoked if only the backup knows that", revoked, [active], true, revoked],
  ["stays suspended by an earlier restore", active, [suspended], true, suspended],
  ["stays confirmed", suspended, [active], true, active],
  ["is suspended if later data do not know it", active, [], true, suspended],
  ["is suspended if the data have only a former text", active, [former], true, suspended],
  ["is suspended if the data are older than the backup", active, [active], false, suspended],
])("BK-106 a token %s", (_, backup, replaced, isLater, expected) => {
  expect(restoredTokens([backup], replaced, isLater, 9)).toEqual([expected]);
});
