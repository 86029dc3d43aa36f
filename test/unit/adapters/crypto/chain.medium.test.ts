/** Certificates under a root and an intermediate of an operator. OpenSSL makes them, and judges what the checks say. */
import { execFileSync, spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { certificateEnds, endOf, tlsFindings } from "../../../../src/adapters/crypto/tls-findings.ts";
import { dayMs } from "../../../../src/adapters/crypto/tls-key.ts";
import { openTls } from "../../../../src/adapters/crypto/tls.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const hostname = "east.example.com";
const isCa = "basicConstraints=critical,CA:true";
const constrained = (constraints: string): string => `${isCa}\nnameConstraints=critical,${constraints}`;

interface Order {
  /** Lines of OpenSSL's extension files. */
  readonly extensions?: string;
  readonly days?: number;
  readonly curve?: string;
  readonly options?: string;
}

/** root -> middle -> the server's certificate, with the first two in tls/ca. */
function site(root: Order = {}, middle: Order = {}) {
  const cwd = tempFolder();
  const at = (name: string): string => join(cwd, name);
  const shell = (line: string, input = ""): string =>
    execFileSync("sh", ["-ec", `umask 077; ${line}`], { cwd, input, encoding: "utf8", stdio: "pipe" });
  /** Under the key that the name has already, if any. */
  const issue = (name: string, by: string, { extensions = isCa, days = 3_000, curve, options = "" }: Order): string =>
    shell(
      `cat > extensions
      [ -f ${name}.key ] ||
        openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:${curve ?? "P-256"} -out ${name}.key
      openssl req -new -key ${name}.key -subj /CN=${name} -out request
      openssl x509 -req -in request -days ${days} -extfile extensions -out ${name} ${options} \\
        ${name === by ? `-key ${by}.key` : `-CA ${by} -CAkey ${by}.key`}`,
      extensions,
    );
  issue("root", "root", root);
  issue("middle", "root", middle);
  shell("cat middle root > ca");
  const paths = { certFile: at("cert"), keyFile: at("leaf.key"), caFile: at("ca"), caKeyFile: at("middle.key") };
  const open = (sans: string[] = [], nowMs = Date.now(), name = hostname): ReturnType<typeof openTls> =>
    openTls(paths, { hostname: name, sans, nowMs });
  const problems = (nowMs = Date.now(), sans: string[] = []): string[] =>
    tlsFindings(paths, null, nowMs, sans).flatMap(({ result, says }) => (result === "ok" ? [] : `${result}: ${says}`));
  const isTaken = (nowMs = Date.now()): boolean => {
    const words = `verify -auth_level 2 -purpose sslserver -attime ${Math.ceil(nowMs / 1_000)} -CAfile root`;
    return spawnSync("openssl", `${words} -untrusted cert cert`.split(" "), { cwd }).status === 0;
  };
  const text = (name: string): string => readFileSync(at(name), "utf8");
  const names = (): string =>
    (new X509Certificate(text("cert")).subjectAltName ?? "").replace(/DNS:|IP Address:/gu, "");
  return { paths, shell, issue, open, problems, isTaken, text, names };
}

test.each([
  ["permitted;DNS:example.com", "localhost", "example.org"],
  ["permitted;DNS:.example.com", "localhost", "example.com"],
  ["permitted;DNS:EXAMPLE.com", "localhost", "badexample.com"],
  ["excluded;DNS:localhost,excluded;DNS:lab.example.com", "localhost", "*.lab.example.com"],
  ["permitted;IP:192.0.2.0/255.255.255.128", "127.0.0.1", "192.0.2.200"],
  ["excluded;IP:127.0.0.0/255.0.0.0,excluded;IP:2001:db8::/ffff:ffff::", "127.0.0.1", "2001:db8::7"],
])("under a root with %s, %s is left out, and %s with a warning", async (constraints, implied, asked) => {
  const { paths, open, problems, isTaken, names } = site({ extensions: constrained(constraints) });
  const sans = ["www.example.com", "192.0.2.1", asked];
  const inUse = await open(sans);
  expect(isTaken()).toBe(true);
  expect(names().split(", ")).toEqual(expect.arrayContaining([hostname, "www.example.com", "192.0.2.1"]));
  expect(names()).not.toContain(implied);
  const says = `it lacks ${asked}, which the CA CN=root does not allow (nameConstraints)`;
  expect(problems(Date.now(), sans)).toEqual([`warning: ${says}`]);
  expect(tlsFindings(paths, inUse, Date.now())).toMatchObject([{ result: "warning", says }]);
  expect((await open(sans)).notes).toEqual([]);
});

test("names that a root does not forbid stay, and later ones are added under any key", async () => {
  const { open, names, problems } = site({ extensions: constrained("excluded;DNS:localhost") }, { curve: "P-384" });
  await open();
  await open(["www.example.com"]);
  expect(names()).toBe(`${hostname}, www.example.com, 127.0.0.1, 0:0:0:0:0:0:0:1`);
  expect(problems()).toEqual([]);
});

test("a server that is known by its address alone is taken under constraints on host names", async () => {
  const { open, isTaken, problems } = site({ extensions: constrained("permitted;DNS:example.com") });
  await open([], Date.now(), "192.0.2.1");
  expect({ isTaken: isTaken(), problems: problems() }).toEqual({ isTaken: true, problems: [] });
});

test.each<[string, Order, Order]>([
  ["CN=root does not allow the name east.example.com", { extensions: constrained("permitted;DNS:example.org") }, {}],
  ["CN=middle does not allow the name east.example.com", {}, { extensions: constrained("excluded;DNS:example.com") }],
  ["CN=root does not allow the subject", { extensions: constrained("permitted;dirName:own\n[own]\nO=Example") }, {}],
  ["CN=root allows 0 CAs below it", { extensions: `${isCa},pathlen:0` }, {}],
  ["CN=root is not marked as a CA", { extensions: "basicConstraints=CA:false" }, {}],
  ["CN=middle is not marked as a CA", {}, { extensions: "subjectKeyIdentifier=hash" }],
  ["CN=root may not sign certificates", { extensions: `${isCa}\nkeyUsage=cRLSign` }, {}],
  ["CN=middle may not sign certificates", {}, { extensions: `${isCa}\nkeyUsage=digitalSignature` }],
  ["CN=root is not for TLS servers", { extensions: `${isCa}\nextendedKeyUsage=clientAuth` }, {}],
  ["CN=root has a critical extension", { extensions: `${isCa}\n1.2.3.4=critical,ASN1:NULL` }, {}],
])("the certificate fails when the CA %s", async (says, root, middle) => {
  const { open, isTaken, problems } = site(root, middle);
  await open();
  expect({ isTaken: isTaken(), problems: problems() }).toEqual({
    isTaken: false,
    problems: [expect.stringContaining(`failed: the CA ${says}`)],
  });
  expect((await open()).notes).toEqual([]);
});

test("a chain that clients refuse stays a failure while changed files wait for a reload", async () => {
  const { paths, shell, issue, open } = site({ extensions: `${isCa},pathlen:0` });
  const inUse = await open();
  issue("root", "root", {});
  shell("cat middle root > ca");
  const says: unknown = expect.stringMatching(/not in use; .*CN=root allows 0 CAs below it/u);
  expect(tlsFindings(paths, inUse, Date.now())).toMatchObject([{ check: "certificate", result: "failed", says }]);
});

test("an intermediate that is too weak to be served is named", async () => {
  const { open, problems } = site({}, { options: "-sha1" });
  // Node's OpenSSL may serve such a chain. Then the check has to fail instead.
  const said = await open().then(
    () => problems().join(),
    (caught: unknown) => `failed: ${String(caught)}`,
  );
  expect(said).toMatch(/^failed: .*CN=middle is signed with SHA-1/u);
});

test("a chain that keeps its limits is ok", async () => {
  const limits = "keyUsage=critical,keyCertSign\nextendedKeyUsage=serverAuth";
  const root = { extensions: `${isCa},pathlen:1\n${limits}`, options: "-sha1" };
  const { open, isTaken, problems } = site(root, { extensions: `${isCa},pathlen:0\n${limits}` });
  await open();
  expect({ isTaken: isTaken(), problems: problems() }).toEqual({ isTaken: true, problems: [] });
});

test("the end of a root bounds the certificate, is told, and is cured by renewing the root", async () => {
  const { shell, issue, open, problems, isTaken, text } = site({ days: 100 });
  const made = await open();
  const endMs = endOf(text("root"));
  expect(certificateEnds(made, Date.now())).toEqual({ server: endMs, ca: endMs });
  expect(problems(endMs - dayMs)).toContainEqual(expect.stringMatching(/^warning: CN=root expires at/u));
  expect((await open([], endMs - dayMs)).notes).toEqual([]);
  const lateMs = endMs + dayMs;
  // For clients that have a renewed root already.
  expect(endOf((await open([], lateMs)).certPem)).toBeGreaterThan(lateMs);
  expect(isTaken(lateMs)).toBe(false);
  expect(problems(lateMs)).toEqual([expect.stringMatching(/^failed: CN=root expired at/u)]);
  shell("cp root old");
  issue("root", "root", {});
  shell("cat middle old root > ca");
  await open([], lateMs);
  expect(isTaken(lateMs)).toBe(true);
  expect(problems(lateMs)).toEqual([]);
});

test("a renewed intermediate is sent from the next start on", async () => {
  const { shell, issue, open, text } = site();
  const { pin } = await open();
  issue("middle", "root", { days: 2_000 });
  shell("cat middle root > ca");
  expect(await open()).toMatchObject({ pin, certPem: expect.stringContaining(text("middle")) as string });
  expect((await open()).notes).toEqual([]);
});

test("an operator's own certificate is judged with the chain in its file", () => {
  const { paths, shell, issue, problems, isTaken, text } = site({}, { days: 50 });
  const named = `subjectAltName=DNS:${hostname}`;
  issue("leaf", "middle", { extensions: named });
  shell("cp leaf cert");
  expect({ isTaken: isTaken(), problems: problems() }).toEqual({
    isTaken: false,
    problems: [expect.stringContaining("CN=middle is not sent with it")],
  });
  issue("other", "other", {});
  shell("cat leaf middle > cert; cp other ca; rm middle.key");
  const endMs = endOf(text("middle"));
  expect(problems()).toEqual([]);
  expect(certificateEnds({ certPem: text("cert"), caPem: text("ca") }, Date.now()).ca).toBe(endMs);
  expect(tlsFindings(paths, null, endMs + dayMs)[1]).toMatchObject({
    result: "failed",
    next: expect.stringContaining(paths.certFile) as string,
  });
  for (const usage of ["extendedKeyUsage=clientAuth", "keyUsage=nonRepudiation"]) {
    issue("leaf", "root", { extensions: `${named}\n${usage}` });
    shell("cp leaf cert");
    expect({ isTaken: isTaken(), problems: problems() }).toEqual({
      isTaken: false,
      problems: [expect.stringMatching(/^failed: it /u)],
    });
  }
});

test("a root whose time has not begun fails", async () => {
  const { shell, open, problems, isTaken } = site();
  const dates = `-startdate ${new Date().getUTCFullYear() + 2}0101000000Z -days 3000`;
  shell(`printf '[ca]\\ndefault_ca=it\\n[it]\\ndatabase=index\\npolicy=any\\nrand_serial=yes\\n' > conf
    printf '[any]\\nCN=supplied\\n' >> conf
    : > index; echo ${isCa} > extensions; openssl req -new -key root.key -subj /CN=root -out request
    openssl ca -batch -config conf -selfsign -keyfile root.key -md sha256 -outdir . -extfile extensions \\
      ${dates} -in request -out root; cat middle root > ca`);
  await open();
  expect({ isTaken: isTaken(), problems: problems() }).toEqual({
    isTaken: false,
    problems: [expect.stringMatching(/^failed: CN=root is not valid until/u)],
  });
});
