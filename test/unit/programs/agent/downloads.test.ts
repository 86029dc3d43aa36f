/** Files that are fetched by URL: redirects, passwords, proxies and servers that misbehave, all on loopback. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { createServer as createPlainServer, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { proxyFor } from "../../../../src/adapters/os/proxy-settings.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { digestOf, fileServer, listening, serving } from "../../../support/file-server.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import type { AwaitedFile } from "../../../../src/core/fleet-model/run.ts";
import { GaveWay } from "../../../../src/programs/agent/resources/commands/program-result.ts";
import { Fetches } from "../../../../src/programs/agent/resources/downloads/fetches.ts";

const sha256 = digestOf("tool");
const basic = (text: string): string => `Basic ${btoa(text)}`;
const told = async (url: string): Promise<string> =>
  (await outcomeIn(tempFolder(), a("file", { url, sha256 })))?.detail ?? "";

function withEnvironment(values: Record<string, string>): void {
  for (const [name, value] of Object.entries(values)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test("a file is fetched once, and not for another mode or by a dry run", async () => {
  const root = tempFolder();
  const { asked, offer } = await fileServer();
  const file = (mode: string) => a("file", { ...offer(Buffer.from("tool")), mode });
  expect(await resultsIn(root, [file("0700")], { dryRun: true })).toEqual(["changed"]);
  expect(asked).toEqual([]);
  for (const [mode, result] of [
    ["0700", "changed"],
    ["0700", "ok"],
    ["0755", "changed"],
  ] as const)
    expect(await resultsIn(root, [file(mode)])).toEqual([result]);
  const other = { ...file("0755"), sha256: digestOf("other") };
  expect(asked.length).toBe(1);
  expect(await resultsIn(root, [other])).toEqual(["failed DOWNLOAD_CHECKSUM"]);
  expect(readFileSync(join(root, "file"), "utf8")).toBe("tool");
  expect(statSync(join(root, "file")).mode & 0o777).toEqual(0o755);
});

test("a password goes to its own origin only, and no report has it", async () => {
  const seen: unknown[] = [];
  const other = await serving(({ headers }, response) => void (seen.push(headers.authorization), response.end("tool")));
  const own = await serving(({ url = "", headers }, response) => {
    seen.push(headers.authorization);
    const location = url.startsWith("/a") ? `http://${own}/b` : url === "/b" ? `http://${other}/` : undefined;
    response.writeHead(location === undefined ? 403 : 302, location === undefined ? {} : { location }).end();
  });
  expect(await told(`http://me:p%2Fw@${own}/a?token=t`)).toBe(`new file, mode 0644; content from http://${own}/a`);
  expect(seen).toEqual([basic("me:p/w"), basic("me:p/w"), undefined]);
  expect(await told(`http://me:word@${own}/c?token=t`)).toMatch(/status 403\. \(http:\/\/[\d.:]+\/c\)$/u);
  expect(await told(`http://me:wo/rd@${own}/`)).toMatch(
    /^DOWNLOAD_FAILED: This is not an http or https URL(?!.*wo\/rd)/u,
  );
});

test("a server that goes round, breaks off, offers too much or never ends changes nothing", async () => {
  const address = await serving(({ url }, response) => {
    if (url === "/ring") response.writeHead(302, { location: "/ring" }).end();
    else if (url === "/local") response.writeHead(302, { location: "file:///tool" }).end();
    else
      response
        .writeHead(200, { "content-length": url === "/huge" ? 2 ** 40 : 9 })
        .write("to", () => url === "/cut" && response.destroy());
  });
  for (const [path, why] of Object.entries({
    ring: "more than 10 times",
    local: "other than an http or https URL",
    cut: "was cut",
    huge: "has more than",
  }))
    expect(await told(`http://${address}/${path}`)).toContain(why);
  const root = tempFolder();
  const slow = a("archive", { url: `http://${address}/slow`, sha256 });
  expect((await outcomeIn(root, { ...slow, timeoutS: 1 }))?.detail).toContain("longer than 1 s");
  expect(await resultsIn(root, [slow], { cancel: AbortSignal.timeout(100) })).toEqual(["skipped"]);
  expect(readdirSync(root)).toEqual([]);
});

test("https is checked against the machine's authorities, also through a proxy", async () => {
  const cwd = tempFolder();
  const words =
    "req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=x -addext subjectAltName=IP:127.0.0.1";
  execFileSync("openssl", words.split(" "), { cwd, stdio: "pipe" });
  const [key, cert] = ["key", "cert"].map((name) => readFileSync(join(cwd, name)));
  const seen: unknown[] = [];
  const proxy = createPlainServer(
    ({ url, headers }, response) => void (seen.push(url, headers["proxy-authorization"]), response.end("tool")),
  );
  const plain = await listening(proxy);
  const secure = await listening(
    createServer({ key, cert }, ({ url }, response) =>
      url === "/down" ? response.writeHead(302, { location: `http://${plain}/` }).end() : response.end("tool"),
    ),
  );
  proxy.on("connect", ({ url, headers }, socket) => {
    seen.push(url);
    if (headers["proxy-authorization"] === undefined) return void socket.end("HTTP/1.1 407 No\r\n\r\n");
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(Number(secure.split(":")[1]), "127.0.0.1"), socket, () => undefined);
  });
  withEnvironment({ no_proxy: "", https_proxy: `me:word@${plain}`, http_proxy: `http://me:word@${plain}` });
  expect(await told(`https://${secure}/`)).toMatch(/^DOWNLOAD_FAILED.*self-signed/u);
  withEnvironment({ SSL_CERT_FILE: join(cwd, "cert") });
  for (const scheme of ["https", "http"]) expect(await told(`${scheme}://${secure}/x`)).toMatch(/^new file/u);
  expect(seen).toEqual([secure, secure, `http://${secure}/x`, basic("me:word")]);
  withEnvironment({ https_proxy: plain });
  expect(await told(`https://${secure}/`)).toContain("answers with status 407");
  withEnvironment({ no_proxy: "127.0.0.0/8" });
  expect(await told(`https://${secure}/`)).toMatch(/^new file/u);
  expect(await told(`https://${secure}/down`)).toContain("redirected to plain http");
});

test("an issuing authority that the machine trusts is enough, for the names that it has signed", async () => {
  const cwd = tempFolder();
  const script = `make() { n=$1; shift; openssl req -x509 -newkey ed25519 -nodes -keyout $n.key -out $n -subj /CN=$n "$@"; }
    make root; for ca in issuer other; do make $ca -CA root -CAkey root.key; done
    make leaf -CA issuer -CAkey issuer.key -addext subjectAltName=IP:127.0.0.1; cat issuer >> leaf`;
  execFileSync("sh", ["-ec", script], { cwd, stdio: "pipe" });
  const [key, cert] = ["leaf.key", "leaf"].map((name) => readFileSync(join(cwd, name)));
  const address = await listening(createServer({ key, cert }, (_, response) => response.end("tool")));
  withEnvironment({ no_proxy: "*", SSL_CERT_FILE: join(cwd, "issuer") });
  expect(await told(`https://${address}/`)).toMatch(/^new file/u);
  expect(await told(`https://${address.replace("127.0.0.1", "localhost")}/`)).toContain("does not match");
  withEnvironment({ SSL_CERT_FILE: join(cwd, "other") });
  expect(await told(`https://${address}/`)).toContain("issuer certificate");
});

const date = "Sun, 06 Nov 1994 08:49:37 GMT";

test.for([
  [503, "0", 3, 4, "new file"],
  [429, date, 1, 2, "new file"],
  [502, "soon", 1, 2, "new file"],
  [503, "0", 9, 4, "status 503"],
  [503, date.replace("08:", "09:"), 1, 1, "cannot wait 3600 s"],
  [404, "0", 1, 1, "status 404"],
] as const)(
  "status %d with Retry-After: %s, %d times, takes %d requests",
  async ([status, after, times, requests, text]) => {
    let asked = 0;
    const address = await serving((_, response) =>
      response.writeHead(++asked > times ? 200 : status, { date, "retry-after": after }).end("tool"),
    );
    expect(await told(`http://${address}/`)).toContain(text);
    expect(asked).toBe(requests);
  },
);

test.for(["cancel", "withdrawn"])("the signal `%s` ends the wait for a busy server", async (name) => {
  const end = new AbortController();
  const address = await serving(({ socket }, response) => {
    socket.on("close", () => end.abort());
    response.writeHead(503, { "retry-after": "60" }).write("busy");
  });
  const file = a("file", { url: `http://${address}/`, sha256 });
  expect(await resultsIn(tempFolder(), [file], { [name]: end.signal })).toEqual(["skipped"]);
});

/** A server that sends half of its file, and a run that gives way when that has come. */
async function halfFetched() {
  const responses: ServerResponse[] = [];
  const address = await serving(
    (_, response) => void (responses.push(response), response.setHeader("content-length", 4).write("to")),
  );
  const file = a("file", { url: `http://${address}/tool?token=1`, sha256 });
  const root = tempFolder();
  const fetches = new Fetches();
  const ending = new AbortController();
  const shown: (AwaitedFile | null)[] = [];
  const onFetching = (now: AwaitedFile | null): void =>
    void (shown.push(now), now?.heldBytes === 2 && ending.abort(new GaveWay()));
  expect(await resultsIn(root, [file], { fetches, onFetching, withdrawn: ending.signal })).toEqual(["skipped"]);
  expect(shown.slice(-2)).toEqual([{ name: `http://${address}/tool`, heldBytes: 2, sizeBytes: 4 }, null]);
  return { responses, file, root, fetches };
}

