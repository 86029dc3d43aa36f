/** Logins through a reverse proxy with a certificate of its own, and what `doctor` says of the files for sign-in. */
import { writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { once } from "node:events";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { openTls } from "../../../../src/adapters/crypto/tls.ts";
import { run } from "../../../support/cli-world.ts";
import { cliHere } from "../../../support/run-program.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("AM-5 a login trusts the machine's authorities or a large bundle, and a gateway's error means a server is away", async () => {
  const folder = tempFolder();
  const path = (name: string): string => join(folder, name);
  const paths = { certFile: path("cert"), keyFile: path("key"), caFile: path("ca"), caKeyFile: path("ca_key") };
  const {
    certPem: cert,
    keyPem: key,
    caPem,
  } = await openTls(paths, { hostname: "localhost", sans: [], nowMs: Date.now() });
  let status = 200;
  let requests = 0;
  const proxy = createServer({ cert, key }, (_request, response) => {
    requests++;
    response.writeHead(status).end(status === 200 ? '{"answer":"identity","name":"east","key":null}' : "Bad Gateway");
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  onTestFinished(() => void vi.unstubAllEnvs());
  writeFileSync(path("token"), "t0ken");
  writeFileSync(path("bundle"), "# comment\n".repeat(110_000) + caPem);
  const server = `localhost:${(proxy.address() as AddressInfo).port}`;
  const cli = (line: string) =>
    cliHere(`--server ${server} ${line}`.split(" "), "", {
      homeFolder: folder,
      workingFolder: folder,
      environment: {},
    });
  const login = "login --token-file token";
  expect((await cli(login)).err).toMatch(/^BAD_USAGE.*needs --pin or --ca-file/u);
  writeFileSync(path("empty"), "");
  for (const file of ["empty", "key"])
    expect((await cli(`${login} --ca-file ${file}`)).err).toMatch(/^BAD_USAGE.*no certificate/u);
  expect(requests).toBe(0);
  vi.stubEnv("SSL_CERT_FILE", paths.caFile);
  for (const line of [login, "login"]) expect(await cli(line)).toMatchObject({ code: 0 });
  vi.unstubAllEnvs();
  expect(await cli(`${login} --ca-file bundle`)).toMatchObject({ code: 0 });
  for (status of [502, 503, 504]) expect((await cli("spanner status")).err).toMatch(/^UNREACHABLE/u);
});

test.each([
  ["missing or empty", { client_secret_file: "none" }],
  ["mode", { client_secret_file: "open" }],
  ["no certificate", { ca_file: "open" }],
  ["can be used", { client_secret_file: "secret" }],
])("doctor reads the files of sign_in: %s", async (said, files) => {
  const folder = tempFolder();
  const config = join(folder, "server.yaml");
  const people = { issuer: "https://id.example.com", client_id: "vigo", rules: [], ...files };
  writeFileSync(config, JSON.stringify({ server: { data_dir: folder }, sign_in: { people } }));
  writeFileSync(join(folder, "open"), "text", { mode: 0o644 });
  writeFileSync(join(folder, "secret"), "text", { mode: 0o600 });
  const { out } = await run(`--config ${config} doctor --filter check=sign-in`, undefined, {
    dial: async () => ({ failure: "refused" }),
  });
  expect(out).toContain(said);
});
