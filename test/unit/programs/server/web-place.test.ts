/** Where a server shows its pages, and under which name browsers find them. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseListen, type ListenAddress } from "../../../../src/adapters/config/listen.ts";
import type { Log } from "../../../../src/adapters/os/log.ts";
import { readWebFiles } from "../../../../src/programs/admin-api/web-files.ts";
import { webUrlOf } from "../../../../src/programs/server/bolt-config.ts";
import { webPlaceOf } from "../../../../src/programs/server/web-place.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { own, serveWeb, token } from "../../../support/web-server.ts";

function listen(text: string): ListenAddress {
  const parsed = parseListen(text);
  return typeof parsed === "string" ? expect.fail(parsed) : parsed;
}

test("a server without the files of its pages serves, and says why it shows none", async () => {
  const errors: unknown[][] = [];
  const log = { error: (...said: unknown[]) => void errors.push(said) } as unknown as Log;
  const readNothing = (): ReturnType<typeof readWebFiles> => readWebFiles(join(tempFolder(), "web"));
  expect(webPlaceOf({ webListen: "off" }, log, readNothing)).toMatchObject({ at: "off", why: { code: "PAGES_OFF" } });
  expect(errors).toEqual([]);
  const place = webPlaceOf({ webListen: null }, log, readNothing);
  expect(errors).toMatchObject([[expect.any(String), { code: "PAGES_MISSING", err: { code: "ENOENT" } }]]);
  const { ask, openPages } = await serveWeb(undefined, { web: { place } });
  const authorization = `Bearer ${token}`;
  expect((await ask("GET", "/api/v1/spanner/status", { authorization })).status).toBe(200);
  for (const said of [await ask("GET", "/"), await ask("POST", "/api/v1/web/links", { ...own, authorization }, {})])
    expect(said.body).toMatch(/"PAGES_MISSING".*restart the server/u);
  expect(await openPages()).toBe(0);
});

test("a link names the address where browsers find the pages, also one that only this machine reaches", () => {
  const ports = { api: 8_443, web: 443 };
  const url = (api: string, web: string | null, hostname = "east.example.com"): string =>
    webUrlOf({ advertise: {}, hostname, apiListen: listen(api), webListen: web === null ? null : listen(web) }, ports);
  expect(url(":8443", null)).toBe("https://east.example.com:8443");
  expect(url("127.0.0.1:8443", null)).toBe("https://localhost:8443");
  expect(url("127.0.0.1:8443", null, "127.0.0.1")).toBe("https://127.0.0.1:8443");
  expect(url("127.0.0.1:8443", ":443")).toBe("https://east.example.com:443");
  expect(url(":8443", "[::1]:443")).toBe("https://[::1]:443");
  expect(url(":8443", "127.0.0.2:443")).toBe("https://127.0.0.2:443");
  expect(url(":8443", ":443", "fd00::1")).toBe("https://[fd00::1]:443");
});