test("FI-14 a download outlasts the run that gave way, and the next takes it", async () => {
  const { responses, file, root, fetches } = await halfFetched();
  const onFetching = (now: AwaitedFile | null): void => void (now?.heldBytes === 2 && responses[0]?.end("ol"));
  expect(await resultsIn(root, [file], { fetches, onFetching })).toEqual(["changed"]);
  expect([responses.length, readFileSync(join(root, file.path), "utf8")]).toEqual([1, "tool"]);
});

test("FI-14 a download that the next catalog does not name is ended", async () => {
  const { responses, root, fetches } = await halfFetched();
  await resultsIn(root, [], { fetches });
  await expect.poll(() => responses[0]?.destroyed).toBe(true);
});

test.for([
  ["utf8", "/%C3%A4%20"],
  ["latin1", "/%E4%20"],
] as const)("a redirect in raw %s keeps its bytes", async ([encoding, path]) => {
  const address = await serving(({ url, socket }, response) => {
    if (url === "/") socket.end("HTTP/1.1 302 Found\r\nLocation: /ä%20\r\n\r\n", encoding);
    else response.writeHead(url === path ? 200 : 404).end("tool");
  });
  expect(await told(`http://${address}/`)).toMatch(/^new file/u);
});

test.for([
  ["example.com", "a.example.com", true],
  [".example.com, other", "example.com", true],
  ["example.com", "badexample.com", false],
  ["example.com:81", "example.com", false],
  ["example.com:80", "a.example.com", true],
  ["10.0.0.0/8", "11.0.0.1", false],
  ["other;10.1.*", "10.1.2.3", true],
  ["10.1.*", "10.11.2.3", false],
  ["*.Example.com.", "a.example.com", true],
  ["example.com", "a.example.com.", true],
  ["::1", "[::1]", true],
  ["*", "any", true],
  ["", "any", false],
] as const)("no_proxy=%s and %s: direct is %s", ([exceptions, host, isDirect]) => {
  const proxy = proxyFor(new URL(`http://${host}/`), (name) => (name === "no_proxy" ? exceptions : "proxy:3128"));
  expect(proxy).toBe(isDirect ? null : "http://proxy:3128");
});

test.for([
  [{ all_proxy: "all:3128" }, "http://all:3128"],
  [{ all_proxy: "all:3128", https_proxy: "own:80" }, "http://own:80"],
  [{ all_proxy: "all:3128", https_proxy: "" }, null],
  [{ all_proxy: "socks5h://all:1080" }, null],
  [{ https_proxy: "http://me:p:w@own/" }, "http://me:p:w@own:1080"],
  [{ https_proxy: "me:secret@own:3128" }, "http://me:secret@own:3128"],
  [{ https_proxy: "[::1]" }, "http://[::1]:1080"],
  [{ https_proxy: "https://own" }, "https://own"],
] as const)("with %j the proxy is %s", ([variables, proxy]) => {
  const settings = new Map<string, string>(Object.entries(variables));
  expect(proxyFor(new URL("https://example.com/"), (name) => settings.get(name))).toBe(proxy);
});
