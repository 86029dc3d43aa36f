/** The token file, as people and their tools write it. */
import { expect, test } from "vitest";
import { parseTokenFile } from "../../../../src/programs/agent/token-file.ts";

test.each(["vigot1-a_b", "\ufeff vigot1-a_b\r\n\r\n", "# web\n'vigot1-a_b'\n", "token:\n  vigot1-a_b\n"])(
  "%j is a token alone",
  (text) => {
    expect(parseTokenFile(text)).toEqual({ token: "vigot1-a_b", wantsNewKey: false });
  },
);

test.each([
  "token: vigot1-a\nserver: https://east:443 # router\nhostname: web1\nnew_key: true\n",
  'export TOKEN="vigot1-a"\r\nSERVER=https://east:443\r\nHostname = “web1”\r\nNEW_KEY=Yes',
  "  server:\thttps://east:443\n  vigot1-a\n  hostname: 'web1'\n  new-key: True",
])("%j has settings", (text) => {
  expect(parseTokenFile(text)).toEqual({
    token: "vigot1-a",
    server: "https://east:443",
    hostname: "web1",
    wantsNewKey: true,
  });
});

test.each([
  ["author: 1234", "is neither a token nor a known setting"],
  ["--authors 1234", "is neither a token nor a known setting"],
  ["authors:", "gives authors no value"],
  ["AUTHORS=\n", "gives authors no value"],
  ["export AUTHORS=\r\nHOSTNAME=a", "gives authors no value"],
  ["AUTHOR=\n", "is neither a token nor a known setting"],
  ["server: west", "sets server again"],
  ["new_key: please", "needs true or false"],
])("the line %j is not passed over", (line, fault) => {
  expect(() => parseTokenFile(`vigot1-a\nserver: east\n${line}`)).toThrow(`Line 3 of the token file ${fault}.`);
});

test.each(["TOKEN=vigot1-a=\r\nb\n# ====\nHOSTNAME=20a\n", "TOKEN=3Dvigot1-a=\nb\nHOSTNAME=3D20a\n"])(
  "mail has wrapped the token of %j",
  (text) => {
    expect(parseTokenFile(text)).toMatchObject({ token: "vigot1-ab", hostname: "20a" });
  },
);
