/** Certificates under CAs of operators, judged by OpenSSL, GnuTLS, NSS (Firefox) and Go (Prometheus). */
import { exec } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { endOf } from "../../src/adapters/crypto/tls-findings.ts";
import { dayMs } from "../../src/adapters/crypto/tls-key.ts";
import { openTls } from "../../src/adapters/crypto/tls.ts";
import { tempFolder } from "../support/temp-folder.ts";

const request =
  'openssl req -x509 -nodes -days 3000 -utf8 -subj "/C=DE/O=Müller, Söhne/CN=Example CA" -keyout ca_key -out ca';
const p256 = "-newkey ec -pkeyopt ec_paramgen_curve:P-256";
const root = `openssl req -x509 -nodes -days 4000 -subj /CN=Root ${p256} -keyout root_key -out root`;
const authorities = {
  "P-256": `${request} ${p256}`,
  "P-384": `${request} -newkey ec -pkeyopt ec_paramgen_curve:P-384`,
  RSA: `${request} -newkey rsa:2048`,
  "an intermediate": `${root}; ${request} ${p256} -CA root -CAkey root_key`,
  "name constraints": `${request} ${p256} -addext "nameConstraints=critical,permitted;DNS:example.com"`,
  GnuTLS: `printf 'cn=Example CA\\nca\\ncert_signing_key\\nexpiration_days=3000\\n' > template
    certtool -p --key-type ecdsa --outfile ca_key; certtool -s --load-privkey ca_key --template template --outfile ca`,
};

async function authority(script: string) {
  const cwd = tempFolder();
  const shell = (line: string): Promise<unknown> => promisify(exec)(`set -e; ${line}`, { cwd });
  await shell(`${script}; chmod 600 ca_key; [ -f root ] || cp ca root`);
  const certFile = join(cwd, "cert");
  const keyFile = join(cwd, "key");
  const caFile = join(cwd, "ca");
  const caKeyFile = join(cwd, "ca_key");
  const open = (nowMs = Date.now()): ReturnType<typeof openTls> =>
    openTls({ certFile, keyFile, caFile, caKeyFile }, { hostname: "east.example.com", sans: ["127.0.0.2"], nowMs });
  return { shell, open };
}

test.for(Object.entries(authorities))("every client takes a certificate under a CA with %s", async ([, script]) => {
  const { shell, open } = await authority(script);
  const { certPem: cert, keyPem: key } = await open();
  const server = createServer({ cert, key }, (_, reply) => reply.end('{"status":"success","data":[]}'));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.2"), "listening");
  await shell(`openssl verify -purpose sslserver -verify_hostname east.example.com -CAfile root -untrusted cert cert
    certtool --verify --verify-hostname east.example.com --load-ca-certificate root --infile cert
    certutil -N -d . --empty-password; certutil -A -d . -n ca -t ,, -i ca; certutil -A -d . -n root -t C,, -i root
    openssl x509 -in cert -out leaf; vfychain -d . -pp -u 1 -a leaf
    SSL_CERT_FILE=root promtool query labels https://127.0.0.2:${(server.address() as AddressInfo).port} job`);
  expect((await open()).notes).toEqual([]);
  expect(endOf((await open(endOf(cert) - dayMs)).certPem)).toBeGreaterThan(endOf(cert));
});

test.for([
  ["name", "-config printable"],
  ["key identifier", "-addext subjectKeyIdentifier=0102030405"],
])("a certificate with other bytes for the %s of its CA is issued anew", async ([, options]) => {
  const again = 'openssl req -x509 -days 3000 -subj "/CN=Example CA" -key ca_key -out ca';
  const config = "printf '[req]\\nstring_mask=nombstr\\n' > printable";
  const { shell, open } = await authority(`${config}; ${request} ${p256}; ${again} ${options}`);
  await open();
  await shell(again);
  expect((await open()).notes.join()).toContain("not all clients would find its CA");
  expect((await open()).notes).toEqual([]);
});
